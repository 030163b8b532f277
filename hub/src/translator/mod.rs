//! A translator: translates the partitions whose leases it holds.

mod cluster;
mod partition;
mod proposer;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use identity::Credentials;
use proto::{FencingEpoch, Partition};
use store::jetstream::{Ownership, Streams};
use tokio::task::{AbortHandle, JoinSet};

pub use cluster::localized;
use proposer::{Distributors, Proposer};

/// Settings of a translator.
#[derive(Clone, Debug)]
pub struct Options {
    /// What `fleetgate status` calls it; it also decides which partitions it gets.
    pub name: String,
    /// How long it may be silent before others take its partitions.
    pub lease: Duration,
    /// Addresses of the distributors.
    pub distributors: Vec<String>,
    /// Directory for snapshots.
    pub dir: PathBuf,
    /// Versions of each object that a compaction leaves, the newest included.
    pub history: usize,
}

/// What the tasks of all partitions share.
struct Shared {
    options: Options,
    nats: async_nats::Client,
    streams: Streams,
}

/// Runs until `stop` resolves, then hands its partitions over.
///
/// # Errors
/// If the task of a partition panics: another translator is to take it.
pub async fn run(
    options: Options,
    credentials: Credentials,
    (nats, streams): (async_nats::Client, Streams),
    stop: impl Future<Output = ()>,
) -> Result<(), tokio::task::JoinError> {
    let ownership = Ownership::start(streams.clone(), options.name.clone(), options.lease);
    let distributors = Arc::new(Distributors::new(options.distributors.clone(), credentials));
    let shared = Arc::new(Shared { options, nats, streams });
    let (mut owned, mut stop, mut tasks) = (ownership.owned(), pin!(stop), JoinSet::new());
    let mut running: BTreeMap<(Partition, FencingEpoch), AbortHandle> = BTreeMap::new();
    let ended = loop {
        let now = owned.borrow_and_update().clone();
        for ((partition, _), task) in
            running.extract_if(.., |(partition, epoch), _| now.get(partition) != Some(epoch))
        {
            tracing::info!("partition {} is given up", partition.0);
            task.abort();
        }
        for (partition, epoch) in now {
            running.entry((partition, epoch)).or_insert_with(|| {
                let (shared, proposer) =
                    (Arc::clone(&shared), Proposer::new(Arc::clone(&distributors), partition, epoch));
                tasks.spawn(async move { (partition, partition::own(&shared, proposer).await) })
            });
        }
        metrics::gauge!(crate::OWNED).set(running.len() as f64);
        tokio::select! {
            () = &mut stop => break Ok(()),
            Ok(()) = owned.changed() => {}
            Some(ended) = tasks.join_next() => match ended {
                Ok((partition, by)) => {
                    tracing::warn!("partition {}: deltas are refused, as epoch {} has come since", partition.0, by.0);
                    ownership.fenced(partition, by);
                }
                Err(error) if error.is_panic() => break Err(error),
                Err(_) => {}
            },
        }
    };
    tasks.shutdown().await;
    ownership.leave().await;
    ended
}
