//! Deltas wait for their approval, and approvals for their delta: a state machine without I/O and clock.

use link::ClusterDelta;
use link::direct::Approval;
use proto::{ContentHash, Revision};

/// What has come from one side only, oldest first.
#[derive(Default)]
pub(super) struct Pending {
    deltas: Vec<ClusterDelta>,
    approvals: Vec<Approval>,
    /// Either side may come back to this state, or say it again.
    served: Option<(ClusterDelta, Approval)>,
}

impl Pending {
    pub(super) fn replicated(&mut self, delta: ClusterDelta) {
        self.deltas.push(delta);
    }

    pub(super) fn approved(&mut self, approval: Approval) {
        self.approvals.push(approval);
    }

    /// How many wait.
    pub(super) fn len(&self) -> usize {
        self.deltas.len() + self.approvals.len()
    }

    /// The newest revision that is approved and not served.
    pub(super) fn owed(&self) -> Option<Revision> {
        self.approvals.last().map(|approval| approval.revision)
    }

    /// One delta that leads to the newest state that both sides have, and its approval; takes it as served.
    pub(super) fn take(&mut self) -> Option<(ClusterDelta, Approval)> {
        let (head, standing) = self.served.as_ref().map(|(head, approval)| (head, approval)).unzip();
        let deltas_until = |approval: &Approval| {
            let is_it = |delta: &ClusterDelta| delta.digest() == Some(ContentHash(approval.digest));
            let place = self.deltas.iter().rposition(is_it);
            place.map(|place| place + 1).or_else(|| head.is_some_and(is_it).then_some(0))
        };
        let newest_first = self.approvals.iter().rev().chain(standing).zip((0..=self.approvals.len()).rev());
        let mut met = newest_first.filter_map(|(one, count)| Some((deltas_until(one)?, count, one.clone())));
        let (deltas, approvals, mut approval) =
            met.next().filter(|(deltas, approvals, _)| deltas + approvals > 0)?;
        approval.gateways = self.approvals.drain(..approvals).flat_map(|one| one.gateways).collect();
        let whole = self.deltas[..deltas].iter().rposition(ClusterDelta::replaces_all).unwrap_or(0);
        let delta = ClusterDelta::merge(self.deltas.drain(..deltas).skip(whole).collect())
            .or_else(|| head.cloned())?;
        self.served = Some((delta.head(), approval.clone()));
        Some((delta, approval))
    }
}

#[cfg(test)]
mod tests {
    use proto::{Base, ClusterId, Delta, Kind, Put, ResourceKey, XdsKey, XdsKind};

    use super::{Approval, ClusterDelta, ContentHash, Pending, Revision};

    /// A piece a letter; on nothing if they are capitals.
    fn delta(digest: u128, pieces: &str) -> ClusterDelta {
        let scope = ResourceKey::local(Kind::GATEWAY, "a", "b");
        let put =
            |name: char| Put::new(XdsKey::new(scope.clone(), XdsKind::Cluster, name.to_string()), "body");
        let base = if pieces.starts_with(char::is_uppercase) { Base::Nothing } else { Base::default() };
        let delta = Delta { base, puts: pieces.chars().map(put).collect(), ..Delta::default() };
        ClusterDelta::new(&ClusterId::LOCAL, Some(ContentHash(digest)), &delta)
    }

    #[test]
    fn only_whole_approved_states_are_served_and_never_an_older_one() {
        let mut pending = Pending::default();
        let mut step = |deltas: &[ClusterDelta], approvals: &[(u128, u64)]| {
            deltas.iter().for_each(|delta| pending.replicated(delta.clone()));
            for &(digest, revision) in approvals {
                pending.approved(Approval { digest, revision: Revision(revision), gateways: [].into() });
            }
            let Some((delta, approval)) = pending.take() else { return "nothing".to_owned() };
            let pieces: String =
                delta.decoded().unwrap().puts.iter().map(|put| put.key.name.as_str()).collect();
            format!("{pieces}@{}", approval.revision.0)
        };
        assert_eq!(step(&[delta(1, "A")], &[(2, 20)]), "nothing", "the replica is behind");
        assert_eq!(step(&[delta(2, "b"), delta(3, "c")], &[]), "Ab@20", "and then ahead");
        assert_eq!(step(&[], &[]), "nothing");
        assert_eq!(step(&[], &[(3, 30), (4, 40)]), "c@30");
        assert_eq!(step(&[], &[(3, 50)]), "@50", "an edit is undone");
        assert_eq!(step(&[delta(4, "d")], &[]), "nothing", "and not served afterwards");
        let parts = delta(3, "XY").split(1);
        assert_eq!(step(&parts[..1], &[]), "nothing");
        assert_eq!(step(&parts[1..], &[]), "XY@50", "the same objects, translated anew");
    }
}
