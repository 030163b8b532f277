//! What the distributors agree on: the configuration of each cluster, and who may change it.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use link::{ClusterDelta, Configuration};
use prost::Message;
use replicate::StateMachine;
use tokio::sync::broadcast;

use crate::proposal::{Position, Proposal};

/// Deltas that a watch may be behind; then it starts from the whole.
const BEHIND: usize = 128;

/// The state machine of all Raft groups: one a partition.
pub(super) struct State(Vec<Mutex<Partition>>);

/// One partition.
#[derive(Default)]
pub(super) struct Partition {
    pub(super) position: Position,
    /// A cluster stays until it is retired: that a new log or owner does not name it takes nothing away.
    pub(super) clusters: BTreeMap<String, Configuration>,
    /// This replica's own.
    watches: BTreeMap<String, broadcast::Sender<Arc<ClusterDelta>>>,
}

impl State {
    pub(super) fn new(partitions: u16) -> State {
        State((0..partitions).map(|_| Mutex::default()).collect())
    }

    /// One of the partitions that the fleet has.
    pub(super) fn lock(&self, partition: u16) -> MutexGuard<'_, Partition> {
        self.0[usize::from(partition)].lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Partition {
    fn apply(&mut self, proposal: Proposal) {
        self.position = proposal.at;
        for cluster in proposal.retired {
            self.clusters.remove(&cluster);
            self.watches.remove(&cluster);
        }
        for delta in proposal.deltas {
            self.clusters.entry(delta.cluster.clone()).or_default().apply(&delta);
            if let Some(watches) = self.watches.get(&delta.cluster)
                && let Err(unwatched) = watches.send(Arc::new(delta))
            {
                self.watches.remove(&unwatched.0.cluster);
            }
        }
    }

    /// Leaves of whole clusters only what differs from here: a new owner costs Raft and the agents next to nothing.
    pub(super) fn reduce(&self, proposal: &mut Proposal) {
        for delta in proposal.deltas.iter_mut().filter(|delta| delta.replaces_all() && !delta.partial) {
            if let Some(configuration) = self.clusters.get(&delta.cluster) {
                *delta = configuration.difference(delta);
                proposal.after = Some(self.position);
            }
        }
    }

    /// What brings one who has this checksum to here, and all deltas after that.
    pub(super) fn watch(
        &mut self,
        cluster: &str,
        checksum: &[u8],
    ) -> (Option<ClusterDelta>, broadcast::Receiver<Arc<ClusterDelta>>) {
        let first =
            |of: &Configuration| if of.checksum() == checksum { of.head().clone() } else { of.whole() };
        let watches =
            self.watches.entry(cluster.to_owned()).or_insert_with(|| broadcast::Sender::new(BEHIND));
        (self.clusters.get(cluster).map(first), watches.subscribe())
    }
}

impl StateMachine for State {
    fn apply(&self, group: u16, entry: Bytes) -> Bytes {
        metrics::counter!(crate::REPLICATED).increment(entry.len() as u64);
        let mut partition = self.lock(group);
        match Proposal::decode(entry) {
            Ok(proposal) if proposal.fits(partition.position) => partition.apply(proposal),
            Ok(_) => {}
            Err(error) => {
                tracing::error!("partition {group}: an entry is skipped, a fault of fleetgate: {error}")
            }
        }
        partition.position.encode_to_vec().into()
    }

    /// A proposal that leads from nothing to here.
    fn snapshot(&self, group: u16) -> Bytes {
        let partition = self.lock(group);
        let mut bytes = Vec::new();
        // Messages that follow each other merge, so only one cluster is copied at a time.
        for configuration in partition.clusters.values() {
            bytes.extend(
                Proposal { deltas: vec![configuration.whole()], ..Proposal::default() }.encode_to_vec(),
            );
        }
        bytes.extend(Proposal { at: partition.position, ..Proposal::default() }.encode_to_vec());
        bytes.into()
    }

