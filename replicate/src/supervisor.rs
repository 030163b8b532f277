//! The life of a replica: open the directory, find the groups, drive them, and after a fault begin again.

use std::{
    panic::{AssertUnwindSafe, catch_unwind},
    sync::{Arc, mpsc},
    thread,
};

use tokio::sync::watch;

use crate::{
    Error, StateMachine,
    applier::Applier,
    consensus::Node,
    discovery,
    disk::{Lock, Log, Snapshots, random},
    driver::Driver,
    error::Fault,
    shared::{Shared, TICK},
    wire::Identity,
};

/// Rounds by which the state machine may lag before the driver waits for it.
const BACKLOG: usize = 4096;
/// The longest pause after faults in a row.
const MAX_PAUSE_TICKS: u32 = 50;

/// Starts the threads. The channel is closed when they have ended.
pub(crate) fn start(
    shared: &Arc<Shared>,
    machine: Arc<dyn StateMachine>,
    lock: Lock,
) -> Result<watch::Receiver<()>, Error> {
    let (shared, (alive, running)) = (shared.clone(), watch::channel(()));
    let work = move || {
        guarded(&shared, "raft", || supervise(&shared, Applier::new(shared.clone(), machine)));
        withdraw(&shared);
        drop((lock, alive));
    };
    thread::Builder::new()
        .name("raft".into())
        .spawn(work)
        .map_err(|error| Error::Start(error.to_string()))?;
    Ok(running)
}

fn guarded(shared: &Shared, name: &'static str, work: impl FnOnce()) {
    let _context = shared.runtime.enter();
    if catch_unwind(AssertUnwindSafe(work)).is_err() {
        shared.fail(Error::Panicked(name));
        shared.stop();
    }
}

fn withdraw(shared: &Shared) {
    let mut state = shared.state();
    (state.inbox, state.views) = (None, Vec::new());
}

fn supervise(shared: &Arc<Shared>, mut applier: Applier) {
    let (mut discard, mut pause) = (false, 1);
    while !shared.is_stopping() {
        let began = std::time::Instant::now();
        match run(shared, &mut applier, &mut discard) {
            Ok(()) => return,
            Err(Fault::Fatal(error)) => return shared.fail(error),
            Err(fault) => {
                discard |= matches!(fault, Fault::Damaged(_));
                shared.report(fault.to_string());
            }
        }
        pause = if began.elapsed() > TICK * MAX_PAUSE_TICKS { 1 } else { MAX_PAUSE_TICKS.min(2 * pause) };
        (0..pause).take_while(|_| !shared.is_stopping()).for_each(|_| thread::sleep(TICK));
    }
}

fn run(shared: &Arc<Shared>, applier: &mut Applier, discard: &mut bool) -> Result<(), Fault> {
    let mut config = shared.config.clone();
    let found = if *discard { None } else { Identity::load(&config)? };
    let mut identity = found.map_or_else(|| Identity::create(&config), Ok)?;
    *discard = false;
    let snapshots = Snapshots(identity.home(&config));
    snapshots.tidy()?;
    let (log, records) = Log::open(&identity.home(&config), config.groups)?;
    if identity.lineage == 0 {
        shared.state().identity = Some(identity.clone());
        let Some(found) = discovery::discover(shared, &identity)? else { return Ok(()) };
        (identity.lineage, identity.founders) = (found.identity.lineage, found.identity.founders);
        identity.members = found.members;
        identity.save(&config)?;
    }
    config.peers.extend(identity.members.iter().cloned());
    config.peers.sort();
    config.peers.dedup();
    let node = Node::new(&config, &identity, records, random()?)?;
    applier.follow(identity.lineage);
    let ((inbox, inputs), (tasks, backlog)) = (mpsc::channel(), mpsc::sync_channel(BACKLOG));
    {
        let mut state = shared.state();
        (state.identity, state.inbox, state.problem) = (Some(identity), Some(inbox.clone()), None);
    }
    thread::scope(|scope| {
        let apply = || guarded(shared, "apply", || applier.run(backlog, &snapshots, &inbox));
        thread::Builder::new().name("apply".into()).spawn_scoped(scope, apply)?;
        let ended =
            Driver::new(shared.clone(), node, log, snapshots.clone(), tasks, inbox.clone()).run(inputs);
        withdraw(shared);
        ended
    })
}
