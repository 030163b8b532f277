//! Snapshots of a reader's state, and the compaction of its log.

use std::sync::Arc;

use proto::{Change, Event, Revision};
use store::{EventLog, Snapshot, SnapshotStore};
use tokio::task::JoinHandle;

use crate::{Batch, Options, restore};

/// Keeps a log short, and a restart quick.
pub struct Checkpoints {
    log: Arc<dyn EventLog>,
    snapshots: Arc<dyn SnapshotStore>,
    options: Options,
    saved: Revision,
    saving: Option<JoinHandle<()>>,
}

impl Checkpoints {
    /// Reads the last snapshot and what came after it: events that fold to the state at the head of the log.
    ///
    /// # Errors
    /// If the log cannot be read. An unusable snapshot is no error: the log has all of it.
    pub async fn restore(
        log: Arc<dyn EventLog>,
        snapshots: Arc<dyn SnapshotStore>,
        options: Options,
    ) -> Result<(Checkpoints, Batch), store::Error> {
        let state = restore::state(log.as_ref(), snapshots.as_ref()).await?;
        let checkpoints = Checkpoints { log, snapshots, options, saved: state.snapshot, saving: None };
        Ok((checkpoints, Batch { revision: state.revision, events: state.events }))
    }

    /// True if enough events have come since the last one.
    pub fn is_due(&self, revision: Revision) -> bool {
        revision.0.saturating_sub(self.saved.0) >= self.options.snapshot_every
    }

    /// Saves a snapshot and compacts, in the background; does nothing while the last one is being saved.
    pub fn save(&mut self, revision: Revision, state: impl Iterator<Item = Event>) {
        if revision <= self.saved || self.saving.as_ref().is_some_and(|saving| !saving.is_finished()) {
            return;
        }
        let snapshot = Snapshot { log: self.log.identity(), revision, events: state.collect() };
        self.saved = revision;
        // The last version that can be read may be an old one.
        let unread = snapshot.events.iter().find(|event| matches!(event.change, Change::Unknown(_)));
        let unread = unread.map(|event| event.key.to_string());
        let (log, snapshots, history) =
            (Arc::clone(&self.log), Arc::clone(&self.snapshots), self.options.history);
        self.saving = Some(tokio::spawn(async move {
            if let Err(error) = snapshots.save(&snapshot).await {
                tracing::warn!("cannot save a snapshot (the log still has everything): {error}");
                return;
            }
            drop(snapshot);
            if let Some(object) = unread {
                return tracing::warn!(
                    "the log is not compacted: a newer fleetgate wrote events of {object}; upgrade this one"
                );
            }
            compact(log, history).await;
        }));
    }

    /// Waits for the one that is being saved.
    pub async fn finish(self) {
        if let Some(saving) = self.saving {
            // Its failure was logged; the next start reads more of the log.
            let _ = saving.await;
        }
    }
}

/// Leaves `history` versions of each object in a log, the newest included.
pub async fn compact(log: Arc<dyn EventLog>, history: usize) {
    match log.compact(history.saturating_sub(1)).await {
        Ok(done) => tracing::debug!("compaction dropped {} events", done.dropped),
        Err(error) => tracing::warn!("cannot compact the log (it only grows): {error}"),
    }
}
