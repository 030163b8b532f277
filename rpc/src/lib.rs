//! gRPC between the principals of a fleet, over mutual TLS. Distributors are the only servers. Messages are prost
//! structs written by hand; a method is its path, `/package.Service/Method`.

mod channel;
mod limits;
mod router;
mod server;

pub use channel::Channel;
pub use router::{Caller, Router};
pub use server::serve;
pub use tonic::{Code, Status, Streaming};

/// What can be sent and received.
pub trait Message: prost::Message + Default + 'static {}

impl<T: prost::Message + Default + 'static> Message for T {}
