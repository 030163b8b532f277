//! What lives beside a cluster. It needs nothing of translation but what that says, so the translator may be anywhere.
//!
//! ```text
//!                        ┌───────────────────────────── agent ─────────────────────────────┐
//!  API server, or files ─┼▶ Source ───────────────────────────────────────────── events ──▶┼─▶ log, translator
//!                        │    └ private keys ─┐                                            │        │
//!                        │                    ▼                                            │        │
//!  Envoys ◀──── xDS ─────┼──────────────── Relay ◀───────────────────────── deltas, blame ─┼────────┤
//!         ─── ACK, NACK ─┼──────────────────┤ └────────────────────────────────── feedback ┼───────▶┘
//!                        │                  ▼                                              │
//!  admin endpoint ◀──────┼─────────────── Statuses                                         │
//!                        │                  │                                              │
//!  API server ◀──────────┼─ statuses, Events, proxies, Lease ── Agent ◀──── mutual TLS ────┼─▶ other replicas
//!                        └─────────────────────────────────────────────────────────────────┘
//! ```
//!
//! - [`Source`] takes what a watch of `ingest` tells: events go to the log, private keys stay here.
//! - [`Relay`] takes deltas with their reports, serves them to this cluster's Envoys by a `Distributor` of its own, and
//!   joins the keys in: SDS is a part of ADS.
//! - [`Statuses`] joins reports with what the proxies ACK and refuse.
//! - [`Agent`] is one of several replicas in a cluster. All serve; the one that leads writes statuses and deploys proxies.

mod agent;
pub mod bootstrap;
mod classes;
mod events;
mod finalizer;
mod held;
pub mod hints;
mod installation;
mod leading;
mod lease;
pub mod metrics;
mod pki;
mod pod;
mod proxies;
mod relay;
mod replicas;
mod source;
mod status;
pub mod time;
mod watches;

pub use agent::{Agent, Work};
pub use classes::Classes;
pub use finalizer::InUse;
pub use installation::{CONTROLLER, Installation, controller_name};
pub use pki::{AUTHORITY, ByCertificate, Issued, issue, proxy_certificate};
pub use proxies::is_system;
pub use relay::Relay;
pub use replicas::Peers;
pub use source::Source;
pub use status::{Field, Locate, Statuses, has_parent, shown};
pub use watches::SILENCE;
