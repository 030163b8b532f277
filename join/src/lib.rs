//! How clusters join a fleet and leave it (`docs/adr/0031-identity-of-the-fleet.md`).
//!
//! ```text
//! Operator ── invite ──▶ Registry (each distributor; a bucket in NATS) ◀── join, renew ── Joining (agent)
//!     └───────────────────────────── Token, by hand ─────────────────────────────────────────▲
//! ```

mod agent;
mod error;
mod location;
mod offline;
mod operator;
mod record;
mod records;
mod registry;
mod token;
mod wire;

pub use agent::{Joining, SECRET};
pub use error::Error;
pub use location::Location;
pub use offline::issue;
pub use operator::Operator;
pub use records::BUCKET;
pub use registry::Registry;
pub use token::Token;
pub use wire::{Cluster, Standing};
