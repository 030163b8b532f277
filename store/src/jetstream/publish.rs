//! Events into a stream, as atomic batches.

use std::time::Duration;

use async_nats::HeaderMap;
use bytes::Bytes;
use proto::{Event, Partition};

use super::api::{Stream, code, number, unavailable};
use super::subject::subject_of;
use crate::{Error, log::random_identity};

pub(super) const EXPECTED_SEQUENCE: &str = "Nats-Expected-Last-Subject-Sequence";
pub(super) const BATCH_ID: &str = "Nats-Batch-Id";
pub(super) const BATCH_COMMIT: &str = "Nats-Batch-Commit";
/// Messages of an atomic batch at most: the server's default.
pub(super) const LARGEST_BATCH: usize = 1000;
/// Half of the line that a server takes by default.
const LONGEST_SUBJECT: usize = 2048;
/// Headers count as payload.
const HEADERS: usize = LONGEST_SUBJECT + 512;

/// The last message that a filter matches; sequence zero says that there is none.
#[derive(Clone, Debug)]
pub(super) struct Anchor {
    pub(super) filter: String,
    pub(super) sequence: u64,
}

impl Anchor {
    /// A message with these is stored only if the anchor holds.
    pub(super) fn headers(&self) -> HeaderMap {
        let mut headers = HeaderMap::new();
        headers.insert(EXPECTED_SEQUENCE, self.sequence.to_string());
        headers.insert("Nats-Expected-Last-Subject-Sequence-Subject", self.filter.as_str());
        headers
    }
}

/// An event that NATS can take.
pub(super) struct Outgoing {
    subject: String,
    pub(super) payload: Bytes,
}

pub(super) fn refused(event: &Event, reason: String) -> Error {
    Error::Refused { key: Box::new(event.key.clone()), reason }
}

pub(super) fn prepare(
    stream: &Stream,
    partition: Partition,
    events: &[Event],
) -> Result<Vec<Outgoing>, Error> {
    // The limit is the server's to tell.
    stream.check_connection()?;
    let largest = stream.client.max_payload().saturating_sub(HEADERS);
    let prepare = |event: &Event| {
        let (subject, payload) = (subject_of(partition, &event.key), event.encode());
        let reason = match (subject.len(), payload.len()) {
            (size, _) if size > LONGEST_SUBJECT => {
                format!("its subject has {size} bytes, the log takes {LONGEST_SUBJECT}: shorten its name")
            }
            (_, size) if size > largest => format!(
                "the event has {size} bytes, NATS takes {largest}: make the object smaller, or raise `max_payload`"
            ),
            _ => return Ok(Outgoing { subject, payload: payload.into() }),
        };
        Err(refused(event, reason))
    };
    events.iter().map(prepare).collect()
}

/// Stores all of a batch or nothing, in one round trip, and says where its last message is.
pub(super) async fn send(
    stream: &Stream,
    batch: &[Outgoing],
    anchor: Option<&Anchor>,
    limit: Duration,
) -> Result<Anchor, Error> {
    let (last, others) = batch.split_last().expect("invariant: a batch is not empty");
    let id = random_identity().map_err(unavailable)?.to_string();
    let headers = |index: usize| {
        let mut headers = anchor.filter(|_| index == 0).map(Anchor::headers).unwrap_or_default();
        if !others.is_empty() {
            headers.insert(BATCH_ID, id.as_str());
            headers.insert("Nats-Batch-Sequence", (index + 1).to_string());
            if index == others.len() {
                headers.insert(BATCH_COMMIT, "1");
            }
        }
        headers
    };
    for (index, Outgoing { subject, payload }) in others.iter().enumerate() {
        let sent = stream.client.publish_with_headers(subject.clone(), headers(index), payload.clone());
        tokio::time::timeout(limit, sent).await.map_err(unavailable)?.map_err(unavailable)?;
    }
    let answer =
        stream.request(last.subject.clone(), headers(others.len()), last.payload.clone(), limit).await?;
    if answer.code() == code::WRONG_SEQUENCE {
        return Err(stream.replaced());
    }
    Ok(Anchor { filter: last.subject.clone(), sequence: number(&answer.ok()?["seq"]) })
}
