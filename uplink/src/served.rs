//! What the relay has. Whoever translated it, the relay is given only what differs.

use std::path::Path;
use std::sync::Arc;

use link::{ClusterDelta, Configuration, Ledger};
use proto::{Base, Delta, DeltaError, FencingEpoch, LogId, Partition, Revision};
use shard::Outputs;

use crate::direct::Approvals;
use crate::last_good::LastGood;

/// The way to the relay.
pub(crate) struct Served {
    outputs: Arc<dyn Outputs>,
    log: LogId,
    /// Of the local log; `None` before the relay has anything.
    pub(crate) revision: Option<Revision>,
    /// Before the relay has anything: what the disk has.
    pub(crate) configuration: Configuration,
    last_good: LastGood,
    pub(crate) approvals: Approvals,
}

impl Served {
    /// With the last good resources of this directory, which are not served yet.
    pub(crate) fn open(dir: &Path, log: LogId, outputs: Arc<dyn Outputs>) -> Served {
        let (last_good, configuration) = LastGood::open(dir);
        Served { outputs, log, revision: None, configuration, last_good, approvals: Approvals::default() }
    }

    /// Serves a delta as a revision of the local log. The first is one on nothing.
    ///
    /// # Errors
    /// If it cannot be read: all stays as it is.
    pub(crate) fn publish(
        &mut self,
        delta: ClusterDelta,
        revision: Revision,
        ledger: &Ledger,
    ) -> Result<(), DeltaError> {
        let difference = delta.replaces_all().then(|| self.configuration.difference(&delta));
        let told = Delta {
            partition: Partition::default(),
            epoch: FencingEpoch::default(),
            log: self.log,
            revision,
            base: self.revision.map_or(Base::Nothing, Base::At),
            ..difference.as_ref().filter(|_| self.revision.is_some()).unwrap_or(&delta).decoded()?
        };
        let moved = shard::moved(&told, |key| ledger.revision_of(key).is_some());
        self.outputs.publish(&told, &moved);
        self.approvals.served(&told, delta.digest(), &moved);
        self.revision = Some(revision);
        let increment = difference.unwrap_or(delta);
        self.configuration.apply(&increment);
        self.last_good.keep(increment, self.configuration.checksum());
        Ok(())
    }

    /// Brings the disk up to date.
    pub(crate) async fn close(self) {
        self.last_good.close().await;
    }
}
