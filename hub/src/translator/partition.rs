//! The task of one owned partition: follows its log, translates, proposes.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use futures_util::StreamExt;
use link::{ClusterDelta, Settings};
use proto::{ClusterId, Delta, Event, FencingEpoch, ResourceKey, Revision, XdsKey};
use shard::{Batch, Checkpoints, History, Translation};
use store::jetstream::JetStreamLog;
use store::{EventLog, FileSnapshots};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep};

use super::Shared;
use super::cluster::{Cluster, localized};
use super::proposer::{Proposer, Refused};

/// How long a partition is idle before the distributors are asked whether they still have it.
const PROBE: Duration = Duration::from_secs(2);
const RETRY: Duration = Duration::from_millis(500);
/// A log with few events is compacted this often: old versions have an age limit.
const CHECKPOINT: Duration = Duration::from_secs(3600);
/// Pages of the log that are read ahead, and translated together.
const AHEAD: usize = 16;

/// Why a log is not followed any more.
enum Ended {
    Fenced(FencingEpoch),
    Log(String),
}

impl<E: std::error::Error> From<E> for Ended {
    fn from(error: E) -> Ended {
        Ended::Log(error.to_string())
    }
}

/// Runs until it is dropped, or another owner has come: gives that one's epoch.
pub(super) async fn own(shared: &Shared, mut proposer: Proposer) -> FencingEpoch {
    let mut told = String::new();
    loop {
        match Box::pin(follow(shared, &mut proposer)).await {
            Err(Ended::Fenced(by)) => return by,
            Err(Ended::Log(problem)) if problem != told => {
                tracing::warn!("partition {} is read anew: {problem}", proposer.partition.0);
                told = problem;
            }
            Err(Ended::Log(_)) => {}
        }
        sleep(RETRY).await;
    }
}

async fn follow(shared: &Shared, proposer: &mut Proposer) -> Result<Infallible, Ended> {
    let (partition, begun) = (proposer.partition, Instant::now());
    let log = Arc::new(shared.streams.log(partition).await?);
    let snapshots = Arc::new(FileSnapshots::open(&shared.options.dir.join(partition.0.to_string()))?);
    let options = shard::Options { partition, history: shared.options.history, ..shard::Options::default() };
    let (checkpoints, state) = Checkpoints::restore(log.clone(), snapshots, options).await?;
    let (revision, epoch) = (state.revision, proposer.epoch().0);
    proposer.start_anew();
    let mut owned =
        Owned { log: Arc::clone(&log), proposer, checkpoints, saved: begun, clusters: BTreeMap::new() };
    owned.take(vec![state]).await?;
    let (clusters, took) = (owned.clusters.len(), begun.elapsed());
    tracing::info!(
        "partition {} at epoch {epoch}: {clusters} clusters at revision {revision} in {took:.1?}",
        partition.0
    );
    let (send, batches) = mpsc::channel(AHEAD);
    let (_stop, stopped) = watch::channel(false);
    tokio::select! {
        ended = owned.run(&shared.nats, batches) => return ended,
        read = shard::follow(log.as_ref(), revision, send, stopped) => read?,
        () = log.replaced() => {}
    }
    Err(Ended::Log("its stream was deleted or went back; the agents fill it again".to_owned()))
}

struct Owned<'a> {
    log: Arc<JetStreamLog>,
    proposer: &'a mut Proposer,
    checkpoints: Checkpoints,
    saved: Instant,
    clusters: BTreeMap<ClusterId, Cluster>,
}

