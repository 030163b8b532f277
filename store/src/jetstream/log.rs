//! A partition's stream as an [`EventLog`].

use std::sync::{Arc, OnceLock};
use std::{slice, time::Duration};

use async_trait::async_trait;
use proto::{ClusterId, Event, LogId, Partition, ResourceKey, Revision};
use serde_json::Value;
use tokio::{runtime::Handle, sync::watch, task::JoinSet};

use super::api::{Stream, number, retried, unsuitable};
use super::bucket::{Bucket, FLOORS};
use super::consumer::Selection;
use super::publish::{self, LARGEST_BATCH};
use super::streams::{IDENTITY, Streams};
use super::subject::{cluster_filter, decode, prefix, subject_of};
use super::tail::{self, Tail};
use crate::{Compaction, Error, EventLog, log::Entry, retention::Floor};

const PAGE_BYTES: usize = 16 << 20;
const APPEND_TIMEOUT: Duration = Duration::from_secs(60);

/// The log of one partition; revisions are the stream's sequences. Clones share it.
///
/// An append takes 1,000 events at most. The server drops versions beyond
/// [`Settings::history`](super::Settings::history) by itself, `Synced` events too: writers send exact deletes. Once the
/// stream is another, calls fail with [`Error::Replaced`].
#[derive(Clone, Debug)]
pub struct JetStreamLog {
    log: Arc<Log>,
    runtime: Handle,
    /// Ends with the last clone.
    follower: Arc<OnceLock<JoinSet<()>>>,
}

#[derive(Debug)]
pub(super) struct Log {
    pub(super) streams: Streams,
    pub(super) stream: Stream,
    pub(super) partition: Partition,
    pub(super) tail: Tail,
    pub(super) is_replaced: watch::Sender<bool>,
    identity: LogId,
}

fn identity_of(info: &Value) -> Option<LogId> {
    u128::from_str_radix(info["config"]["metadata"][IDENTITY].as_str()?, 16).ok().map(LogId)
}

pub(super) fn head_of(info: &Value) -> Revision {
    Revision(number(&info["state"]["last_seq"]))
}

impl JetStreamLog {
    pub(super) fn new(
        streams: Streams,
        stream: Stream,
        partition: Partition,
        info: &Value,
    ) -> Result<Self, Error> {
        let identity = identity_of(info).ok_or_else(|| {
            unsuitable(format!(
                "stream {} has lost its metadata: delete it, the agents fill a new one",
                stream.name
            ))
        })?;
        let (tail, is_replaced) = (Tail::new(head_of(info)), watch::Sender::new(false));
        let log = Arc::new(Log { streams, stream, partition, tail, is_replaced, identity });
        Ok(JetStreamLog { log, runtime: Handle::current(), follower: Arc::default() })
    }

    /// Resolves when the stream was deleted, was made anew or went back. [`Streams::log`] then gives a log with
    /// another identity.
    pub async fn replaced(&self) {
        self.follow();
        let _ = self.log.is_replaced.subscribe().wait_for(|is_replaced| *is_replaced).await;
    }

    /// One cluster's part of [`EventLog::state_at`].
    ///
    /// # Errors
    /// As there.
    pub async fn state_of(
        &self,
        cluster: &ClusterId,
        revision: Revision,
    ) -> Result<Vec<(Revision, Event)>, Error> {
        Ok(retried(|| self.log.state(Some(cluster), Some(revision))).await?.1)
    }

    /// One cluster's part of [`EventLog::read`].
    ///
    /// # Errors
    /// As there.
    pub async fn read_of(
        &self,
        cluster: &ClusterId,
        after: Revision,
        limit: usize,
    ) -> Result<Vec<(Revision, Event)>, Error> {
        retried(|| self.log.page(self.log.filter(Some(cluster)), after, limit)).await
    }

    fn follow(&self) {
        self.follower.get_or_init(|| {
            let mut task = JoinSet::new();
            task.spawn_on(tail::follow(self.log.clone()), &self.runtime);
            task
        });
    }
}

impl Log {
    pub(super) fn filter(&self, cluster: Option<&ClusterId>) -> String {
        cluster
            .map_or_else(|| prefix(self.partition) + ">", |cluster| cluster_filter(self.partition, cluster))
    }

