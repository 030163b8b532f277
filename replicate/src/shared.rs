//! What the handle and the threads of a replica share.

use std::{
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, AtomicU64, Ordering},
        mpsc,
    },
    time::{Duration, Instant},
};

use tokio::{
    runtime::Handle,
    sync::{Semaphore, watch},
};

use crate::{Config, Error, MemberStatus, Transport, consensus::View, driver::Input, wire::Identity};

pub(crate) const TICK: Duration = Duration::from_millis(100);
/// After a pause this long another may lead, and what the driver last said no longer counts.
pub(crate) const STALL: Duration = Duration::from_secs(1);
/// Bytes of batches, and of proposals, that may wait for the driver.
const QUEUE_BYTES: usize = 128 << 20;

pub(crate) struct Shared {
    pub config: Config,
    pub transport: Arc<dyn Transport>,
    pub runtime: Handle,
    /// By group, the last index that the state machine has.
    pub applied: Vec<AtomicU64>,
    pub batch_room: Arc<Semaphore>,
    pub proposal_room: Arc<Semaphore>,
    /// Snapshots that may be on their way out, and so in memory.
    pub shipping: Semaphore,
    /// One chunk at a time: a deposed leader may still be sending.
    pub receiving: Mutex<()>,
    pub failure: watch::Sender<Option<Error>>,
    stopping: AtomicBool,
    state: Mutex<State>,
}

#[derive(Default)]
pub(crate) struct State {
    pub identity: Option<Identity>,
    /// The way to the driver, while one runs.
    pub inbox: Option<mpsc::Sender<Input>>,
    pub views: Vec<View>,
    pub ticked: Option<Instant>,
    pub members: Vec<MemberStatus>,
    pub problem: Option<String>,
}

impl Shared {
    pub(crate) fn new(config: Config, transport: Arc<dyn Transport>, runtime: Handle) -> Shared {
        Shared {
            applied: (0..config.groups).map(|_| AtomicU64::new(0)).collect(),
            config,
            transport,
            runtime,
            batch_room: Arc::new(Semaphore::new(QUEUE_BYTES)),
            proposal_room: Arc::new(Semaphore::new(QUEUE_BYTES)),
            shipping: Semaphore::new(2),
            receiving: Mutex::default(),
            failure: watch::Sender::new(None),
            stopping: AtomicBool::new(false),
            state: Mutex::default(),
        }
    }

    pub(crate) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Gives the driver an input; false if none runs.
    pub(crate) fn tell(&self, input: Input) -> bool {
        let inbox = self.state().inbox.clone();
        inbox.is_some_and(|inbox| inbox.send(input).is_ok())
    }

    pub(crate) fn applied(&self, group: u16) -> u64 {
        self.applied[usize::from(group)].load(Ordering::Acquire)
    }

    /// Whether the state machine has an index that a fresh view names.
    pub(crate) fn has_applied(&self, group: u16, index: fn(&View) -> Option<u64>) -> bool {
        let state = self.state();
        state.ticked.is_some_and(|at| at.elapsed() < STALL)
            && state.views.get(usize::from(group)).and_then(index).is_some_and(|at| self.applied(group) >= at)
    }

    /// Shows a problem in the status, and logs it if it is new.
    pub(crate) fn report(&self, problem: String) {
        if self.state().problem.replace(problem.clone()).as_ref() != Some(&problem) {
            tracing::warn!("replica {}: {problem}", self.config.address);
        }
    }

    pub(crate) fn fail(&self, error: Error) {
        if self.failure.borrow().is_none() {
            self.report(error.to_string());
            self.failure.send_replace(Some(error));
        }
    }

    pub(crate) fn stop(&self) {
        self.stopping.store(true, Ordering::Release);
    }

    pub(crate) fn is_stopping(&self) -> bool {
        self.stopping.load(Ordering::Acquire)
    }
}
