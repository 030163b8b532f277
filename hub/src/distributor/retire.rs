//! A cluster that was removed leaves the log, and with that the translator and the distributors.

use std::time::Duration;

use link::Settings;
use proto::{Change, ClusterId, Event};
use store::EventLog;
use store::jetstream::Streams;

use super::Distributor;

const LOOK: Duration = Duration::from_secs(3);
const APPEND: usize = 256;

/// Runs until it is dropped. The leader of a cluster's partition does it.
pub(super) async fn removed_clusters(distributor: &Distributor, streams: &Streams) {
    loop {
        tokio::time::sleep(LOOK).await;
        let mut removed = distributor.registry.clusters();
        removed.retain(|cluster| cluster.standing() == join::Standing::Removed);
        for join::Cluster { name, .. } in removed {
            let cluster = ClusterId(name.as_str().into());
            let partition = distributor.partition_of(&cluster);
            let is_served = distributor.state.lock(partition.0).clusters.contains_key(&name);
            if is_served
                && distributor.replica.leads(partition.0)
                && let Err(error) = delete(streams, partition, &cluster).await
            {
                tracing::warn!(
                    "cluster {cluster} is removed, and still in the log; it is tried again: {error}"
                );
            }
        }
    }
}

async fn delete(
    streams: &Streams,
    partition: proto::Partition,
    cluster: &ClusterId,
) -> Result<(), store::Error> {
    let log = streams.log(partition).await?;
    let objects = log.state_of(cluster, log.head().await?).await?.into_iter().map(|(_, event)| event);
    // The settings first: what is left of the cluster is not translated.
    let all = std::iter::once(Settings::default().event(cluster.clone())).chain(objects);
    let deletes: Vec<Event> = all.map(|event| Event { change: Change::Delete, ..event }).collect();
    for part in deletes.chunks(APPEND) {
        log.append(part).await?;
    }
    Ok(())
}
