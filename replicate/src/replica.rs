//! The handle of a replica.

use std::{
    fmt,
    sync::Arc,
    time::{Duration, Instant},
};

use bytes::Bytes;
use prost::Message;
use tokio::{
    runtime::Handle,
    sync::{OwnedSemaphorePermit, Semaphore, oneshot, watch},
    time::{sleep, timeout},
};

use crate::{
    Config, Error, GroupStatus, MAX_ENTRY_BYTES, ProposeError, StateMachine, Status, Transport, calls,
    disk::Lock,
    driver::Input,
    error::Fault,
    shared::{Shared, TICK},
    supervisor,
    wire::{Batch, Identity},
};

/// The longest that a caller waits.
const LIMIT: Duration = Duration::from_secs(30);
/// What an input weighs besides its bytes.
const OVERHEAD: usize = 256;

/// A member of all groups. It stops when its last clone is dropped.
#[derive(Clone)]
pub struct Replica {
    shared: Arc<Shared>,
    /// Closed when the threads have ended.
    running: watch::Receiver<()>,
    _owner: Arc<Owner>,
}

struct Owner(Arc<Shared>);

impl Drop for Owner {
    fn drop(&mut self) {
        self.0.stop();
    }
}

impl fmt::Debug for Replica {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Replica").field(&self.shared.config.address).finish()
    }
}

fn room(queue: &Arc<Semaphore>, bytes: &Bytes) -> Option<OwnedSemaphorePermit> {
    queue.clone().try_acquire_many_owned((bytes.len() + OVERHEAD).try_into().ok()?).ok()
}

impl Replica {
    /// Starts a replica. Forming or joining goes on in the background. Needs a tokio runtime.
    ///
    /// # Errors
    /// If the directory cannot be locked, or is of another fleet, group count or format.
    pub fn start(
        mut config: Config,
        machine: Arc<dyn StateMachine>,
        transport: Arc<dyn Transport>,
    ) -> Result<Replica, Error> {
        if config.groups == 0 || config.address.is_empty() {
            return Err(Error::Start("give it an address and at least one partition".into()));
        }
        config.peers.push(config.address.clone());
        config.peers.sort();
        config.peers.dedup();
        let runtime = Handle::try_current().map_err(|error| Error::Start(error.to_string()))?;
        let lock = Lock::take(&config.dir)?;
        if let Err(Fault::Fatal(error)) = Identity::load(&config) {
            return Err(error);
        }
        let shared = Arc::new(Shared::new(config, transport, runtime));
        let running = supervisor::start(&shared, machine, lock)?;
        Ok(Replica { _owner: Arc::new(Owner(shared.clone())), shared, running })
    }

    /// Takes what a peer gave to [`Transport::send`]. It never blocks, and drops the batch if too much waits.
    pub fn receive(&self, batch: Bytes) {
        let Some(room) = room(&self.shared.batch_room, &batch) else { return };
        match Batch::decode(batch) {
            Ok(batch) => _ = self.shared.tell(Input::Batch(batch, Some(room))),
            Err(error) => tracing::warn!("a batch of a replica is skipped: {error}; check their versions"),
        }
    }

    /// Answers what a peer gave to [`Transport::call`].
    pub async fn answer(&self, request: Bytes) -> Result<Bytes, String> {
        calls::answer(&self.shared, request).await
    }

    /// Replicates an entry, and returns what [`StateMachine::apply`] answered here. It takes 30 s at most.
    /// Entries enter the log in the order in which their futures are first polled.
    pub async fn propose(&self, group: u16, entry: Bytes) -> Result<Bytes, ProposeError> {
        if group >= self.shared.config.groups {
            return Err(ProposeError::NoSuchGroup { group });
        }
        if entry.len() > MAX_ENTRY_BYTES {
            return Err(ProposeError::TooLarge { bytes: entry.len() });
        }
        let room = room(&self.shared.proposal_room, &entry).ok_or(ProposeError::Dropped)?;
        let (reply, answer) = oneshot::channel();
        if !self.shared.tell(Input::Propose(group, entry, reply, room)) {
            return Err(ProposeError::NotLeader { leader: None });
        }
        timeout(LIMIT, answer).await.ok().and_then(Result::ok).unwrap_or(Err(ProposeError::Unknown))
    }

    /// The address of a group's leader, as far as this replica knows.
    pub fn leader(&self, group: u16) -> Option<String> {
        self.shared.state().views.get(usize::from(group))?.leader.clone()
    }

    /// Whether this replica leads a group and has applied an entry of its own term.
    pub fn leads(&self, group: u16) -> bool {
        self.shared.has_applied(group, |view| view.leads_from)
    }

    /// Whether this replica is in touch with a leader that has a quorum, and has applied what was committed
    /// when it got in touch. It is false for a moment at each change of leader, and 1 to 3 s after a cut.
    pub fn is_current(&self, group: u16) -> bool {
        self.shared.has_applied(group, |view| view.current_from)
    }

    /// The members and the groups, as this replica sees them.
    pub fn status(&self) -> Status {
        let group = |group| {
            let view = self.shared.state().views.get(usize::from(group)).cloned().unwrap_or_default();
            let (applied, current) = (self.shared.applied(group), self.is_current(group));
            GroupStatus { leader: view.leader, term: view.term, commit: view.commit, applied, current }
        };
        let groups = (0..self.shared.config.groups).map(group).collect();
        let (address, state) = (self.shared.config.address.clone(), self.shared.state());
        Status { address, members: state.members.clone(), groups, problem: state.problem.clone() }
    }

    /// Removes the member at an address from all groups, if there is one. That replica fails with
    /// [`Error::Removed`].
    ///
    /// # Errors
    /// If it is the last, or after 30 s, as when those that remain would have no quorum.
    pub async fn remove(&self, address: &str) -> Result<(), Error> {
        let refused = |reason| Err(Error::NotRemoved { address: address.to_owned(), reason });
        let start = Instant::now();
        while start.elapsed() < LIMIT {
            let Status { members, groups, address: own, .. } = self.status();
            let listed = members.iter().any(|member| member.address == address);
            let removed = matches!(*self.shared.failure.borrow(), Some(Error::Removed { .. }));
            let current = groups.iter().all(|group| group.current);
            if (removed && own == address) || (current && !listed) {
                return Ok(());
            }
            if current && members.len() == 1 {
                return refused("it is the last one; add another first");
            }
            self.shared.tell(Input::Remove(address.to_owned()));
            sleep(TICK).await;
        }
        refused("too few of the others answer; bring them back, and remove it again")
    }

    /// Hands its leaderships over, for 3 s at most, and lets go of the directory. The transport must work
    /// both ways until then.
    pub async fn stop(&self) {
        self.shared.stop();
        if timeout(LIMIT, self.running.clone().changed()).await.is_err() {
            self.shared.report("it does not stop; check its disk".into());
        }
    }

    /// Resolves when the replica cannot go on. It waits out a failing disk: see [`Status::problem`].
    pub async fn failed(&self) -> Error {
        let mut failure = self.shared.failure.subscribe();
        let error = failure.wait_for(Option::is_some).await.ok().and_then(|error| error.clone());
        error.expect("invariant: the sender lives as long as the handle")
    }
}
