//! The thread of the state machine. A slow entry or snapshot delays no heartbeat.

use std::sync::{Arc, atomic::Ordering, mpsc};

use bytes::Bytes;

use crate::{
    Error, StateMachine,
    consensus::{FOUNDED, Job},
    disk::Snapshots,
    driver::{Input, Reply},
    error::Fault,
    shared::Shared,
    wire::Base,
};

pub(crate) enum Task {
    Job(u16, Job, Option<Reply>),
    /// The log on disk begins at this index. It queues behind the jobs that read older snapshots.
    Prune {
        group: u32,
        index: u64,
    },
}

/// It outlives a driver: what the next one replays is skipped, so the state never goes back.
pub(crate) struct Applier {
    shared: Arc<Shared>,
    machine: Arc<dyn StateMachine>,
    lineage: u64,
    /// By group, the empty state, for groups that form anew; and whether it has been left.
    empty: Vec<Bytes>,
    used: Vec<bool>,
}

impl Applier {
    pub(crate) fn new(shared: Arc<Shared>, machine: Arc<dyn StateMachine>) -> Applier {
        let empty: Vec<_> = (0..shared.config.groups).map(|group| machine.snapshot(group)).collect();
        Applier { shared, machine, lineage: 0, used: vec![false; empty.len()], empty }
    }

    /// Indexes of another lineage mean nothing in this one.
    pub(crate) fn follow(&mut self, lineage: u64) {
        if std::mem::replace(&mut self.lineage, lineage) != lineage {
            self.shared.applied.iter().for_each(|applied| applied.store(0, Ordering::Release));
        }
    }

    /// Works until the driver ends, or a task fails.
    pub(crate) fn run(
        &mut self,
        tasks: mpsc::Receiver<Vec<Task>>,
        snapshots: &Snapshots,
        inbox: &mpsc::Sender<Input>,
    ) {
        let ended = tasks.into_iter().flatten().try_for_each(|task| {
            match task {
                Task::Job(group, Job::Apply { index, data, .. }, reply) => {
                    self.apply(group, index, data, reply)
                }
                Task::Job(group, Job::Restore { index }, _) => self.restore(group, index, snapshots)?,
                Task::Job(group, Job::Snapshot(base), _) => {
                    self.save(group, base, snapshots.clone(), inbox.clone())
                }
                Task::Prune { group, index } => snapshots.prune(group, index)?,
            }
            Ok(())
        });
        if let Err(fault) = ended {
            let _ = inbox.send(Input::Fault(fault));
        }
    }

    fn advance(&mut self, group: u16, index: u64) {
        self.used[usize::from(group)] = index > FOUNDED;
        self.shared.applied[usize::from(group)].store(index, Ordering::Release);
    }

    fn apply(&mut self, group: u16, index: u64, data: Option<Bytes>, reply: Option<Reply>) {
        if index > self.shared.applied(group) {
            let answer = data.map(|data| self.machine.apply(group, data));
            self.advance(group, index);
            if let Some((reply, answer)) = reply.zip(answer) {
                let _ = reply.send(Ok(answer));
            }
        }
    }

    fn restore(&mut self, group: u16, index: u64, snapshots: &Snapshots) -> Result<(), Fault> {
        if index <= self.shared.applied(group) {
            return Ok(());
        }
        let state = match index {
            FOUNDED => self.used[usize::from(group)].then(|| self.empty[usize::from(group)].clone()),
            _ => Some(snapshots.load(group, index)?),
        };
        if let Some(state) = state {
            self.machine.restore(group, state).map_err(|reason| Error::Restore { group, reason })?;
        }
        self.advance(group, index);
        Ok(())
    }

    fn save(&self, group: u16, base: Base, snapshots: Snapshots, inbox: mpsc::Sender<Input>) {
        if base.index != self.shared.applied(group) {
            let _ = inbox.send(Input::Saved(group, None));
            return;
        }
        let state = self.machine.snapshot(group);
        self.shared.runtime.spawn_blocking(move || {
            let _ = inbox.send(match snapshots.save(group, base.index, &state) {
                Ok(()) => Input::Saved(group, Some(Base { bytes: state.len() as u64, ..base })),
                Err(error) => Input::Fault(Fault::Disk(error.to_string())),
            });
        });
    }
}
