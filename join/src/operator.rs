//! The operator's side.

use std::time::Duration;

use identity::Credentials;
use proto::ClusterId;
use rpc::Channel;

use crate::wire::{Clusters, INVITE, Invite, LIST, REMOVE, ask};
use crate::{Cluster, Error, Token, token};

/// A client of the registry.
pub struct Operator {
    credentials: Credentials,
    hub: Vec<Channel>,
}

impl Operator {
    /// One that asks the first of these distributors that answers.
    pub fn new(hub: &[String], credentials: &Credentials) -> Operator {
        let hub = hub.iter().map(|address| Channel::new(address, credentials)).collect();
        Operator { credentials: credentials.clone(), hub }
    }

    /// A token by which a cluster of this name can join within `life`; one made before for the name stops working.
    ///
    /// # Errors
    /// If the name is taken, or the hub is away.
    pub async fn invite(&self, cluster: &ClusterId, life: Duration) -> Result<Token, Error> {
        let token = Token::new(&self.credentials, cluster)?;
        let invite = Invite {
            cluster: cluster.to_string(),
            seconds: life.as_secs(),
            hash: token::hash(&token.secret),
        };
        ask(&self.hub, INVITE, invite).await.map(|()| token)
    }

    /// All names, in order.
    ///
    /// # Errors
    /// If the hub is away.
    pub async fn list(&self) -> Result<Vec<Cluster>, Error> {
        ask(&self.hub, LIST, ()).await.map(|all: Clusters| all.clusters)
    }

    /// Revokes a cluster's key and token, and frees its name.
    ///
    /// # Errors
    /// If there never was such a cluster, or the hub is away.
    pub async fn remove(&self, cluster: &ClusterId) -> Result<(), Error> {
        ask(&self.hub, REMOVE, cluster.to_string()).await
    }
}
