//! What agents and the hub say to each other. Plain data: no I/O, no clock.
//!
//! ```text
//! agent ── events, Settings ──▶ JetStream ──▶ translator ── ClusterDelta ──▶ distributors ── ClusterDelta ──▶ agent
//!   Ledger: digest of its objects              Ledger: the same digest        Configuration                Configuration
//! ```
//!
//! A [`ClusterDelta`] names the objects that it was made of by their digest. So an agent knows which of its own states
//! the hub speaks of, whatever was lost or repeated on the way (`docs/adr/0032-digests-and-islands.md`).

mod configuration;
mod delta;
pub mod direct;
mod heartbeat;
mod ledger;
mod settings;

pub use configuration::Configuration;
pub use delta::{ClusterDelta, EncodedDelta, Part, WATCH, WatchRequest};
pub use heartbeat::{HEARTBEAT, Heartbeat, REPLICA_HEADER, Standing, heartbeat_subject, owners_subject};
pub use ledger::{Ledger, version};
pub use settings::Settings;

#[cfg(test)]
mod tests;
