//! A machine that outlives its own bugs.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use proto::{Change, Delta, Event, Partition, ResourceKey, Revision};
use store::EventLog;
use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::task::block_in_place;

use crate::restore::{self, Restored};
use crate::{Batch, Machine, counts};

/// Events of a batch that takes milliseconds to translate.
const LARGE: usize = 32;
const RETRY: Duration = Duration::from_secs(1);

/// What a translation needs after a panic: a log, or one cluster's share of one.
#[async_trait]
pub trait History: Send + Sync + 'static {
    /// Events that fold to the state at a revision.
    async fn state(&self, revision: Revision) -> Result<Vec<Event>, store::Error>;
    /// The retained events of an object, newest first.
    async fn versions(&self, key: &ResourceKey) -> Result<Vec<Event>, store::Error>;
}

#[async_trait]
impl History for Arc<dyn EventLog> {
    async fn state(&self, revision: Revision) -> Result<Vec<Event>, store::Error> {
        Ok(self.state_at(revision).await?.into_iter().map(|(_, event)| event).collect())
    }

    async fn versions(&self, key: &ResourceKey) -> Result<Vec<Event>, store::Error> {
        Ok(self.history(key).await?.into_iter().map(|(_, event)| event).collect())
    }
}

/// Learns of objects that the machine fails on, and why.
type Failed = dyn Fn(&[ResourceKey], &str) + Send + Sync;

/// Turns batches into deltas. An object that the machine panics on stays as it was, and all others go on.
pub struct Translation<M: Machine = translate::Engine> {
    history: Box<dyn History>,
    failed: Box<Failed>,
    env: M::Env,
    partition: Partition,
    machine: M,
    stages: counts::Stages,
    /// Newest events of objects that the machine panics on; it has these as they were before.
    left_out: Vec<Event>,
    /// The machine panicked and could not be brought back; it is tried with each batch.
    is_broken: bool,
    revision: Revision,
}

impl<M: Machine> Translation<M> {
    /// One without any objects. `failed` learns of those that the machine fails on: a bug.
    pub fn new(
        env: M::Env,
        partition: Partition,
        history: impl History,
        failed: impl Fn(&[ResourceKey], &str) + Send + Sync + 'static,
    ) -> Self {
        Translation {
            history: Box::new(history),
            failed: Box::new(failed),
            machine: M::new(&env),
            stages: counts::Stages::default(),
            env,
            partition,
            left_out: Vec::new(),
            is_broken: false,
            revision: Revision::NONE,
        }
    }

    /// Begins with the state that these events fold to. Publishes a delta on nothing, if a machine takes the state.
    pub async fn start(&mut self, revision: Revision, state: Vec<Event>, publish: impl FnOnce(Delta, &M)) {
        self.revision = revision;
        self.start_from(state, "the translator panicked on them at the start", publish).await;
    }

    /// Translates a batch and publishes its delta, unless the machine is broken.
    pub async fn take(&mut self, batch: &Batch, publish: impl FnOnce(Delta, &M)) {
        let events = &batch.events;
        let observed = events
            .iter()
            .map(|event| event.observed_unix_nanos)
            .filter(|&at| at > 0)
            .min()
            .unwrap_or_default();
        counts::hop("logged", observed);
        counts::events(events);
        self.revision = batch.revision;
        self.left_out.retain(|left_out| !events.iter().any(|event| ends(event, left_out)));
        if self.is_broken {
            return self.recover(events, publish).await;
        }
        let machine = &mut self.machine;
        let translate = || catch_unwind(AssertUnwindSafe(|| machine.apply(batch.revision, events)));
        match making_room(events.len(), translate) {
            Ok(delta) => {
                counts::hop("translated", observed);
                publish(self.counted(delta), &self.machine);
            }
            Err(_) => {
                metrics::counter!("fleetgate_translator_panics_total", "stage" => "batch").increment(1);
                self.recover(events, publish).await
            }
        }
    }

    /// After a panic the machine cannot be trusted: a new one takes the state with the batch, but for the objects
    /// that it panics on. A delta on nothing brings what differs from the one before.
    async fn recover(&mut self, events: &[Event], publish: impl FnOnce(Delta, &M)) {
        let state = loop {
            match self.history.state(self.revision).await {
                Ok(state) => break state,
                Err(error) => {
                    let keys: Vec<ResourceKey> = events.iter().map(|event| event.key.clone()).collect();
                    (self.failed)(
                        &keys,
                        &format!("the translator panicked, and the log cannot be read: {error}"),
                    );
                    tokio::time::sleep(RETRY).await;
                }
            }
        };
        self.start_from(state, "the translator panicked on them; they stay as they were", publish).await;
    }

    /// Gives the state to a new machine. If none takes it, what proxies have stays.
    async fn start_from(&mut self, state: Vec<Event>, message: &str, publish: impl FnOnce(Delta, &M)) {
        let restored = restore::machine(&self.env, self.history.as_ref(), self.revision, state).await;
        self.is_broken = restored.is_err();
        let keys = match restored {
            Ok(Restored { machine, delta, left_out }) => {
                (self.machine, self.left_out, self.stages) = (machine, left_out, counts::Stages::default());
                publish(self.counted(delta), &self.machine);
                self.left_out.iter().map(|event| event.key.clone()).collect()
            }
            Err(keys) => keys,
        };
        // After the delta: a report on an object ends its fault.
        if !keys.is_empty() {
            (self.failed)(&keys, message);
        }
    }

    fn counted(&mut self, mut delta: Delta) -> Delta {
        delta.partition = self.partition;
        self.stages.count(self.partition, self.machine.stats());
        counts::delta(&delta);
        delta
    }

    /// Events that fold to the state.
    pub fn objects(&self) -> impl Iterator<Item = &Event> {
        self.machine.objects().chain(&self.left_out)
    }

    /// The revision of the last batch.
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// The machine; of a broken translation, as its panic left it.
    pub fn machine(&self) -> &M {
        &self.machine
    }

    /// True while no machine takes the state.
    pub fn is_broken(&self) -> bool {
        self.is_broken
    }

    /// True if the machine has every object as the log has it.
    pub fn is_complete(&self) -> bool {
        !self.is_broken && self.left_out.is_empty()
    }
}

/// Works on some events. Many take long enough to let another thread run the other tasks meanwhile.
pub fn making_room<T>(events: usize, translate: impl FnOnce() -> T) -> T {
    let has_others = Handle::current().runtime_flavor() == RuntimeFlavor::MultiThread;
    if events > LARGE && has_others { block_in_place(translate) } else { translate() }
}

/// True if an event ends what another one says.
fn ends(event: &Event, earlier: &Event) -> bool {
    match event.change {
        Change::Synced { sweep_before } => {
            let is_of_kind = event.key.cluster == earlier.key.cluster && event.key.kind == earlier.key.kind;
            is_of_kind && earlier.epoch < sweep_before
        }
        _ => event.key == earlier.key,
    }
}
