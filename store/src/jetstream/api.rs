//! Requests to JetStream's API. The leader of a stream answers them, so they see what was acknowledged.

use std::{fmt::Display, time::Duration};

use async_nats::{Client, HeaderMap, Request};
use base64::{Engine, prelude::BASE64_STANDARD};
use bytes::Bytes;
use serde_json::{Value, json};

use crate::Error;

/// How long an answer may take.
pub(super) const TIMEOUT: Duration = Duration::from_secs(5);
/// Between two attempts.
pub(super) const PAUSE: Duration = Duration::from_millis(250);

/// Values of `err_code`, from nats-server's `errors.json`.
pub(super) mod code {
    pub(crate) const NO_PEERS: u64 = 10005;
    pub(crate) const NO_RESOURCES: u64 = 10023;
    pub(crate) const NO_MESSAGE: u64 = 10037;
    pub(crate) const NOT_FOR_ACCOUNT: u64 = 10039;
    pub(crate) const NO_STORAGE: u64 = 10047;
    pub(crate) const INVALID_CONFIG: u64 = 10052;
    pub(crate) const NAME_IN_USE: u64 = 10058;
    pub(crate) const NO_STREAM: u64 = 10059;
    pub(crate) const SUBJECTS_OVERLAP: u64 = 10065;
    pub(crate) const WRONG_SEQUENCE: u64 = 10071;
    pub(crate) const NOT_CLUSTERED: u64 = 10074;
    pub(crate) const WRITE_IN_FLIGHT: u64 = 10164;
}

pub(super) fn unavailable(reason: impl Display) -> Error {
    Error::Unavailable { reason: reason.to_string() }
}

pub(super) fn unsuitable(reason: impl Display) -> Error {
    Error::Unsuitable { reason: reason.to_string() }
}

/// JetStream leaves out numbers that are zero.
pub(super) fn number(value: &Value) -> u64 {
    value.as_u64().unwrap_or(0)
}

/// Tries a read a few times, which rides out an election.
pub(super) async fn retried<T, F: Future<Output = Result<T, Error>>>(
    read: impl Fn() -> F,
) -> Result<T, Error> {
    for _ in 0..3 {
        match Box::pin(read()).await {
            Err(error @ Error::Unavailable { .. }) => tracing::debug!("a read is tried again: {error}"),
            done => return done,
        }
        tokio::time::sleep(PAUSE).await;
    }
    Box::pin(read()).await
}

/// What JetStream said, which may be an error.
pub(super) struct Answer {
    subject: String,
    body: Value,
}

impl Answer {
    /// Zero without an error.
    pub(super) fn code(&self) -> u64 {
        number(&self.body["error"]["err_code"])
    }

    pub(super) fn description(&self) -> &str {
        self.body["error"]["description"].as_str().unwrap_or_default()
    }

    pub(super) fn ok(self) -> Result<Value, Error> {
        if self.body["error"].is_null() {
            return Ok(self.body);
        }
        let said = format!("{}: {}", self.subject, self.description());
        let remedy = match self.code() {
            code::NO_PEERS if said.contains("offline") => return Err(unavailable(said)),
            code::NO_PEERS | code::NO_STORAGE if said.contains("storage") => {
                "raise `max_file_store` of the servers, or lower the size limit of the streams"
            }
            code::NO_PEERS | code::NOT_CLUSTERED | code::NO_RESOURCES => {
                "too few servers can take it: add servers, or ask for fewer replicas with --nats-replicas"
            }
            code::NOT_FOR_ACCOUNT => "enable JetStream for this account",
            code::INVALID_CONFIG | code::SUBJECTS_OVERLAP => "give the fleet a NATS account of its own",
            _ if said.contains("maximum bytes") => {
                "the stream is full: raise its size limit, or keep less history"
            }
            _ => return Err(unavailable(said)),
        };
        Err(unsuitable(format!("{said}; {remedy}")))
    }
}

/// A stream, which need not exist.
#[derive(Clone, Debug)]
pub(super) struct Stream {
    pub(super) client: Client,
    pub(super) name: String,
}

impl Stream {
    pub(super) fn replaced(&self) -> Error {
        Error::Replaced { stream: self.name.clone() }
    }

    /// The client would keep what is sent without a connection, and deliver it long after it was given up.
    pub(super) fn check_connection(&self) -> Result<(), Error> {
        match self.client.connection_state() {
            async_nats::connection::State::Connected => Ok(()),
            _ => Err(unavailable("no server is connected")),
        }
    }

    pub(super) async fn request(
        &self,
        subject: String,
        headers: HeaderMap,
        payload: Bytes,
        limit: Duration,
    ) -> Result<Answer, Error> {
        self.check_connection()?;
        let failed = |error: &dyn Display| unavailable(format!("{subject}: {error}"));
        let request = Request::new().headers(headers).payload(payload).timeout(None);
        let reply = tokio::time::timeout(limit, self.client.send_request(subject.clone(), request)).await;
        let reply = reply.map_err(|_| failed(&"no answer"))?.map_err(|error| failed(&error))?;
        let body = serde_json::from_slice(&reply.payload).map_err(|error| failed(&error))?;
        Ok(Answer { subject, body })
    }

    /// Asks `$JS.API.STREAM.<verb>`.
    pub(super) async fn call(&self, verb: &str, body: Value) -> Result<Answer, Error> {
        let subject = format!("$JS.API.STREAM.{verb}.{}", self.name);
        let payload = if body.is_null() { Bytes::new() } else { body.to_string().into() };
        self.request(subject, HeaderMap::new(), payload, TIMEOUT).await
    }

    /// Its `config` and `state`; `None` if there is no such stream.
    pub(super) async fn info(&self) -> Result<Option<Value>, Error> {
        let answer = self.call("INFO", Value::Null).await?;
        if answer.code() == code::NO_STREAM {
            return Ok(None);
        }
        let info = answer.ok()?;
        // Without a leader, a replica answers, and it may be behind.
        if number(&info["config"]["num_replicas"]) > 1 && info["cluster"]["leader"].is_null() {
            return Err(unavailable(format!("stream {} has no leader", self.name)));
        }
        Ok(Some(info))
    }

    /// Sequence and payload of the last message that a filter matches; zero and nothing if there is none.
    pub(super) async fn last(&self, filter: &str) -> Result<(u64, Vec<u8>), Error> {
        let answer = self.call("MSG.GET", json!({ "last_by_subj": filter })).await?;
        if matches!(answer.code(), code::NO_MESSAGE | code::NO_STREAM) {
            return Ok((0, Vec::new()));
        }
        let message = &answer.ok()?["message"];
        let payload =
            BASE64_STANDARD.decode(message["data"].as_str().unwrap_or_default()).map_err(unavailable)?;
        Ok((number(&message["seq"]), payload))
    }

    /// Drops the messages of a subject up to a sequence, that included, and says how many they were.
    pub(super) async fn purge(&self, subject: &str, until: u64) -> Result<usize, Error> {
        let done = self.call("PURGE", json!({ "filter": subject, "seq": until + 1 })).await?.ok()?;
        Ok(number(&done["purged"]) as usize)
    }
}
