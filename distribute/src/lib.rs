//! Delta ADS: gives every Envoy exactly its Gateway's resources, in an order that breaks nothing.
//!
//! ```text
//!  Delta ──▶ Distributor::apply ────▶ Scope (one a Gateway: pieces, tables, quarantine)
//!                                       │ touched names, to the sessions of this scope only
//!                                       ▼
//!            Envoy ◀── tonic shell ◀── Session (pure state machine, one a stream)
//! ```
//!
//! Invariants
//! - A session serves the one scope that its token names, and never anything before the scope's first
//!   revision has come.
//! - A proxy is sent a resource only if its version differs from the one it has, or if it asks again.
//! - At most one push of a type is unanswered; changes in between merge into the next.
//! - No listener or route goes out before the clusters and endpoints that it may use are ACKed; no
//!   cluster is removed while a listener or route is owed.
//! - A refused piece falls back to the last version that a proxy ACKed; nothing else stops. Only what was
//!   refused alone, or by name, is to blame; what a proxy is not subscribed to, its ACK says nothing of.
//!
//! Replicas each apply the same deltas in the order of their log. Versions are content hashes, so a proxy that
//! moves to another replica is resent nothing. A delta that does not fit on what is there is refused ([`Unfit`]); one
//! without a base replaces all of its partition. What proxies refuse (the quarantine) each replica finds out itself.

mod auth;
mod distributor;
pub mod metrics;
mod piece;
mod positions;
mod proxies;
mod quarantine;
mod resource;
mod scope;
mod server;
mod tables;
mod xds;

pub use auth::{Authenticate, Peer, PrivateKeys};
pub use distributor::{Distributor, Options};
pub use positions::Unfit;
pub use resource::ResourceType;
pub use server::gate::{Gate, KnownStream, Origin, Seat, Unwelcome, origin};
pub use server::{DIRECT, Listener, STREAMS};
pub use tables::{WholeTable, whole_tables};