    /// Watches end, and begin again.
    fn restore(&self, group: u16, snapshot: Bytes) -> Result<(), String> {
        let mut restored = Partition::default();
        restored.apply(Proposal::decode(snapshot).map_err(|error| error.to_string())?);
        *self.lock(group) = restored;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use link::ClusterDelta;
    use prost::Message;
    use proto::{Base, ClusterId, Delta, Kind, Put, ResourceKey, XdsKey, XdsKind};
    use replicate::StateMachine;

    use super::State;
    use crate::proposal::{Position, Proposal};

    /// All of a cluster: a piece a letter.
    fn proposal(at: (u64, u64), after: Option<(u64, u64)>, cluster: &str, pieces: &str) -> Proposal {
        let position = |(epoch, sequence)| Position { epoch, sequence };
        let scope = ResourceKey::local(Kind::GATEWAY, "a", "b");
        let put =
            |name: char| Put::new(XdsKey::new(scope.clone(), XdsKind::Cluster, name.to_string()), "body");
        let delta =
            Delta { base: Base::Nothing, puts: pieces.chars().map(put).collect(), ..Delta::default() };
        let deltas = vec![ClusterDelta::new(&ClusterId(cluster.into()), None, &delta)];
        Proposal { at: position(at), after: after.map(position), deltas, ..Proposal::default() }
    }

    fn pieces(delta: &ClusterDelta) -> String {
        delta.decoded().unwrap().puts.iter().map(|put| put.key.name.as_str()).collect()
    }

    /// What `east` has afterwards.
    fn apply(state: &State, proposal: &Proposal) -> String {
        state.apply(0, proposal.encode_to_vec().into());
        pieces(&state.lock(0).clusters["east"].whole())
    }

    #[test]
    fn what_is_fenced_repeated_late_or_after_a_gap_is_refused() {
        let state = State::new(1);
        assert_eq!(apply(&state, &proposal((5, 1), None, "east", "a")), "a");
        assert_eq!(apply(&state, &proposal((5, 2), Some((5, 1)), "east", "b")), "b");
        for (at, after) in [((4, 9), None), ((5, 2), Some((5, 1))), ((5, 1), None), ((5, 4), Some((5, 3)))] {
            assert_eq!(apply(&state, &proposal(at, after, "east", "x")), "b", "{at:?}");
        }
        assert_eq!(
            apply(&state, &proposal((6, 1), None, "west", "w")),
            "b",
            "a cluster that is not named stays"
        );
    }

    #[test]
    fn of_a_new_owner_only_what_differs_is_replicated_and_only_on_what_it_was_compared_with() {
        let state = State::new(1);
        apply(&state, &proposal((5, 1), None, "east", "abc"));
        let reduced = |at, pieces| {
            let mut proposal = proposal(at, None, "east", pieces);
            state.lock(0).reduce(&mut proposal);
            proposal
        };
        let (first, overtaken) = (reduced((6, 1), "bcd"), reduced((7, 1), "abcx"));
        assert_eq!(pieces(&first.deltas[0]), "d");
        assert_eq!([apply(&state, &first), apply(&state, &overtaken)], ["bcd", "bcd"]);
    }

    #[test]
    fn a_watch_gets_its_own_cluster_and_nothing_that_it_has_also_of_a_restored_replica() {
        let (state, restored) = (State::new(1), State::new(1));
        apply(&state, &proposal((5, 1), None, "east", "ab"));
        restored.restore(0, state.snapshot(0)).unwrap();
        assert_eq!(pieces(&restored.lock(0).watch("east", b"").0.unwrap()), "ab");
        let checksum = state.lock(0).clusters["east"].checksum();
        let (first, mut deltas) = restored.lock(0).watch("east", &checksum);
        assert!(first.unwrap().decoded().unwrap().is_empty());
        apply(&restored, &proposal((5, 2), Some((5, 1)), "west", "w"));
        apply(&restored, &proposal((5, 3), Some((5, 2)), "east", "e"));
        assert_eq!(pieces(&deltas.try_recv().unwrap()), "e");
    }
}
