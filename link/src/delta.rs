//! The delta of one cluster as it travels. Distributors keep and pass on its parts without decoding them.

use std::collections::BTreeMap;
use std::ops::Range;

use bytes::Bytes;
use prost::Message;
use proto::{ClusterId, ContentHash, Delta, DeltaError};

/// The gRPC method by which an agent follows its cluster: one [`WatchRequest`], then a stream of [`ClusterDelta`].
pub const WATCH: &str = "/fleetgate.v1.Distributor/Watch";

/// Opens a watch.
#[derive(Clone, PartialEq, Message)]
pub struct WatchRequest {
    /// The cluster.
    #[prost(string, tag = "1")]
    pub cluster: String,
    /// [`crate::Configuration::checksum`] of what the caller has: that is not sent again.
    #[prost(bytes = "bytes", tag = "2")]
    pub checksum: Bytes,
}

/// A delta of one cluster. Its keys are as the cluster itself has them, `local`. On nothing, it is all of the cluster.
#[derive(Clone, PartialEq, Message)]
pub struct ClusterDelta {
    /// The cluster.
    #[prost(string, tag = "1")]
    pub cluster: String,
    /// See [`ClusterDelta::digest`].
    #[prost(bytes = "vec", tag = "2")]
    digest: Vec<u8>,
    /// What changes.
    #[prost(message, required, tag = "3")]
    pub delta: EncodedDelta,
    /// It is a part of a larger one: nothing of it is served before the last part.
    #[prost(bool, tag = "4")]
    pub partial: bool,
}

/// `Delta` of `proto/proto/delta.proto`, with its pieces and reports left encoded.
#[derive(Clone, PartialEq, Message)]
#[expect(missing_docs, reason = "the fields are those of `proto::Delta`")]
pub struct EncodedDelta {
    #[prost(uint32, tag = "1")]
    pub schema: u32,
    #[prost(uint32, tag = "2")]
    pub partition: u32,
    #[prost(uint64, tag = "3")]
    pub epoch: u64,
    #[prost(bytes = "vec", tag = "4")]
    pub log: Vec<u8>,
    #[prost(uint64, tag = "5")]
    pub revision: u64,
    #[prost(uint64, optional, tag = "6")]
    pub base: Option<u64>,
    #[prost(int64, tag = "7")]
    pub observed_unix_nanos: i64,
    #[prost(bytes = "bytes", repeated, tag = "8")]
    pub puts: Vec<Bytes>,
    #[prost(bytes = "bytes", repeated, tag = "9")]
    pub removes: Vec<Bytes>,
    #[prost(bytes = "bytes", repeated, tag = "10")]
    pub reports: Vec<Bytes>,
}

/// Where the key of an encoded put or report is: it is the first field of both. A report that ends with its key says
/// that the status is gone.
pub(crate) fn key_range(part: &[u8]) -> Range<usize> {
    let mut rest = part.get(1..).unwrap_or_default();
    let length = prost::decode_length_delimiter(&mut rest).unwrap_or_default();
    let start = part.len() - rest.len();
    start..start + length.min(rest.len())
}

impl ClusterDelta {
    /// Encodes a delta that was made of the objects with this digest.
    pub fn new(cluster: &ClusterId, digest: Option<ContentHash>, delta: &Delta) -> ClusterDelta {
        ClusterDelta {
            cluster: cluster.to_string(),
            digest: digest.map(|digest| digest.0.to_be_bytes().into()).unwrap_or_default(),
            delta: EncodedDelta::decode(Bytes::from(delta.encode()))
                .expect("invariant: it is the same message"),
            partial: false,
        }
    }

    /// The delta, in key order.
    ///
    /// # Errors
    /// If it is none, or one of a newer version.
    pub fn decoded(&self) -> Result<Delta, DeltaError> {
        let mut delta = Delta::decode(self.delta.encode_to_vec().into())?;
        delta.puts.sort_unstable_by(|a, b| a.key.cmp(&b.key));
        delta.removes.sort_unstable();
        delta.reports.sort_unstable_by(|a, b| a.key.cmp(&b.key));
        Ok(delta)
    }

