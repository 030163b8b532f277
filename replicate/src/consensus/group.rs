//! One Raft group: elections, replication, compaction.

use std::{collections::BTreeMap, mem::take};

use bytes::Bytes;
use prost::Message as _;
use protobuf::Message as _;
use raft::{
    ProgressState, RawNode, SnapshotStatus, StateRole,
    eraftpb::{Entry, EntryType, Message, MessageType},
};

use super::{Job, Outbox, Output, Shipment, View, encode, log::Log, touch::Touch};
use crate::{
    ProposeError,
    error::Fault,
    wire::{Base, Batch, Body, Envelope, Roster},
};

pub(super) const HEARTBEAT_TICKS: usize = 2;
const ELECTION_TICKS: usize = 10;
/// The context that tells a proposal, which may be empty, from Raft's own entries.
const PROPOSED: &[u8] = b"p";

pub(crate) struct Group {
    pub(super) number: u16,
    pub(super) raw: RawNode<Log>,
    /// As of `applied`.
    pub roster: Roster,
    /// Ticks since the start, and the one at which each member last spoke.
    pub(super) now: u64,
    pub(super) heard: BTreeMap<u64, u64>,
    /// It is about to stop, and wants no leadership.
    pub(super) leaving: bool,
    /// A peer said that it was removed.
    pub(super) gone: bool,
    /// A [`Job::Snapshot`] is under way.
    pub(super) saving: bool,
    /// Index and term of the last entry that became a job, and the first index of that term.
    applied: (u64, u64),
    term_start: u64,
    touch: Touch,
    compact_bytes: u64,
    /// The tick at which a snapshot was last declined; the next try waits for another.
    declined: Option<u64>,
    /// The base has moved, and the disk does not know yet.
    rebased: bool,
    jobs: Vec<Job>,
    /// The number of the ready that is being written, and the messages that go out with the next output.
    writing: Option<u64>,
    held: Vec<Message>,
}

impl Group {
    pub(super) fn new(
        number: u16,
        id: u64,
        log: Log,
        compact_bytes: u64,
        nonce: u64,
    ) -> Result<Group, Fault> {
        let Base { index, term, roster, .. } = log.base.clone();
        let config = raft::Config {
            election_tick: ELECTION_TICKS,
            max_election_tick: 4 * ELECTION_TICKS,
            heartbeat_tick: HEARTBEAT_TICKS,
            applied: index,
            pre_vote: true,
            check_quorum: true,
            max_size_per_msg: 1 << 20,
            max_inflight_msgs: 64,
            max_uncommitted_size: 64 << 20,
            max_committed_size_per_ready: 16 << 20,
            ..raft::Config::new(id)
        };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        Ok(Group {
            number,
            raw: RawNode::new(&config, log, &logger).map_err(Fault::damaged)?,
            roster,
            now: 0,
            heard: BTreeMap::new(),
            leaving: false,
            gone: false,
            saving: false,
            applied: (index, term),
            term_start: index,
            touch: Touch::new(nonce),
            compact_bytes,
            declined: None,
            rebased: false,
            jobs: vec![Job::Restore { index }],
            writing: None,
            held: Vec::new(),
        })
    }

    pub(crate) fn is_leader(&self) -> bool {
        self.raw.raft.state == StateRole::Leader
    }

    /// The leader, or 0. raft-rs remembers a silent one until it campaigns, which a learner never does.
    pub(super) fn leader(&self) -> u64 {
        let raft = &self.raw.raft;
        if raft.election_elapsed < ELECTION_TICKS && !self.is_removed() { raft.leader_id } else { 0 }
    }

    pub(crate) fn view(&self) -> View {
        let raft = &self.raw.raft;
        View {
            leader: self.roster.get(self.leader()).map(|member| member.address.clone()),
            term: raft.term,
            commit: raft.raft_log.committed,
            leads_from: (self.is_leader() && self.applied.1 == raft.term).then_some(self.term_start),
            current_from: self.touch.index,
        }
    }

    /// Time has passed without ticks: it has to get in touch again.
    pub(crate) fn doubt(&mut self) {
        self.touch.doubt();
    }

