//! NATS in operator mode: one account for the hub, one for all agents, one user for each principal.

mod client;
pub(crate) mod jwt;
pub(crate) mod server;

/// All that a user of NATS may use; wildcards count.
#[derive(Clone, Debug, Default)]
pub struct Subjects {
    /// Where it may publish.
    pub publish: Vec<String>,
    /// What it may subscribe to.
    pub subscribe: Vec<String>,
}
