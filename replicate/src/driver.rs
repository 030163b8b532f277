//! The thread that gives the node its clock, its disk and its network.

use std::{
    collections::BTreeMap,
    sync::{Arc, mpsc},
    time::{Duration, Instant},
};

use bytes::Bytes;
use prost::Message;
use tokio::sync::{OwnedSemaphorePermit, oneshot};

use crate::{
    Error, MemberStatus, ProposeError,
    applier::Task,
    calls,
    consensus::{Group, Job, Node, Output},
    disk::{Log, Snapshots},
    error::Fault,
    shared::{STALL, Shared, TICK},
    wire::{Base, Batch},
};

/// A round takes inputs up to these limits, so that its write leaves time for heartbeats.
const ROUND_INPUTS: usize = 1024;
const ROUND_BYTES: usize = 2 << 20;
const HANDOVER: Duration = Duration::from_secs(3);
/// How long a group may be without a leader before that is a problem.
const LEADERLESS: Duration = Duration::from_secs(10);

/// Dropping it tells the proposer that the outcome is unknown.
pub(crate) type Reply = oneshot::Sender<Result<Bytes, ProposeError>>;

/// Permits are the bytes that an input takes of its queue.
pub(crate) enum Input {
    Batch(Batch, Option<OwnedSemaphorePermit>),
    Propose(u16, Bytes, Reply, OwnedSemaphorePermit),
    Remove(String),
    Saved(u16, Option<Base>),
    Shipped { group: u16, to: u64, arrived: bool },
    Unreadable { group: u16, to: u64 },
    Fault(Fault),
}

impl Input {
    fn bytes(&self) -> usize {
        match self {
            Input::Batch(_, Some(room)) | Input::Propose(.., room) => room.num_permits(),
            _ => 0,
        }
    }
}

pub(crate) struct Driver {
    shared: Arc<Shared>,
    node: Node,
    log: Log,
    snapshots: Snapshots,
    tasks: mpsc::SyncSender<Vec<Task>>,
    inbox: mpsc::Sender<Input>,
    /// Proposers by group, index and term.
    waiting: BTreeMap<(u16, u64, u64), Reply>,
    ticked: Instant,
    /// When all groups last had a leader.
    led: Instant,
}

impl Driver {
    pub(crate) fn new(
        shared: Arc<Shared>,
        node: Node,
        log: Log,
        snapshots: Snapshots,
        tasks: mpsc::SyncSender<Vec<Task>>,
        inbox: mpsc::Sender<Input>,
    ) -> Driver {
        let now = Instant::now();
        Driver { shared, node, log, snapshots, tasks, inbox, waiting: BTreeMap::new(), ticked: now, led: now }
    }

    /// Runs until the replica has stopped, or until a fault.
    pub(crate) fn run(mut self, inputs: mpsc::Receiver<Input>) -> Result<(), Fault> {
        let mut leaving = None;
        loop {
            if leaving.is_none() && self.shared.is_stopping() {
                leaving = Some(Instant::now());
                self.node.groups.iter_mut().for_each(Group::leave);
            }
            while self.node.has_output() {
                self.carry_out()?;
            }
            self.publish();
            if leaving
                .is_some_and(|at| at.elapsed() > HANDOVER || self.node.groups.iter().all(Group::has_left))
            {
                return Ok(());
            }
            let first = inputs.recv_timeout(TICK.saturating_sub(self.ticked.elapsed()));
            let mut bytes = 0;
            for input in first.into_iter().chain(inputs.try_iter()).take(ROUND_INPUTS) {
                bytes += input.bytes();
                self.take(input)?;
                if bytes > ROUND_BYTES {
                    break;
                }
            }
            if self.ticked.elapsed() >= TICK {
                self.tick();
            }
        }
    }

    fn group(&mut self, group: u16) -> &mut Group {
        &mut self.node.groups[usize::from(group)]
    }

