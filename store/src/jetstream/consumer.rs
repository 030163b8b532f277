//! Reading a stream in order, by pull consumers that are thrown away at the first doubt.

use std::time::Duration;

use async_nats::{HeaderMap, Message, StatusCode, Subscriber};
use bytes::Bytes;
use futures_util::StreamExt;
use proto::{ClusterId, Partition, Revision};
use serde_json::{Value, json};

use super::api::{Stream, number, unavailable};
use super::subject::decode;
use super::{inventories, unreadable};
use crate::Error;
use crate::log::{Entry, random_identity};

/// A pull ends after this, which shows that the consumer lives.
const EXPIRY: Duration = Duration::from_secs(1);
/// A consumer that says nothing for this long is given up.
pub(super) const SILENCE: Duration = Duration::from_secs(3);
/// The server removes a consumer that nobody pulls from.
const ABANDONED: Duration = Duration::from_secs(30);
const PULL_MESSAGES: usize = 512;
/// Many pulls share a connection, which the server cuts at 64 MB of backlog.
const PULL_BYTES: usize = 1 << 20;

/// A message of a stream.
pub(super) struct Stored {
    pub(super) sequence: u64,
    /// When the server stored it.
    pub(super) unix_nanos: u64,
    pub(super) message: Message,
}

impl Stored {
    pub(super) fn entry(&self, partition: Partition) -> Option<Entry> {
        Some((Revision(self.sequence), decode(partition, &self.message.subject, &self.message.payload)?))
    }
}

/// Where a consumer starts.
#[derive(Clone, Copy)]
pub(super) enum Start {
    After(u64),
    LastPerSubject,
}

/// The messages of a stream that some filters match; all without filters.
#[derive(Clone, Copy)]
pub(super) struct Selection<'a> {
    pub(super) stream: &'a Stream,
    pub(super) filters: &'a [String],
    /// The cluster whose agent reads. The hub makes its consumer.
    pub(super) agent: Option<&'a ClusterId>,
}

impl<'a> Selection<'a> {
    pub(super) fn new(stream: &'a Stream, filters: &'a [String]) -> Self {
        Selection { stream, filters, agent: None }
    }

    /// Makes a consumer, and gives what NATS says of it.
    pub(super) async fn create(self, name: &str, start: Start) -> Result<Value, Error> {
        let stream = self.stream;
        let mut config = json!({
            "name": name, "ack_policy": "none", "deliver_policy": "last_per_subject",
            "num_replicas": 1, "mem_storage": true, "inactive_threshold": ABANDONED.as_nanos() as u64,
        });
        if let Start::After(sequence) = start {
            config["deliver_policy"] = json!("by_start_sequence");
            config["opt_start_seq"] = json!(sequence.saturating_add(1));
        }
        let mut subject = format!("$JS.API.CONSUMER.CREATE.{}.{name}", stream.name);
        if let [filter] = self.filters {
            config["filter_subject"] = json!(filter);
            subject = format!("{subject}.{filter}");
        } else {
            config["filter_subjects"] = json!(self.filters);
        }
        let body = json!({ "stream_name": stream.name, "config": config, "action": "create" });
        stream.request(subject, HeaderMap::new(), body.to_string().into(), SILENCE).await?.ok()
    }

    pub(super) async fn consume(self, start: Start) -> Result<Consumer, Error> {
        let stream = self.stream;
        let (made, name) = if let Some(cluster) = self.agent {
            (inventories::ask(stream, cluster, start).await?, inventories::consumer_name(cluster))
        } else {
            let name = random_identity().map_err(unavailable)?.to_string();
            (self.create(&name, start).await?, name)
        };
        let path = format!("{}.{name}", stream.name);
        if number(&made["delivered"]["consumer_seq"]) > 0 {
            return Err(unavailable(format!("consumer {path} is in use")));
        }
        let inbox = stream.client.new_inbox();
        let messages = stream.client.subscribe(inbox.clone()).await.map_err(unavailable)?;
        let (pending, is_named) = (number(&made["num_pending"]), self.agent.is_some());
        Ok(Consumer {
            stream: stream.clone(),
            path,
            is_named,
            filters: self.filters.to_vec(),
            start,
            after: if let Start::After(sequence) = start { sequence } else { 0 },
            inbox,
            messages,
            asked: 0,
            delivered: 0,
            pending,
        })
    }

    /// Gives messages to `take` while it says true, up to the end. The consumer may sit on a replica that is behind:
    /// `known` is the sequence of a message that the leader has, and the end is not before it.
    pub(super) async fn scan(
        self,
        mut after: u64,
        known: u64,
        mut take: impl FnMut(Stored) -> bool,
    ) -> Result<(), Error> {
        let mut consumer = self.consume(Start::After(after)).await?;
        while after < known || consumer.pending > 0 {
            let stored = consumer.due().await?;
            if stored.sequence > after {
                after = stored.sequence;
                if !take(stored) {
                    break;
                }
            }
        }
        Ok(())
    }

