//! The last heartbeat of each agent. They are decoded when somebody asks.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Instant;

use futures_util::StreamExt;
use link::REPLICA_HEADER;

use crate::inspection::{AgentStatus, SILENT};

/// Replicas of one agent that are kept.
const REPLICAS: usize = 16;

/// When each replica was heard, and what it said.
type Replicas = BTreeMap<String, (Instant, Vec<u8>)>;

#[derive(Default)]
pub(super) struct Heartbeats(Mutex<BTreeMap<String, Replicas>>);

impl Heartbeats {
    /// Listens until the client is closed.
    pub(super) async fn listen(&self, nats: &async_nats::Client) -> Result<(), async_nats::SubscribeError> {
        let mut heartbeats = nats.subscribe(link::heartbeat_subject('*')).await?;
        while let Some(heard) = heartbeats.next().await {
            let cluster = heard.subject.rsplit('.').next().unwrap_or_default();
            let Some(replica) = heard.headers.as_ref().and_then(|headers| headers.get(REPLICA_HEADER)) else {
                continue;
            };
            let mut clusters = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            let replicas = clusters.entry(cluster.to_owned()).or_default();
            // Those that are silent stay only while all are.
            replicas.retain(|name, (at, _)| name != replica.as_str() && at.elapsed() < SILENT);
            if replicas.len() < REPLICAS {
                replicas.insert(replica.to_string(), (Instant::now(), heard.payload.to_vec()));
            }
        }
        Ok(())
    }

    /// The replicas of a cluster's agent.
    pub(super) fn of(&self, cluster: &str) -> Vec<AgentStatus> {
        let replicas = self.0.lock().unwrap_or_else(PoisonError::into_inner).get(cluster).cloned();
        let status = |(name, (at, json)): (String, (Instant, Vec<u8>))| {
            let heartbeat = serde_json::from_slice(&json).ok()?;
            Some(AgentStatus { name, silent_millis: at.elapsed().as_millis() as u64, heartbeat })
        };
        replicas.into_iter().flatten().filter_map(status).collect()
    }
}