    /// [`crate::Ledger::digest`] of the objects whose translation it completes; `None` if it completes none.
    pub fn digest(&self) -> Option<ContentHash> {
        let bytes = self.digest[..].try_into().ok().filter(|_| !self.partial)?;
        Some(ContentHash(u128::from_be_bytes(bytes)))
    }

    /// True if it is put on nothing.
    pub fn replaces_all(&self) -> bool {
        self.delta.base.is_none()
    }

    /// An increment that changes nothing, and says all else that this one says.
    pub fn head(&self) -> ClusterDelta {
        let delta = EncodedDelta {
            log: self.delta.log.clone(),
            base: Some(self.delta.revision),
            puts: Vec::new(),
            removes: Vec::new(),
            reports: Vec::new(),
            ..self.delta
        };
        ClusterDelta { cluster: self.cluster.clone(), digest: self.digest.clone(), delta, ..*self }
    }

    /// Parts of about `bytes` each, which do one after another what this one does.
    pub fn split(mut self, bytes: usize) -> Vec<ClusterDelta> {
        type List = fn(&mut EncodedDelta) -> &mut Vec<Bytes>;
        if self.encoded_len() <= bytes {
            return vec![self];
        }
        let (mut parts, mut part, mut size) = (Vec::new(), self.head(), 0);
        part.delta.base = self.delta.base;
        let lists: [List; 3] = [|of| &mut of.puts, |of| &mut of.removes, |of| &mut of.reports];
        for list in lists {
            for item in std::mem::take(list(&mut self.delta)) {
                if size >= bytes {
                    parts.push(ClusterDelta { partial: true, ..std::mem::replace(&mut part, self.head()) });
                    size = 0;
                }
                size += item.len();
                list(&mut part.delta).push(item);
            }
        }
        parts.push(part);
        parts
    }

    /// One increment that does what these do one after another; `None` of none.
    pub fn merge(mut increments: Vec<ClusterDelta>) -> Option<ClusterDelta> {
        let [first, .., last] = &increments[..] else { return increments.pop() };
        let mut merged = last.head();
        merged.delta.base = first.delta.base;
        merged.delta.observed_unix_nanos = first.delta.observed_unix_nanos;
        let (mut pieces, mut reports) = (BTreeMap::new(), BTreeMap::new());
        for ClusterDelta { delta, .. } in increments {
            pieces.extend(delta.puts.into_iter().map(|put| (put.slice(key_range(&put)), Some(put))));
            pieces.extend(delta.removes.into_iter().map(|key| (key, None)));
            reports
                .extend(delta.reports.into_iter().map(|report| (report.slice(key_range(&report)), report)));
        }
        for (key, put) in pieces {
            match put {
                Some(put) => merged.delta.puts.push(put),
                None => merged.delta.removes.push(key),
            }
        }
        merged.delta.reports = reports.into_values().collect();
        Some(merged)
    }

    /// Each piece and report that changes: a key that no other has, and its encoding unless it is gone.
    pub fn changes(&self) -> impl Iterator<Item = (Part, &[u8], Option<&[u8]>)> {
        let puts = self.delta.puts.iter().map(|put| (Part::Put, &put[key_range(put)], Some(&put[..])));
        let removes = self.delta.removes.iter().map(|key| (Part::Put, &key[..], None));
        let reports = self.delta.reports.iter().map(|report| {
            let key = key_range(report);
            (Part::Report, &report[key.clone()], (key.end < report.len()).then_some(&report[..]))
        });
        puts.chain(removes).chain(reports)
    }
}

/// What deltas are made of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// An xDS piece.
    Put,
    /// The status of an object.
    Report,
}
