//! What goes wrong.

use std::{io, path::PathBuf};

/// Why a replica does not start, cannot go on, or refuses.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[allow(missing_docs)] // the messages say it
pub enum Error {
    #[error("data directory {} cannot be used: {reason}; give each replica a writable one of its own", dir.display())]
    Directory { dir: PathBuf, reason: String },
    #[error(
        "{what} belongs to fleet {found:?}, not to {expected:?}; name one of this fleet, or delete its data"
    )]
    OtherFleet { what: String, found: String, expected: String },
    #[error(
        "{what} has {found} partitions, not {expected}; set the count to {found} again, or delete the data \
         directories of all replicas"
    )]
    OtherGroups { what: String, found: u32, expected: u16 },
    #[error("data directory {} has format {found}, which this build cannot read; upgrade, or delete it", dir.display())]
    OtherFormat { dir: PathBuf, found: u32 },
    #[error("this replica was removed; shut it down, or delete {} to let it join anew", dir.display())]
    Removed { dir: PathBuf },
    #[error("replica {address} was not removed: {reason}")]
    NotRemoved { address: String, reason: &'static str },
    #[error("the snapshot of group {group} cannot be restored: {reason}; run the version that wrote it")]
    Restore { group: u16, reason: String },
    #[error("the replica cannot start: {0}")]
    Start(String),
    #[error("the replica's thread {0} panicked; restart it, and report this with its log")]
    Panicked(&'static str),
}

/// Why a proposal has no answer. Only after [`ProposeError::Unknown`] can it take effect.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[allow(missing_docs)] // the messages say it
pub enum ProposeError {
    #[error("this replica does not lead the group; ask {}", leader.as_deref().unwrap_or("again when one does"))]
    NotLeader { leader: Option<String> },
    #[error("the proposal was dropped: too many wait, or the leader changes; propose it again")]
    Dropped,
    #[error("the proposal was not confirmed and may still take effect; ask the leader")]
    Unknown,
    #[error("the entry has {bytes} bytes, the limit is {}; split it", crate::MAX_ENTRY_BYTES)]
    TooLarge { bytes: usize },
    #[error("there is no group {group}; use the same partition count everywhere")]
    NoSuchGroup { group: u16 },
}

/// What interrupts a replica, by its remedy.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Fault {
    #[error("the disk fails: {0}; the replica takes part again once it works")]
    Disk(String),
    #[error("the data directory is unusable: {0}; the replica discards it and joins anew")]
    Damaged(String),
    #[error(transparent)]
    Fatal(#[from] Error),
}

impl Fault {
    pub(crate) fn damaged(reason: impl ToString) -> Fault {
        Fault::Damaged(reason.to_string())
    }
}

impl From<io::Error> for Fault {
    fn from(error: io::Error) -> Fault {
        use io::ErrorKind::{InvalidData, NotFound, UnexpectedEof};
        match error.kind() {
            InvalidData | NotFound | UnexpectedEof => Fault::damaged(error),
            _ => Fault::Disk(error.to_string()),
        }
    }
}

impl From<sled::Error> for Fault {
    fn from(error: sled::Error) -> Fault {
        match error {
            sled::Error::Io(error) => error.into(),
            error => Fault::damaged(error),
        }
    }
}
