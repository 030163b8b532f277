//! The methods of the registry, and their messages.

use std::collections::BTreeMap;
use std::time::Duration;

use rpc::{Channel, Message};

use crate::Error;

pub(crate) const JOIN: &str = "/fleetgate.v1.Registry/Join";
pub(crate) const RENEW: &str = "/fleetgate.v1.Registry/Renew";
pub(crate) const INVITE: &str = "/fleetgate.v1.Registry/Invite";
pub(crate) const LIST: &str = "/fleetgate.v1.Registry/List";
pub(crate) const REMOVE: &str = "/fleetgate.v1.Registry/Remove";

/// For the answer of one distributor.
const PATIENCE: Duration = Duration::from_secs(25);

/// Asks one distributor after another, until one answers or refuses.
pub(crate) async fn ask<Req: Message + Clone, Resp: Message>(
    hub: &[Channel],
    path: &'static str,
    request: Req,
) -> Result<Resp, Error> {
    let mut failure = Error::Final("no address of the hub is known: give --hub HOST:PORT".into());
    for channel in hub {
        failure = match tokio::time::timeout(PATIENCE, channel.unary(path, request.clone())).await {
            Ok(Ok(answer)) => return Ok(answer),
            Ok(Err(status)) => status.into(),
            Err(_) => Error::Passing(format!("{} did not answer in {PATIENCE:?}", channel.address())),
        };
        if !failure.may_pass() {
            break;
        }
    }
    Err(failure)
}

#[derive(Clone, prost::Message)]
pub(crate) struct Application {
    #[prost(string, tag = "1")]
    pub(crate) cluster: String,
    /// Of the token; a member needs none.
    #[prost(bytes = "vec", tag = "2")]
    pub(crate) secret: Vec<u8>,
    #[prost(bytes = "vec", tag = "3")]
    pub(crate) request: Vec<u8>,
    #[prost(string, tag = "4")]
    pub(crate) nkey: String,
}

#[derive(Clone, prost::Message)]
pub(crate) struct Grant {
    #[prost(btree_map = "string, string", tag = "1")]
    pub(crate) files: BTreeMap<String, String>,
}

#[derive(Clone, prost::Message)]
pub(crate) struct Invite {
    #[prost(string, tag = "1")]
    pub(crate) cluster: String,
    #[prost(uint64, tag = "2")]
    pub(crate) seconds: u64,
    /// Of the token's secret, which the operator makes: a call that is repeated is for the same token.
    #[prost(string, tag = "3")]
    pub(crate) hash: String,
}

#[derive(Clone, prost::Message)]
pub(crate) struct Clusters {
    #[prost(message, repeated, tag = "1")]
    pub(crate) clusters: Vec<Cluster>,
}

/// A name in the registry.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Cluster {
    /// The name.
    #[prost(string, tag = "1")]
    pub name: String,
    /// A [`Standing`].
    #[prost(enumeration = "Standing", tag = "2")]
    pub standing: i32,
    /// Since when, in seconds after the Unix epoch.
    #[prost(uint64, tag = "3")]
    pub since: u64,
}

/// How far a cluster is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration)]
pub enum Standing {
    /// It has a token.
    Invited = 0,
    /// Its token ran out unused.
    Expired = 1,
    /// It is a member.
    Joined = 2,
    /// It was removed; the name is free.
    Removed = 3,
}
