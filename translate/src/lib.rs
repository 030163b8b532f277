//! Pure translation: events in, deltas of xDS resources and reports out.
//!
//! ```text
//! level 0   class        backend (port of a Service, Upstream: protocol, TLS)
//! level 1   gateway (listeners, hostnames, conflicts, certificates)
//! level 2   parent (a Gateway as its routes see it)   port (its listeners there)   client certificate
//! level 3   route (attachment, delegation, references, encoded routes)   route table (whose its domains are)
//! level 4   virtual host   listener   UDP listener   cluster   statuses (gateway, listener set, policy, backend)
//! level 5   endpoints   secret
//! ```
//!
//! A node is a pure function of what it reads through the engine's context; reading is declaring. The
//! contract is `fold(Engine::apply) == translate`: incremental translation gives, byte for byte, what
//! translation from scratch gives. No clock, no environment, no I/O, no threads.

mod attach;
mod backends;
mod cx;
mod emit;
mod engine;
mod env;
mod envoy;
mod features;
mod graph;
mod hostname;
mod ir;
mod model;
mod policies;
mod resolve;

use proto::{Event, Revision};

pub use ::engine::{Snapshot, StageStats, Stats};
pub use attach::supported::{EXPERIMENTAL_FEATURES, EXPERIMENTAL_POD_FEATURES, FEATURES, POD_FEATURES};
pub use engine::Engine;
pub use env::{Env, Placement};
pub use model::{Crd, crds, services_of, validate};

pub use proto::KEPT_CLASS;

/// Translation from scratch: the specification of [`Engine::apply`].
pub fn translate(events: impl IntoIterator<Item = Event>, env: &Env) -> Snapshot {
    let events: Vec<Event> = events.into_iter().collect();
    let mut engine = Engine::new(env.clone());
    engine.apply(Revision::FIRST, &events);
    engine.snapshot()
}
