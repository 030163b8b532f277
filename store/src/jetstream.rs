//! The logs of a fleet and the leases on them, in NATS JetStream (2.12 or newer).
//!
//! ```text
//! agent: ClusterLog ──publish──▶ a stream a partition ──▶ JetStreamLog: translator, by Ownership
//! ```
//!
//! [`Streams`] makes what the others use. Why it is so: `docs/adr/0029-jetstream.md`.

mod api;
mod bucket;
mod cluster;
mod compact;
mod consumer;
mod inventories;
mod log;
mod ownership;
mod preflight;
mod publish;
mod state;
mod streams;
mod subject;
mod tail;
mod unreadable;

pub use cluster::{ClusterLog, Permissions, permissions};
pub use log::JetStreamLog;
pub use ownership::{Owner, Ownership};
pub use streams::{Settings, Streams};
pub use subject::{partition_of, stream_name, subject_of};
