//! Who is who: authorities, the principals of a fleet, and their credentials for gRPC and NATS
//! (`docs/adr/0031-identity-of-the-fleet.md`).

mod authority;
mod certificate;
mod credentials;
mod error;
pub mod files;
mod fleet;
mod hub;
mod issuer;
mod nats;
mod principal;
mod server_key;
pub mod tls;

pub use authority::{Authority, Issued};
pub use certificate::{KeyId, SPIFFE, spiffe_path};
pub use credentials::Credentials;
pub use error::Error;
pub use files::Files;
pub use fleet::{Fleet, dns_label};
pub use hub::{Hub, PARTS};
pub use issuer::{Applicant, Issuer, PublicKeys};
pub use nats::Subjects;
pub use principal::{Principal, cluster_name};
pub use server_key::ServerKey;