    pub(super) fn tick(&mut self) {
        self.now += 1;
        let raft = &mut self.raw.raft;
        // Timeouts by rank instead of by chance: all groups elect the same replica, and share its flushes.
        let rank = self.roster.voters().position(|id| id == raft.id);
        raft.set_randomized_election_timeout(ELECTION_TICKS + 1 + 2 * rank.unwrap_or(0).min(ELECTION_TICKS));
        let unopposed = rank == Some(0) && (raft.term == 1 || self.roster.voters().count() == 1);
        if self.leaving {
            self.hand_over();
        } else if unopposed {
            // Does nothing on a leader.
            let _ = self.raw.campaign();
        }
        if self.is_leader() || !self.leaving {
            self.raw.tick();
        }
        self.keep_in_touch();
    }

    fn keep_in_touch(&mut self) {
        let leader = self.leader();
        self.touch.update(&mut self.raw, leader, self.now);
    }

    /// Appends an entry. It has succeeded if a job has the index and the term that are returned.
    pub(crate) fn propose(&mut self, data: Bytes) -> Result<(u64, u64), ProposeError> {
        if !self.is_leader() {
            return Err(ProposeError::NotLeader { leader: self.view().leader });
        }
        self.raw.propose(PROPOSED.to_vec(), data.into()).map_err(|_| ProposeError::Dropped)?;
        Ok((self.raw.raft.raft_log.last_index(), self.raw.raft.term))
    }

    pub(super) fn step(&mut self, bytes: &[u8]) -> Result<(), Fault> {
        let raft = &self.raw.raft;
        // Messages for an earlier data directory at this address arrive here, too.
        let Some(message) = Message::parse_from_bytes(bytes).ok().filter(|message| message.to == raft.id)
        else {
            return Ok(());
        };
        let log = &raft.raft_log;
        match message.msg_type {
            // A heartbeat commits only what this node has acknowledged.
            MessageType::MsgHeartbeat
                if message.commit > log.last_index()
                    || (message.commit > log.committed
                        && message.commit_term != 0
                        && !log.match_term(message.commit, message.commit_term)) =>
            {
                return Err(Fault::damaged(format!(
                    "group {} lacks entry {}, which it has acknowledged",
                    self.number, message.commit
                )));
            }
            MessageType::MsgTimeoutNow if self.leaving => return Ok(()),
            _ => {}
        }
        // It refuses only answers of strangers, and what peers have no reason to send.
        let _ = self.raw.step(message);
        self.keep_in_touch();
        Ok(())
    }

    fn threshold(&self) -> u64 {
        self.compact_bytes.max(self.raw.store().base.bytes / 2)
    }

    /// By how many bytes a snapshot is overdue.
    pub(super) fn overdue(&self) -> u64 {
        let log = self.raw.store();
        if self.declined == Some(self.now) {
            return 0;
        }
        if log.wanted.get() {
            return u64::MAX;
        }
        if log.bytes <= self.threshold() || self.applied.0 == log.base.index {
            return 0;
        }
        // A follower that gets a snapshot needs the log behind it, or it needs the next snapshot.
        let shipping = self.raw.raft.prs().iter().any(|(_, peer)| peer.state == ProgressState::Snapshot);
        log.bytes.saturating_sub(self.threshold().saturating_mul(if shipping { 4 } else { 1 }))
    }

    pub(super) fn snapshot(&mut self) {
        let (index, term) = self.applied;
        self.saving = true;
        self.jobs.push(Job::Snapshot(Base { index, term, roster: self.roster.clone(), bytes: 0 }));
    }

    /// The snapshot is durable, or with `None` was not taken.
    pub(crate) fn compact(&mut self, base: Option<Base>) {
        (self.saving, self.declined) = (false, base.is_none().then_some(self.now));
        let Some(base) = base.filter(|base| base.index >= self.raw.store().base.index) else { return };
        let live = self.raw.raft.prs().iter().filter(|(id, _)| self.is_leader() && self.is_live(**id));
        let needed = live.map(|(_, peer)| peer.matched).min().unwrap_or(base.index);
        let spare = self.threshold().saturating_mul(4);
        self.raw.mut_store().compact(base, needed, spare);
        self.rebased = true;
    }

    /// The snapshot cannot be read: another is needed.
    pub(crate) fn lose_snapshot(&mut self) {
        self.raw.store().wanted.set(true);
    }

