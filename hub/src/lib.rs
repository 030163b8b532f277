//! The hub of a fleet.
//!
//! ```text
//!             ┌──────── translator ────────┐          ┌────────────── distributor ─────────────┐
//! JetStream ─▶│ a task an owned partition, ├─Proposal▶│ Raft leader ─▶ every replica: State ───┼─ Watch ─▶ agents
//!             │ an engine a cluster        │◀─Receipt─┤ heartbeats, leases, logs ─▶ inspection ┼─▶ operators
//!             └────────────────────────────┘          └────────────────────────────────────────┘
//! ```
//!
//! Nothing here is the truth: distributors are refilled by translators, these by the log, and the log by the agents.

pub mod distributor;
pub mod inspection;
mod proposal;
pub mod translator;

/// Partitions that a translator owns.
const OWNED: &str = "fleetgate_owned_partitions";
/// Bytes that went through Raft.
const REPLICATED: &str = "fleetgate_replicated_bytes_total";
/// Agents that follow their cluster at a distributor.
const WATCHES: &str = "fleetgate_watches";
/// Bytes sent to them.
const RELAYED: &str = "fleetgate_watch_bytes_total";

/// Describes the metrics of the hub to the recorder.
pub fn describe_metrics() {
    metrics::describe_gauge!(OWNED, "Partitions that this translator owns");
    metrics::describe_counter!(REPLICATED, "Size of the Raft entries that this distributor applied");
    metrics::describe_gauge!(WATCHES, "Agents that follow their cluster at this distributor");
    metrics::describe_counter!(RELAYED, "Size of the deltas that were sent to agents");
}
