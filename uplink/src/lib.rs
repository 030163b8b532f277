//! An agent's side of the fleet. It stands where `standalone` has its translator: batches of the local log in, deltas
//! and blame out.
//!
//! ```text
//!                  ┌─▶ publisher ── what the hub's log lacks ──▶ JetStream ─▶ translator ─▶ distributors
//!  local log ─Batch┤                                                                            │ watch
//!  (the outbox)    └─▶ Uplink: Ledger ─▶ Island ─┬─ follow: what the hub has ◀──────────────────┘
//!                                                └─ translate: an engine of its own
//!                                        either ─▶ Served: only what differs ─▶ relay, and last good on disk
//! ```
//!
//! Inside an agent, keys are `local` and revisions are those of its own log, as in `standalone`. See
//! `docs/adr/0032-digests-and-islands.md`.

mod direct;
mod heartbeat;
mod island;
mod last_good;
mod owners;
mod publisher;
mod served;
mod uplink;
mod watch;

pub use direct::Direct;
pub use uplink::{Hub, Options, Uplink};

/// 1 while the agent translates its cluster itself.
const ISLAND: &str = "fleetgate_island";
/// Events that NATS has acknowledged.
const PUBLISHED: &str = "fleetgate_published_events_total";

/// Describes the metrics of an agent to the recorder.
pub fn describe_metrics() {
    metrics::describe_gauge!(ISLAND, "1 while the agent translates its cluster itself");
    metrics::describe_counter!(PUBLISHED, "Events that NATS has acknowledged");
    metrics::gauge!(ISLAND).set(0);
    metrics::counter!(PUBLISHED).increment(0);
}
