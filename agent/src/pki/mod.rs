//! Who is who on the xDS port: an authority of our own, a certificate for the server, one for each Gateway's proxies.

mod authority;
mod identity;
mod proxy;
mod replica;
mod secret;
mod tls;

pub use authority::Issued;
pub(crate) use authority::{Authority, LEAF};
pub use identity::ByCertificate;
pub(crate) use identity::gateway_of;
pub use proxy::proxy_certificate;
pub(crate) use replica::{ReplicaTls, Sides};
pub(crate) use secret::open as open_authority;
pub use secret::{NAME as AUTHORITY, issue};
pub(crate) use tls::ServerTls;
