//! What a translator sends to the distributors; it is also their Raft entry.

use link::ClusterDelta;
use prost::Message;

/// The gRPC method: a [`Proposal`], answered by a [`Receipt`].
pub(crate) const PROPOSE: &str = "/fleetgate.v1.Distributor/Propose";

/// Orders the proposals of a partition.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Message)]
pub(crate) struct Position {
    /// The fencing epoch of the owner.
    #[prost(uint64, tag = "1")]
    pub(crate) epoch: u64,
    /// Counts that owner's proposals.
    #[prost(uint64, tag = "2")]
    pub(crate) sequence: u64,
}

/// Changes of some clusters of a partition; all are applied, or none.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Proposal {
    #[prost(uint32, tag = "1")]
    pub(crate) partition: u32,
    #[prost(message, required, tag = "2")]
    pub(crate) at: Position,
    /// Where the partition has to be; `None` if the owner starts anew, and sends each cluster whole.
    #[prost(message, optional, tag = "3")]
    pub(crate) after: Option<Position>,
    #[prost(message, repeated, tag = "4")]
    pub(crate) deltas: Vec<ClusterDelta>,
    /// Clusters that have left the fleet.
    #[prost(string, repeated, tag = "5")]
    pub(crate) retired: Vec<String>,
}

impl Proposal {
    /// False for one of a deposed owner, one that comes twice or late, and one after a gap.
    pub(crate) fn fits(&self, position: Position) -> bool {
        self.at > position && self.after.is_none_or(|after| after == position)
    }
}

/// What became of a proposal.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Receipt {
    /// Where the partition is now; `None` if this replica does not lead it.
    #[prost(message, optional, tag = "1")]
    pub(crate) position: Option<Position>,
    /// The address of the one that does, if it is known.
    #[prost(string, optional, tag = "2")]
    pub(crate) leader: Option<String>,
}
