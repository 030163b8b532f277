//! Raft groups over a shared transport and a shared disk (ADR 30).
//!
//! ```text
//! Replica ──▶ driver (thread) ──▶ consensus: raft-rs, without I/O and clock
//!               ├──▶ Transport    one batch a peer and round
//!               ├──▶ disk         one flush a round, for all groups
//!               └──▶ applier (thread) ──▶ StateMachine
//! ```

mod applier;
mod calls;
mod consensus;
mod discovery;
mod disk;
mod driver;
mod error;
mod replica;
mod shared;
mod status;
mod supervisor;
#[cfg(test)]
mod tests;
mod wire;

use std::path::PathBuf;

use async_trait::async_trait;
use bytes::Bytes;

pub use error::{Error, ProposeError};
pub use replica::Replica;
pub use status::{GroupStatus, MemberStatus, Status};

/// The largest entry, in bytes.
pub const MAX_ENTRY_BYTES: usize = 60 << 20;

/// What is replicated. It lives in memory, begins empty, and is rebuilt at start from snapshot and log.
/// One thread makes all calls, inside the tokio runtime's context.
pub trait StateMachine: Send + Sync + 'static {
    /// Applies a committed entry, the same way on every replica. The result is the answer for the proposer.
    fn apply(&self, group: u16, entry: Bytes) -> Bytes;
    /// The whole state of a group.
    fn snapshot(&self, group: u16) -> Bytes;
    /// Replaces the whole state of a group. An error ends the replica.
    fn restore(&self, group: u16, snapshot: Bytes) -> Result<(), String>;
}

/// The way to the other replicas, which it must authenticate. Messages have up to 64 MiB.
#[async_trait]
pub trait Transport: Send + Sync + 'static {
    /// Brings a batch to the peer's [`Replica::receive`]. It keeps the order, may drop, and never blocks.
    fn send(&self, to: &str, batch: Bytes);
    /// Brings a request to the peer's [`Replica::answer`], and the answer back.
    async fn call(&self, to: &str, request: Bytes) -> Result<Bytes, String>;
}

/// The settings of a replica.
#[derive(Clone, Debug)]
pub struct Config {
    /// The data directory; made if it does not exist.
    pub dir: PathBuf,
    /// Names the fleet. Directories and peers of another one are refused.
    pub fleet: String,
    /// Where the others reach this replica, spelled as in their `peers`.
    pub address: String,
    /// The replicas that form the groups, or that are asked for them. `address` counts as one.
    pub peers: Vec<String>,
    /// The number of groups; fixed once they have formed.
    pub groups: u16,
    /// A group's log is compacted when it has this many bytes, and half as many as its snapshot.
    pub compact_bytes: u64,
}

impl Config {
    /// Settings with logs that are compacted from 2 MiB on.
    pub fn new(dir: PathBuf, fleet: String, address: String, peers: Vec<String>, groups: u16) -> Config {
        Config { dir, fleet, address, peers, groups, compact_bytes: 2 << 20 }
    }
}
