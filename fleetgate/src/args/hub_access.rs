//! The hub that a command asks.

use std::path::PathBuf;

use clap::Args;

/// Where the hub is, and who asks.
#[derive(Args, Debug)]
pub(crate) struct HubAccess {
    /// Distributors, HOST:PORT each
    #[arg(long, value_name = "ADDR", env = "FLEETGATE_HUB", value_delimiter = ',', required = true)]
    pub(crate) hub: Vec<String>,
    /// The operator's credentials, as `fleetgate hub init` made them
    #[arg(long, value_name = "DIR", env = "FLEETGATE_CREDENTIALS")]
    pub(crate) credentials: PathBuf,
}
