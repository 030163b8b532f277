//! An agent's side of the log: its own cluster's subjects and nothing else.

use std::{collections::HashMap, slice};

use async_nats::Client;
use bytes::Bytes;
use proto::{Change, ClusterId, Event, Partition, Revision};
use tokio::sync::Mutex;

use super::api::{Stream, TIMEOUT, code, retried, unavailable};
use super::consumer::Selection;
use super::inventories::{self, consumer_name};
use super::publish::{self, Anchor, Outgoing};
use super::subject::{cluster_filter, escape, partition_of, stream_name};
use crate::Error;

/// A batch ends at either, so that a slow line or disk takes it in time.
const BATCH_EVENTS: usize = 256;
const BATCH_BYTES: usize = 1 << 20;

/// The subjects that a NATS user is allowed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Permissions {
    /// To publish to.
    pub publish: Vec<String>,
    /// To subscribe to.
    pub subscribe: Vec<String>,
}

/// All that a cluster's agent needs. Its client must have the inbox prefix `_INBOX.<cluster>`.
///
/// NATS does not check reply subjects, so these confine only a user of another account than that of the streams:
/// see `docs/adr/0029-jetstream.md`.
pub fn permissions(cluster: &ClusterId, partitions: u16) -> Permissions {
    let partition = partition_of(cluster, partitions);
    let (own, name) = (cluster_filter(partition, cluster), escape(&cluster.0));
    let consumer = format!("{}.{}", stream_name(partition), consumer_name(cluster));
    Permissions {
        publish: vec![
            inventories::subject(cluster),
            format!("$JS.API.CONSUMER.MSG.NEXT.{consumer}"),
            own,
            format!("fleet.heartbeat.{name}"),
            format!("fleet.owners.{}.{name}", partition.0),
        ],
        subscribe: vec![format!("_INBOX.{name}.>")],
    }
}

/// One cluster's part of its partition's log, for its one writer. Calls take turns.
#[derive(Debug)]
pub struct ClusterLog {
    stream: Stream,
    cluster: ClusterId,
    partition: Partition,
    /// The cluster's newest message. A stream that lacks it is another, or went back.
    anchor: Mutex<Option<Anchor>>,
}

impl ClusterLog {
    /// Asks nothing of NATS yet. The client needs no more than [`permissions`].
    pub fn new(client: Client, cluster: ClusterId, partitions: u16) -> ClusterLog {
        let partition = partition_of(&cluster, partitions);
        let stream = Stream { client, name: stream_name(partition) };
        ClusterLog { stream, cluster, partition, anchor: Mutex::default() }
    }

    /// The newest event of each key that is not deleted, in the log's order. Sweeps are not looked at.
    ///
    /// # Errors
    /// [`Error::Unavailable`], also while there is no stream, or no process has [`Streams`](super::Streams).
    pub async fn inventory(&self) -> Result<Vec<Event>, Error> {
        let mut anchor = self.anchor.lock().await;
        let (last, events) = retried(|| self.list()).await?;
        *anchor = Some(last);
        Ok(events)
    }

    async fn list(&self) -> Result<(Anchor, Vec<Event>), Error> {
        let filter = cluster_filter(self.partition, &self.cluster);
        let known = self.last_sequence(&filter).await?;
        let mut anchor = Anchor { filter: filter.clone(), sequence: 0 };
        let mut newest = HashMap::new();
        let own =
            Selection { stream: &self.stream, filters: slice::from_ref(&filter), agent: Some(&self.cluster) };
        own.scan_newest(known, |stored| {
            anchor = Anchor { filter: stored.message.subject.to_string(), sequence: stored.sequence };
            newest.extend(stored.entry(self.partition).map(|entry| (entry.1.key.clone(), entry)));
        })
        .await?;
        let mut entries: Vec<_> =
            newest.into_values().filter(|(_, event)| event.change != Change::Delete).collect();
        entries.sort_unstable_by_key(|(revision, _)| *revision);
        Ok((anchor, entries.into_iter().map(|(_, event)| event).collect()))
    }

    /// Stores events in order, durably, and gives the revision of the cluster's newest.
    ///
    /// # Errors
    /// [`Error::Refused`] before anything is sent, for an event that is too large or another cluster's. After any
    /// other, the log has some first part of the events, without a hole: take the inventory again.
    /// [`Error::Replaced`] as by [`ClusterLog::is_replaced`]; [`Error::Unsuitable`] if the stream is full.
    pub async fn publish(&self, events: &[Event]) -> Result<Revision, Error> {
        if let Some(event) = events.iter().find(|event| event.key.cluster != self.cluster) {
            let reason = format!("this is the log of cluster {}: publish it to its own", self.cluster);
            return Err(publish::refused(event, reason));
        }
        let outgoing = publish::prepare(&self.stream, self.partition, events)?;
        let mut anchor = self.anchor.lock().await;
        let mut rest = &outgoing[..];
        while !rest.is_empty() {
            let (batch, later) = rest.split_at(batch_length(rest));
            *anchor = Some(publish::send(&self.stream, batch, anchor.as_ref(), TIMEOUT).await?);
            rest = later;
        }
        Ok(Revision(anchor.as_ref().map_or(0, |anchor| anchor.sequence)))
    }

    /// Whether the newest event that was listed or published is no longer the newest of its key: the stream was made
    /// anew or went back, or somebody else wrote. One round trip, and no write. Two streams that both have nothing of
    /// this cluster count as the same.
    ///
    /// # Errors
    /// [`Error::Unavailable`], also while there is no stream.
    pub async fn is_replaced(&self) -> Result<bool, Error> {
        match &*self.anchor.lock().await {
            Some(anchor) => Ok(self.last_sequence(&anchor.filter).await? != anchor.sequence),
            None => Ok(false),
        }
    }

    /// Asks by a publish whose condition cannot hold: the leader's refusal names the sequence. The API's own ways to
    /// ask cannot be limited to one cluster.
    async fn last_sequence(&self, filter: &str) -> Result<u64, Error> {
        let never = Anchor { filter: filter.to_owned(), sequence: 1 << 59 };
        let subject = cluster_filter(self.partition, &self.cluster).replace('>', "_._._");
        let answer = self.stream.request(subject, never.headers(), Bytes::new(), TIMEOUT).await?;
        let said = answer.description();
        let sequence = said.rsplit(' ').next().and_then(|last| last.parse().ok());
        sequence
            .filter(|_| answer.code() == code::WRONG_SEQUENCE)
            .ok_or_else(|| unavailable(format!("stream {} does not tell its end: {said}", self.stream.name)))
    }
}

fn batch_length(outgoing: &[Outgoing]) -> usize {
    let mut bytes = 0;
    let fits = |message: &&Outgoing| {
        bytes += message.payload.len();
        bytes <= BATCH_BYTES
    };
    outgoing.iter().take(BATCH_EVENTS).take_while(fits).count().max(1)
}
