//! Follows a log: batches in, deltas and blame out.

use std::sync::Arc;

use proto::{Blame, Delta, Event, Feedback, Kind, LogId, Partition, ResourceKey, Revision, XdsKey};
use store::{EventLog, SnapshotStore};
use tokio::sync::mpsc;

use crate::{Batch, Blames, Checkpoints, Machine, Translation};

/// Settings of a translator.
#[derive(Clone, Copy, Debug)]
pub struct Options {
    /// Which partition it is: in its deltas, and in metrics that have one value for each.
    pub partition: Partition,
    /// Versions of each object that the log keeps, the newest included.
    pub history: usize,
    /// Events from one snapshot and compaction to the next.
    pub snapshot_every: u64,
}

impl Default for Options {
    fn default() -> Self {
        Options { partition: Partition::default(), history: 10, snapshot_every: 50_000 }
    }
}

/// Where the results go. Called from the translator's loop: none of these may block.
pub trait Outputs: Send + Sync + 'static {
    /// A new revision: for the proxies and the statuses. With Gateways that are there and, from now on, another
    /// controller's.
    fn publish(&self, delta: &Delta, moved: &[ResourceKey]);
    /// The translator failed on these objects: a bug. They stay as they were.
    fn translator_failed(&self, keys: &[ResourceKey], message: &str);
    /// What a proxy said, with the objects to blame for a NACK.
    fn feedback(&self, feedback: &Feedback, blamed: &[Blame]);
}

/// Translates one partition, and knows whose content the proxies refuse.
pub struct Translator<M: Machine = translate::Engine> {
    log: LogId,
    outputs: Arc<dyn Outputs>,
    translation: Translation<M>,
    checkpoints: Checkpoints,
    blames: Blames,
}

impl<M: Machine> Translator<M> {
    /// Brings the state back from the snapshot and the log, and publishes it as one delta on nothing.
    ///
    /// # Errors
    /// If the log cannot be read. An unusable snapshot is no error: the log has all of it.
    pub async fn restore(
        log: Arc<dyn EventLog>,
        snapshots: Arc<dyn SnapshotStore>,
        env: M::Env,
        options: Options,
        outputs: Arc<dyn Outputs>,
    ) -> Result<Translator<M>, store::Error> {
        let (checkpoints, state) = Checkpoints::restore(Arc::clone(&log), snapshots, options).await?;
        let told = Arc::clone(&outputs);
        let failed = move |keys: &[ResourceKey], message: &str| told.translator_failed(keys, message);
        let mut translation = Translation::new(env, options.partition, Arc::clone(&log), failed);
        let log = log.identity();
        translation.start(state.revision, state.events, publish(outputs.as_ref(), log)).await;
        Ok(Translator { log, outputs, translation, checkpoints, blames: Blames::default() })
    }

    /// Events that fold to the state.
    pub fn objects(&self) -> impl Iterator<Item = &Event> {
        self.translation.objects()
    }

    /// The revision of all that is published.
    pub fn revision(&self) -> Revision {
        self.translation.revision()
    }

    /// Runs until nobody sends batches any more, then saves a snapshot.
    pub async fn run(
        mut self,
        mut batches: mpsc::Receiver<Batch>,
        mut feedback: mpsc::UnboundedReceiver<Feedback>,
    ) {
        loop {
            tokio::select! {
                biased;
                Some(feedback) = feedback.recv() => self.feedback(&feedback),
                batch = batches.recv() => {
                    let Some(batch) = batch else { break };
                    self.translation.take(&batch, publish(self.outputs.as_ref(), self.log)).await;
                    if self.checkpoints.is_due(batch.revision) {
                        self.save();
                    }
                }
            }
        }
        self.save();
        self.checkpoints.finish().await;
    }

    fn feedback(&mut self, feedback: &Feedback) {
        let machine = self.translation.machine();
        let owners = |piece: &XdsKey| machine.owners(piece);
        let blamed = self.blames.feedback(feedback, owners, |object| machine.revision_of(object));
        self.outputs.feedback(feedback, &blamed);
    }

    fn save(&mut self) {
        if !self.translation.is_broken() {
            self.checkpoints.save(self.translation.revision(), self.translation.objects().cloned());
        }
    }
}

fn publish<M: Machine>(outputs: &dyn Outputs, log: LogId) -> impl FnOnce(Delta, &M) {
    move |mut delta, machine| {
        delta.log = log;
        outputs.publish(&delta, &moved(&delta, |key| machine.has(key)));
    }
}

/// The Gateways that lose their status with a delta and still exist: they are another controller's from now on.
pub fn moved(delta: &Delta, exists: impl Fn(&ResourceKey) -> bool) -> Vec<ResourceKey> {
    let gone = delta.reports.iter().filter(|report| report.status.is_none()).map(|report| &report.key);
    gone.filter(|key| key.kind == Kind::GATEWAY && exists(key)).cloned().collect()
}