    pub(crate) fn shipped(&mut self, to: u64, arrived: bool) {
        self.raw.report_snapshot(to, if arrived { SnapshotStatus::Finish } else { SnapshotStatus::Failure });
    }

    pub(super) fn has_output(&self) -> bool {
        self.rebased || !self.jobs.is_empty() || !self.held.is_empty() || self.raw.has_ready()
    }

    pub(super) fn output(&mut self, output: &mut Output, outbox: &mut Outbox) -> Result<(), Fault> {
        let mut messages = take(&mut self.held);
        if self.raw.has_ready() {
            messages.extend(self.ready(output)?);
        }
        if take(&mut self.rebased) {
            output.records.push(self.raw.store().whole(self.number));
        }
        for message in messages {
            self.send(message, output, outbox);
        }
        output.jobs.extend(self.jobs.drain(..).map(|job| (self.number, job)));
        Ok(())
    }

    /// Takes what raft-rs has, and returns the messages that need not wait for the disk.
    fn ready(&mut self, output: &mut Output) -> Result<Vec<Message>, Fault> {
        let mut ready = self.raw.ready();
        let mut messages = ready.take_messages();
        self.held = ready.take_persisted_messages();
        // An only voter leads before its term is durable.
        if self.raw.store().hard.term != self.raw.raft.term {
            self.held.append(&mut messages);
        }
        ready.read_states().iter().for_each(|answer| self.touch.answered(answer));
        if !ready.snapshot().is_empty() {
            let base = Base::decode(ready.snapshot().get_data()).map_err(Fault::damaged)?;
            (self.applied, self.roster, self.rebased) = ((base.index, base.term), base.roster.clone(), true);
            self.jobs.push(Job::Restore { index: base.index });
            self.touch.doubt();
            *self.raw.mut_store() = Log::new(base);
        }
        self.raw.mut_store().hard = self.raw.raft.hard_state();
        let from = ready.entries().first().map(|entry| entry.index);
        for entry in ready.take_entries() {
            self.raw.mut_store().append(entry)?;
        }
        let committed = ready.take_committed_entries();
        // A commit index is worth a flush only if a restart would bring back old voters.
        let reconfigured = committed.iter().any(|entry| entry.entry_type == EntryType::EntryConfChange);
        if (ready.must_sync() || reconfigured) && !self.rebased {
            output.records.push(self.raw.store().record(self.number, from));
        }
        self.writing = Some(ready.number());
        self.raw.advance_append_async(ready);
        committed.into_iter().try_for_each(|entry| self.apply(entry))?;
        Ok(messages)
    }

    fn apply(&mut self, entry: Entry) -> Result<(), Fault> {
        if entry.entry_type == EntryType::EntryConfChange {
            self.reconfigure(&entry.data)?;
        }
        let Entry { index, term, data, context, .. } = entry;
        if term != self.applied.1 {
            self.term_start = index;
        }
        self.applied = (index, term);
        self.jobs.push(Job::Apply { index, term, data: (context == PROPOSED).then_some(data) });
        Ok(())
    }

    fn send(&mut self, mut message: Message, output: &mut Output, outbox: &mut Outbox) {
        let (group, to) = (self.number, message.to);
        let sender = || outbox.senders.iter().find(|(_, id)| **id == to).map(|(address, _)| address);
        let Some(address) = self.roster.get(to).map(|member| &member.address).or_else(sender).cloned() else {
            return;
        };
        if message.msg_type == MessageType::MsgHeartbeat {
            message.commit_term = self.raw.raft.raft_log.term(message.commit).unwrap_or(0);
        }
        let body = Body::Raft(encode(&message));
        if message.msg_type == MessageType::MsgSnapshot {
            let envelopes = vec![Envelope { group: group.into(), body: Some(body) }];
            let batch = Batch { envelopes, ..outbox.header.clone() };
            let index = message.get_snapshot().get_metadata().index;
            output.shipments.push(Shipment { group, index, to, address, batch });
        } else {
            outbox.push(&address, group, body);
        }
    }

    pub(super) fn persisted(&mut self) {
        if let Some(number) = self.writing.take() {
            self.raw.on_persist_ready(number);
            self.raw.advance_apply();
            self.keep_in_touch();
        }
    }
}
