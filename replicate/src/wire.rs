//! What replicas send and store, as protobuf.

use bytes::Bytes;
use prost::{Message, Oneof};

/// A data directory at an address.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Member {
    #[prost(uint64, tag = "1")]
    pub id: u64,
    #[prost(string, tag = "2")]
    pub address: String,
    #[prost(bool, tag = "3")]
    pub voter: bool,
}

/// Who belongs to a group.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Roster {
    /// Sorted by address.
    #[prost(message, repeated, tag = "1")]
    pub members: Vec<Member>,
    /// The ids that were removed last. They never come back.
    #[prost(uint64, repeated, tag = "2")]
    pub former: Vec<u64>,
}

/// Where a log begins: what is known of a snapshot, without its content.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Base {
    #[prost(uint64, tag = "1")]
    pub index: u64,
    #[prost(uint64, tag = "2")]
    pub term: u64,
    #[prost(message, required, tag = "3")]
    pub roster: Roster,
    #[prost(uint64, tag = "4")]
    pub bytes: u64,
}

/// Whose a data directory is.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Identity {
    #[prost(uint32, tag = "1")]
    pub format: u32,
    #[prost(string, tag = "2")]
    pub fleet: String,
    #[prost(uint32, tag = "3")]
    pub groups: u32,
    #[prost(uint64, tag = "4")]
    pub id: u64,
    /// Tells the groups from those of another forming; 0 until they are formed or found.
    #[prost(uint64, tag = "5")]
    pub lineage: u64,
    #[prost(message, repeated, tag = "6")]
    pub founders: Vec<Member>,
    /// Who belonged to the groups when they were found: the leader may be none of the configured peers.
    #[prost(string, repeated, tag = "7")]
    pub members: Vec<String>,
}

/// A change of a group's durable state.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Record {
    #[prost(uint32, tag = "1")]
    pub group: u32,
    /// With a base, the record replaces all earlier ones of its group.
    #[prost(message, optional, tag = "2")]
    pub base: Option<Base>,
    #[prost(uint64, tag = "3")]
    pub term: u64,
    #[prost(uint64, tag = "4")]
    pub vote: u64,
    #[prost(uint64, tag = "5")]
    pub commit: u64,
    /// They replace what the log has from their first index on.
    #[prost(bytes = "bytes", repeated, tag = "6")]
    pub entries: Vec<Bytes>,
}

/// Records that are written together.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Records {
    #[prost(message, repeated, tag = "1")]
    pub records: Vec<Record>,
}

/// What one replica has for another.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Batch {
    #[prost(uint64, tag = "1")]
    pub lineage: u64,
    #[prost(uint64, tag = "2")]
    pub from: u64,
    #[prost(string, tag = "3")]
    pub address: String,
    #[prost(message, repeated, tag = "4")]
    pub envelopes: Vec<Envelope>,
}

/// A message for a group.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Envelope {
    #[prost(uint32, tag = "1")]
    pub group: u32,
    #[prost(oneof = "Body", tags = "2, 3, 4, 5")]
    pub body: Option<Body>,
}

/// The kinds of messages.
#[derive(Clone, PartialEq, Oneof)]
pub(crate) enum Body {
    #[prost(bytes = "bytes", tag = "2")]
    Raft(Bytes),
    /// The sender wants to become a voter.
    #[prost(message, tag = "3")]
    Join(()),
    /// The member at this address is to be removed.
    #[prost(string, tag = "4")]
    Remove(String),
    #[prost(message, tag = "5")]
    Gone(Gone),
}

/// The answer to a former member.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Gone {
    #[prost(uint64, tag = "1")]
    pub id: u64,
    /// Another member has its address.
    #[prost(bool, tag = "2")]
    pub replaced: bool,
}

/// A call. Without a chunk it asks for a [`Greeting`].
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Request {
    #[prost(message, optional, tag = "1")]
    pub chunk: Option<Chunk>,
}

/// What discovery learns of a peer.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Greeting {
    #[prost(message, required, tag = "1")]
    pub identity: Identity,
    /// As configured.
    #[prost(string, repeated, tag = "2")]
    pub peers: Vec<String>,
    #[prost(string, repeated, tag = "3")]
    pub members: Vec<String>,
}

/// A part of a snapshot's file.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Chunk {
    #[prost(uint64, tag = "1")]
    pub lineage: u64,
    #[prost(uint32, tag = "2")]
    pub group: u32,
    #[prost(uint64, tag = "3")]
    pub index: u64,
    #[prost(uint64, tag = "4")]
    pub offset: u64,
    #[prost(bytes = "bytes", tag = "5")]
    pub data: Bytes,
    /// With the last part: the message that announces the snapshot.
    #[prost(message, optional, tag = "6")]
    pub batch: Option<Batch>,
}