    /// Gives the last message of each subject to `take`, and maybe earlier ones, in order.
    pub(super) async fn scan_newest(self, known: u64, mut take: impl FnMut(Stored)) -> Result<(), Error> {
        if known == 0 {
            return Ok(());
        }
        let mut consumer = self.consume(Start::LastPerSubject).await?;
        let mut after = 0;
        while consumer.pending > 0
            && let Ok(Some(stored)) = consumer.next().await
        {
            after = stored.sequence;
            take(stored);
        }
        // Such a consumer's count is not to be relied on while old versions are dropped; a plain one finds the end.
        // It also takes over after an error.
        self.scan(after, known, |stored| {
            take(stored);
            true
        })
        .await
    }
}

pub(super) struct Consumer {
    stream: Stream,
    /// `<stream>.<consumer>`.
    path: String,
    is_named: bool,
    filters: Vec<String>,
    start: Start,
    /// The sequence that the next message follows.
    after: u64,
    inbox: String,
    messages: Subscriber,
    /// Messages that the current pull may still bring.
    asked: usize,
    delivered: u64,
    pending: u64,
}

impl Consumer {
    /// The next message; `None` if a whole pull brought none. It can be cancelled. After an error, messages may be
    /// lost: the reader makes another consumer from its own position.
    pub(super) async fn next(&mut self) -> Result<Option<Stored>, Error> {
        loop {
            let message = tokio::time::timeout(SILENCE, self.receive()).await;
            let Ok(message) = message else { return Err(self.stuck("it is silent").await) };
            let message = message?;
            if let Some([sequence, delivered, unix_nanos, pending]) =
                message.reply.as_deref().and_then(position)
            {
                // An agent's consumer counts from the start if a late request made it anew.
                if delivered <= self.delivered && !self.is_named {
                    continue;
                }
                if delivered != self.delivered + 1 {
                    return Err(self.stuck("a message was lost on the way").await);
                }
                (self.delivered, self.pending, self.asked) = (delivered, pending, self.asked - 1);
                self.after = sequence;
                return Ok(Some(Stored { sequence, unix_nanos, message }));
            }
            let said = message.description.as_deref().unwrap_or("it is gone");
            if said == "Batch Completed" {
                continue;
            }
            if message.status != Some(StatusCode::TIMEOUT) && !said.contains("MaxBytes") {
                return Err(self.failed(said));
            }
            if std::mem::take(&mut self.asked) == PULL_MESSAGES {
                return Ok(None);
            }
        }
    }

    /// The next message, where there must be one.
    pub(super) async fn due(&mut self) -> Result<Stored, Error> {
        for _ in 0..2 {
            if let Some(stored) = self.next().await? {
                return Ok(stored);
            }
        }
        Err(self.stuck("it stays behind its stream").await)
    }

    async fn receive(&mut self) -> Result<Message, Error> {
        if self.asked == 0 {
            let client = &self.stream.client;
            let bytes = PULL_BYTES + client.max_payload();
            let pull = match self.start {
                Start::After(_) => {
                    json!({ "batch": PULL_MESSAGES, "max_bytes": bytes, "expires": EXPIRY.as_nanos() as u64 })
                }
                // nats-server 2.15 silently skips a subject when such a pull ends by size or by time.
                Start::LastPerSubject => json!({ "batch": PULL_MESSAGES }),
            };
            let subject = format!("$JS.API.CONSUMER.MSG.NEXT.{}", self.path);
            client
                .publish_with_reply(subject, self.inbox.clone(), pull.to_string().into())
                .await
                .map_err(unavailable)?;
            self.asked = PULL_MESSAGES;
        }
        self.messages.next().await.ok_or(Error::Closed)
    }

    /// The cause may be a message that ended the connection, and would do so again.
    pub(super) async fn stuck(&self, reason: &str) -> Error {
        if !self.is_named {
            let deletion = unreadable::delete(self.stream.clone(), self.filters.clone(), self.after);
            // The next consumer would cut it short. It goes on alone if it takes long, as in an election.
            let _ = tokio::time::timeout(EXPIRY, tokio::spawn(deletion)).await;
        }
        self.failed(reason)
    }

    fn failed(&self, reason: &str) -> Error {
        unavailable(format!("consumer {}: {reason}", self.path))
    }
}

impl Drop for Consumer {
    fn drop(&mut self) {
        // An agent may not delete its consumer.
        if !self.is_named
            && let Ok(runtime) = tokio::runtime::Handle::try_current()
        {
            let (stream, subject) = (self.stream.clone(), format!("$JS.API.CONSUMER.DELETE.{}", self.path));
            runtime
                .spawn(async move { stream.request(subject, HeaderMap::new(), Bytes::new(), SILENCE).await });
        }
    }
}

/// Stream sequence, consumer sequence, time and messages pending, from either form of a `$JS.ACK` subject.
fn position(reply: &str) -> Option<[u64; 4]> {
    let tokens: Vec<_> = reply.strip_prefix("$JS.ACK.")?.split('.').collect();
    let first = if tokens.len() == 7 { 3 } else { 5 };
    let at = |index: usize| tokens.get(first + index)?.parse().ok();
    Some([at(0)?, at(1)?, at(2)?, at(3)?])
}