    /// What NATS says of the stream, if it is still this log.
    pub(super) async fn info(&self) -> Result<Value, Error> {
        let info = self.stream.info().await?.filter(|info| identity_of(info) == Some(self.identity));
        info.ok_or_else(|| {
            self.is_replaced.send_replace(true);
            self.stream.replaced()
        })
    }

    pub(super) fn floor_key(&self) -> String {
        format!("{}.{}", self.partition.0, self.identity)
    }

    /// The floor and its revision in the bucket. It rises before anything is dropped, so readers look at it last.
    pub(super) async fn floor(&self) -> Result<(Floor, u64), Error> {
        let (revision, value) = Bucket::new(&self.stream.client, FLOORS).get(&self.floor_key()).await?;
        Ok((Floor::decode(&value).unwrap_or_default(), revision))
    }

    async fn page(&self, filter: String, after: Revision, limit: usize) -> Result<Vec<Entry>, Error> {
        let (known, _) = self.stream.last(&filter).await?;
        let (mut entries, mut bytes) = (Vec::new(), 0);
        if known > after.0 && limit > 0 {
            let (floor, _) = self.floor().await?;
            let selection = Selection::new(&self.stream, slice::from_ref(&filter));
            let scan = selection.scan(after.0, known, |stored| {
                let Some(entry) = stored.entry(self.partition) else { return true };
                entries.push(entry);
                bytes += stored.message.payload.len();
                let is_full = entries.len() >= limit || bytes >= PAGE_BYTES;
                !(is_full && floor.page_may_end(after, Some(Revision(stored.sequence))))
            });
            scan.await?;
        }
        let head = head_of(&self.info().await?);
        self.floor().await?.0.check_cursor(after, head)?;
        Ok(entries)
    }
}

#[async_trait]
impl EventLog for JetStreamLog {
    async fn append(&self, events: &[Event]) -> Result<Revision, Error> {
        if let Some(event) = events.get(LARGEST_BATCH) {
            let reason = format!("NATS takes {LARGEST_BATCH} events at once: append fewer");
            return Err(publish::refused(event, reason));
        }
        let batch = publish::prepare(&self.log.stream, self.log.partition, events)?;
        let head = self.head().await?;
        if batch.is_empty() {
            return Ok(head);
        }
        let last = Revision(publish::send(&self.log.stream, &batch, None, APPEND_TIMEOUT).await?.sequence);
        self.log.tail.raise_head(last);
        Ok(last)
    }

    async fn read(&self, after: Revision, limit: usize) -> Result<Vec<Entry>, Error> {
        match self.log.tail.read(after, limit) {
            Some(page) if !*self.log.is_replaced.borrow() => Ok(page),
            _ => retried(|| self.log.page(self.log.filter(None), after, limit)).await,
        }
    }

    async fn head(&self) -> Result<Revision, Error> {
        Ok(head_of(&retried(|| self.log.info()).await?))
    }

    async fn oldest(&self) -> Result<Revision, Error> {
        Ok(Revision(number(&retried(|| self.log.info()).await?["state"]["first_seq"]).max(1)))
    }

    async fn newest(&self, key: &ResourceKey) -> Result<Option<Entry>, Error> {
        let subject = subject_of(self.log.partition, key);
        let (sequence, payload) = retried(|| self.log.stream.last(&subject)).await?;
        retried(|| self.log.info()).await?;
        let event = (sequence > 0).then(|| decode(self.log.partition, &subject, &payload)).flatten();
        Ok(event.map(|event| (Revision(sequence), event)))
    }

    async fn history(&self, key: &ResourceKey) -> Result<Vec<Entry>, Error> {
        let Some((newest, _)) = self.newest(key).await? else { return Ok(Vec::new()) };
        let subject = [subject_of(self.log.partition, key)];
        Ok(retried(|| self.log.versions(&subject, newest)).await?.into_iter().rev().collect())
    }

    async fn state_at(&self, revision: Revision) -> Result<Vec<Entry>, Error> {
        Ok(retried(|| self.log.state(None, Some(revision))).await?.1)
    }

    async fn current(&self) -> Result<(Revision, Vec<Entry>), Error> {
        retried(|| self.log.state(None, None)).await
    }

    async fn compact(&self, keep: usize) -> Result<Compaction, Error> {
        self.log.compact(keep).await
    }

    fn identity(&self) -> LogId {
        self.log.identity
    }

    fn watch_head(&self) -> watch::Receiver<Revision> {
        self.follow();
        self.log.tail.head.subscribe()
    }
}
