//! Which objects went into pieces that a proxy refused: only an engine knows.

use std::sync::Arc;
use std::time::Duration;

use proto::{ResourceKey, Revision, XdsKey};
use shard::History;
use store::EventLog;
use store::jetstream::partition_of;

use crate::Hub;

const PATIENCE: Duration = Duration::from_millis(500);

/// Asks the cluster's translator; `None` if it does not answer.
pub(crate) async fn ask(hub: &Hub, pieces: &[XdsKey]) -> Option<Vec<Vec<ResourceKey>>> {
    let subject =
        link::owners_subject(partition_of(&hub.cluster, hub.credentials.partitions()), &hub.cluster);
    let asking = hub.nats.request(subject, serde_json::to_vec(pieces).ok()?.into());
    serde_json::from_slice(&tokio::time::timeout(PATIENCE, asking).await.ok()?.ok()?.payload).ok()
}

/// Finds them without the hub, by translating all once; `None` if that fails.
pub(crate) async fn find(
    log: &Arc<dyn EventLog>,
    revision: Revision,
    env: translate::Env,
    pieces: Vec<XdsKey>,
) -> Option<Vec<Vec<ResourceKey>>> {
    let state = log.state(revision).await.ok()?;
    let finding = tokio::task::spawn_blocking(move || {
        let mut engine = translate::Engine::new(env);
        engine.apply(revision, &state);
        pieces.iter().map(|piece| engine.owners(piece)).collect()
    });
    finding.await.ok()
}
