//! What a replica says of itself.

use serde::{Deserialize, Serialize};

/// One replica's view.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Status {
    /// Whose view it is.
    pub address: String,
    /// The members of any group, by address; none until this replica has joined.
    pub members: Vec<MemberStatus>,
    /// The groups, by number.
    pub groups: Vec<GroupStatus>,
    /// What keeps the replica from taking part.
    pub problem: Option<String>,
}

/// A replica as a member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberStatus {
    /// Where it is reached.
    pub address: String,
    /// The Raft id of its data directory.
    pub id: u64,
    /// Whether it votes in all groups.
    pub voter: bool,
}

/// A group on one replica.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupStatus {
    /// The address of its leader.
    pub leader: Option<String>,
    /// The Raft term.
    pub term: u64,
    /// The last index known to be committed.
    pub commit: u64,
    /// The last index that the state machine has.
    pub applied: u64,
    /// See [`crate::Replica::is_current`].
    pub current: bool,
}
