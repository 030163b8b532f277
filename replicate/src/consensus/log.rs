//! A group's log since its snapshot, in memory.

use std::{cell::Cell, collections::VecDeque};

use prost::Message as _;
use protobuf::Message as _;
use raft::{
    GetEntriesContext, RaftState, Storage, StorageError,
    eraftpb::{ConfState, Entry, HardState, Snapshot},
};

use super::{FOUNDED, encode};
use crate::{
    error::Fault,
    wire::{Base, Record},
};

pub(super) struct Log {
    pub base: Base,
    pub hard: HardState,
    /// The weight of what follows the base.
    pub bytes: u64,
    /// A follower needs a snapshot, and the one at the base will not do.
    pub wanted: Cell<bool>,
    /// Index and term before the first entry; at or before the base.
    before: (u64, u64),
    entries: VecDeque<Entry>,
}

fn weight(entry: &Entry) -> u64 {
    (entry.data.len() + size_of::<Entry>()) as u64
}

impl Log {
    pub(super) fn new(base: Base) -> Log {
        let hard = HardState { term: base.term, commit: base.index, ..HardState::default() };
        let before = (base.index, base.term);
        Log { base, hard, bytes: 0, wanted: Cell::new(false), before, entries: VecDeque::new() }
    }

    fn last(&self) -> u64 {
        self.before.0 + self.entries.len() as u64
    }

    fn after(&self, index: u64) -> impl Iterator<Item = &Entry> {
        self.entries.range((index - self.before.0) as usize..)
    }

    pub(super) fn replay(&mut self, record: Record) -> Result<(), Fault> {
        let Record { base, term, vote, commit, entries, .. } = record;
        if let Some(base) = base {
            *self = Log::new(base);
        }
        for entry in entries {
            self.append(Entry::parse_from_bytes(&entry).map_err(Fault::damaged)?)?;
        }
        if !(self.base.index..=self.last()).contains(&commit) {
            return Err(Fault::damaged(format!("committed entry {commit} is missing")));
        }
        self.hard = HardState { term, vote, commit, ..HardState::default() };
        Ok(())
    }

    pub(super) fn append(&mut self, entry: Entry) -> Result<(), Fault> {
        if entry.index <= self.base.index || entry.index > self.last() + 1 {
            return Err(Fault::damaged(format!("entry {} does not follow {}", entry.index, self.last())));
        }
        let replaced = self.entries.drain((entry.index - self.before.0 - 1) as usize..);
        self.bytes -= replaced.map(|entry| weight(&entry)).sum::<u64>();
        self.bytes += weight(&entry);
        self.entries.push_back(entry);
        Ok(())
    }

    /// The record of the entries from an index on.
    pub(super) fn record(&self, group: u16, from: Option<u64>) -> Record {
        let HardState { term, vote, commit, .. } = self.hard;
        let entries = from.into_iter().flat_map(|from| self.after(from - 1)).map(encode).collect();
        Record { group: group.into(), base: None, term, vote, commit, entries }
    }

    /// The record of everything.
    pub(super) fn whole(&self, group: u16) -> Record {
        Record { base: Some(self.base.clone()), ..self.record(group, Some(self.base.index + 1)) }
    }

    /// Moves the base. Entries after `needed` stay, up to `spare` bytes, for followers that lag a little.
    pub(super) fn compact(&mut self, base: Base, needed: u64, spare: u64) {
        self.bytes = self.after(base.index).map(weight).sum();
        let mut kept = self.entries.iter().map(weight).sum::<u64>() - self.bytes;
        while self.before.0 < base.index
            && (self.before.0 < needed || kept > spare)
            && let Some(entry) = self.entries.pop_front()
        {
            kept -= weight(&entry);
            self.before = (entry.index, entry.term);
        }
        self.base = base;
        self.wanted.set(false);
    }

    fn conf_state(&self) -> ConfState {
        let members = &self.base.roster.members;
        let ids = |voter| members.iter().filter(move |member| member.voter == voter).map(|member| member.id);
        ConfState::from((ids(true), ids(false)))
    }
}

impl Storage for Log {
    fn initial_state(&self) -> raft::Result<RaftState> {
        Ok(RaftState::new(self.hard.clone(), self.conf_state()))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> raft::Result<Vec<Entry>> {
        if low <= self.before.0 {
            return Err(StorageError::Compacted.into());
        }
        let (limit, mut bytes) = (max_size.into().unwrap_or(u64::MAX), 0);
        let fits = |entry: &&Entry| {
            bytes += weight(entry);
            entry.index < high && (entry.index == low || bytes <= limit)
        };
        Ok(self.after(low - 1).take_while(fits).cloned().collect())
    }

    fn term(&self, index: u64) -> raft::Result<u64> {
        match index.checked_sub(self.before.0).ok_or(StorageError::Compacted)? {
            0 => Ok(self.before.1),
            nth => Ok(self.entries.get(nth as usize - 1).ok_or(StorageError::Unavailable)?.term),
        }
    }

    fn first_index(&self) -> raft::Result<u64> {
        Ok(self.before.0 + 1)
    }

    fn last_index(&self) -> raft::Result<u64> {
        Ok(self.last())
    }

    fn snapshot(&self, _: u64, to: u64) -> raft::Result<Snapshot> {
        // A follower ignores a snapshot that does not name it.
        if self.wanted.get() || self.base.index == FOUNDED || self.base.roster.get(to).is_none() {
            self.wanted.set(true);
            return Err(StorageError::SnapshotTemporarilyUnavailable.into());
        }
        let mut snapshot = Snapshot { data: self.base.encode_to_vec().into(), ..Snapshot::default() };
        let metadata = snapshot.mut_metadata();
        (metadata.index, metadata.term) = (self.base.index, self.base.term);
        metadata.set_conf_state(self.conf_state());
        Ok(snapshot)
    }
}