    fn take(&mut self, input: Input) -> Result<(), Fault> {
        match input {
            Input::Batch(batch, _) => self.node.receive(batch)?,
            Input::Propose(group, entry, reply, _) => match self.group(group).propose(entry) {
                Ok((index, term)) => _ = self.waiting.insert((group, index, term), reply),
                Err(error) => _ = reply.send(Err(error)),
            },
            Input::Remove(address) => self.node.remove(&address),
            Input::Saved(group, base) => self.group(group).compact(base),
            Input::Shipped { group, to, arrived } => self.group(group).shipped(to, arrived),
            Input::Unreadable { group, to } => {
                self.group(group).lose_snapshot();
                self.group(group).shipped(to, false);
            }
            Input::Fault(fault) => return Err(fault),
        }
        Ok(())
    }

    /// Missed ticks are not made up for: a replica that was paused is in no position to depose a leader.
    fn tick(&mut self) {
        if std::mem::replace(&mut self.ticked, Instant::now()).elapsed() >= STALL {
            self.node.groups.iter_mut().for_each(Group::doubt);
        }
        self.waiting.retain(|(group, ..), reply| {
            !reply.is_closed() && self.node.groups[usize::from(*group)].is_leader()
        });
        self.node.tick();
        if self.node.is_removed() {
            self.shared.fail(Error::Removed { dir: self.shared.config.dir.clone() });
        } else if self.node.groups.iter().all(|group| group.view().leader.is_some()) {
            if std::mem::replace(&mut self.led, self.ticked).elapsed() > LEADERLESS {
                self.shared.state().problem = None;
            }
        } else if self.led.elapsed() > LEADERLESS {
            let problem = "a group has no leader; bring back most of the replicas or, if most have lost \
                           their data, stop all and delete all data directories";
            self.shared.report(problem.into());
        }
    }

    fn carry_out(&mut self) -> Result<(), Fault> {
        let Output { batches, shipments, jobs, records } = self.node.output()?;
        for (to, batch) in batches {
            self.shared.transport.send(&to, batch.encode_to_vec().into());
        }
        for shipment in shipments {
            let (shared, snapshots, inbox) =
                (self.shared.clone(), self.snapshots.clone(), self.inbox.clone());
            self.shared.runtime.spawn(async move {
                let _ = inbox.send(calls::ship(&shared, snapshots, shipment).await);
            });
        }
        // Only Raft's own entries and snapshots change the members.
        if jobs.iter().any(|(_, job)| !matches!(job, Job::Apply { data: Some(_), .. })) {
            self.shared.state().members = self.members();
        }
        let tasks = jobs.into_iter().map(|(group, job)| self.task(group, job)).collect();
        self.queue(tasks);
        if !records.is_empty() {
            let prune = records
                .iter()
                .filter_map(|record| {
                    Some(Task::Prune { group: record.group, index: record.base.as_ref()?.index })
                })
                .collect();
            self.log.write(records)?;
            self.queue(prune);
        }
        self.node.persisted();
        Ok(())
    }

    fn task(&mut self, group: u16, job: Job) -> Task {
        let reply = match job {
            Job::Apply { index, term, .. } => self.waiting.remove(&(group, index, term)),
            _ => None,
        };
        Task::Job(group, job, reply)
    }

    fn queue(&self, tasks: Vec<Task>) {
        if !tasks.is_empty() {
            // An applier that has ended says why by itself.
            let _ = self.tasks.send(tasks);
        }
    }

    fn publish(&self) {
        let views: Vec<_> = self.node.groups.iter().map(Group::view).collect();
        let mut state = self.shared.state();
        (state.views, state.ticked) = (views, Some(self.ticked));
    }

    fn members(&self) -> Vec<MemberStatus> {
        let mut votes = BTreeMap::new();
        for member in self.node.groups.iter().flat_map(|group| &group.roster.members) {
            *votes.entry((member.address.clone(), member.id)).or_insert(0) += usize::from(member.voter);
        }
        let all = self.node.groups.len();
        votes
            .into_iter()
            .map(|((address, id), votes)| MemberStatus { address, id, voter: votes == all })
            .collect()
    }
}
