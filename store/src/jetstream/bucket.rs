//! A KV bucket as the stream that it is: leases need its order and its gaps, which `kv::Store` hides.

use async_nats::{Client, HeaderMap};

use super::api::{Stream, TIMEOUT, code, number};
use super::publish::EXPECTED_SEQUENCE;
use crate::Error;

/// Holds what compactions left behind.
pub(super) const FLOORS: &str = "fleetgate-floors";
/// Holds heartbeats and leases.
pub(super) const LEASES: &str = "fleetgate-leases";

#[derive(Clone, Debug)]
pub(super) struct Bucket {
    pub(super) stream: Stream,
    prefix: String,
}

impl Bucket {
    pub(super) fn new(client: &Client, name: &str) -> Bucket {
        Bucket {
            stream: Stream { client: client.clone(), name: format!("KV_{name}") },
            prefix: format!("$KV.{name}."),
        }
    }

    pub(super) fn subject(&self, key: &str) -> String {
        format!("{}{key}", self.prefix)
    }

    /// Revision and value; zero and nothing if there is none.
    pub(super) async fn get(&self, key: &str) -> Result<(u64, Vec<u8>), Error> {
        self.stream.last(&self.subject(key)).await
    }

    /// The new revision; `None` if the key is not at the expected one.
    pub(super) async fn put(
        &self,
        key: &str,
        value: Vec<u8>,
        expected: Option<u64>,
    ) -> Result<Option<u64>, Error> {
        let mut headers = HeaderMap::new();
        if let Some(revision) = expected {
            headers.insert(EXPECTED_SEQUENCE, revision.to_string());
        }
        let answer = self.stream.request(self.subject(key), headers, value.into(), TIMEOUT).await?;
        match answer.code() {
            code::WRONG_SEQUENCE | code::WRITE_IN_FLIGHT => Ok(None),
            _ => Ok(Some(number(&answer.ok()?["seq"]))),
        }
    }
}