impl Owned<'_> {
    async fn run(
        &mut self,
        nats: &async_nats::Client,
        mut batches: mpsc::Receiver<Batch>,
    ) -> Result<Infallible, Ended> {
        let mut questions = nats.subscribe(link::owners_subject(self.proposer.partition, '*')).await?;
        loop {
            let mut taken = Vec::new();
            tokio::select! {
                1.. = batches.recv_many(&mut taken, AHEAD) => self.take(taken).await?,
                Some(question) = questions.next() => {
                    if let Some((reply, answer)) = self.owners(question) {
                        // The agent finds them itself if no answer comes.
                        let _ = nats.publish(reply, answer.into()).await;
                    }
                }
                () = sleep(PROBE) => self.propose(Vec::new(), Vec::new()).await?,
            }
        }
    }

    async fn take(&mut self, batches: Vec<Batch>) -> Result<(), Ended> {
        let revision = batches.last().map_or(Revision::NONE, |batch| batch.revision);
        let mut by_cluster: BTreeMap<ClusterId, Vec<Event>> = BTreeMap::new();
        for event in batches.into_iter().flat_map(|batch| batch.events) {
            by_cluster.entry(event.key.cluster.clone()).or_default().push(localized(event));
        }
        let (mut deltas, mut retired) = (Vec::new(), Vec::new());
        for (name, events) in by_cluster {
            let share = Share { log: Arc::clone(&self.log), cluster: name.clone() };
            let (partition, cluster) =
                (self.proposer.partition, self.clusters.entry(name.clone()).or_default());
            let begin =
                |settings: Settings| Translation::new(settings.env, partition, share, failed(name.clone()));
            match cluster.take(Batch { revision, events }, begin).await {
                Some(delta) => deltas.push(self.encode(&name, delta)),
                None => retired.extend(cluster.is_retired.then(|| name.to_string())),
            }
        }
        self.propose(deltas, retired).await?;
        if self.checkpoints.is_due(revision) || self.saved.elapsed() > CHECKPOINT {
            self.saved = Instant::now();
            let state = self.clusters.iter().flat_map(|(name, cluster)| {
                cluster
                    .objects()
                    .map(|event| Event { key: event.key.in_cluster(name.clone()), ..event.clone() })
            });
            self.checkpoints.save(revision, state);
        }
        Ok(())
    }

    fn encode(&self, name: &ClusterId, delta: Delta) -> ClusterDelta {
        let (partition, epoch, log) = (self.proposer.partition, self.proposer.epoch(), self.log.identity());
        self.clusters[name].encode(name, &Delta { partition, epoch, log, ..delta })
    }

    async fn propose(&mut self, mut deltas: Vec<ClusterDelta>, retired: Vec<String>) -> Result<(), Ended> {
        loop {
            match self.proposer.propose(deltas, retired.clone()).await {
                Ok(()) => return Ok(()),
                Err(Refused::Fenced(by)) => return Err(Ended::Fenced(by)),
                Err(Refused::Gap) => self.proposer.start_anew(),
            }
            let wholes =
                self.clusters.iter().filter_map(|(name, cluster)| Some(self.encode(name, cluster.whole()?)));
            deltas = shard::making_room(usize::MAX, || wholes.collect());
        }
    }

    /// The answer to an agent that asks who went into pieces, and where it goes.
    fn owners(&self, question: async_nats::Message) -> Option<(async_nats::Subject, Vec<u8>)> {
        let cluster = ClusterId(question.subject.rsplit('.').next()?.into());
        // The server made this subject, and it leads into the agents' account only.
        let reply = question.reply?;
        let pieces: Vec<XdsKey> = serde_json::from_slice(&question.payload).ok()?;
        Some((reply, serde_json::to_vec(&self.clusters.get(&cluster)?.owners(&pieces)?).ok()?))
    }
}

fn failed(cluster: ClusterId) -> impl Fn(&[ResourceKey], &str) {
    move |keys, message| {
        for key in keys {
            tracing::error!(
                "{cluster}:{key}: {message}; this is a bug in fleetgate: report it with the object"
            );
        }
    }
}

/// One cluster's share of a log.
struct Share {
    log: Arc<JetStreamLog>,
    cluster: ClusterId,
}

#[async_trait]
impl History for Share {
    async fn state(&self, revision: Revision) -> Result<Vec<Event>, store::Error> {
        let state = match self.log.state_of(&self.cluster, revision).await {
            // NATS has forgotten it meanwhile. The events that follow lead to the newer state all the same.
            Err(store::Error::Compacted { .. }) => {
                self.log.state_of(&self.cluster, self.log.head().await?).await
            }
            state => state,
        };
        state.map(objects)
    }

    async fn versions(&self, key: &ResourceKey) -> Result<Vec<Event>, store::Error> {
        Ok(objects(self.log.history(&key.in_cluster(self.cluster.clone())).await?))
    }
}

fn objects(entries: Vec<(Revision, Event)>) -> Vec<Event> {
    entries
        .into_iter()
        .map(|(_, event)| localized(event))
        .filter(|event| !Settings::are_at(&event.key))
        .collect()
}
