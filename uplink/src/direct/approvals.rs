//! Distributors may serve what the relay serves.

use std::collections::BTreeSet;

use link::direct::Approval;
use proto::{ContentHash, Delta, Kind, ResourceKey};
use tokio::sync::{broadcast, watch};
use tokio::time::Instant;

/// Approvals that a distributor may be behind; then its delegation begins anew.
const BEHIND: usize = 256;

/// Clones are handles to the same.
#[derive(Clone, Default)]
pub(crate) struct Approvals(watch::Sender<State>);

#[derive(Default)]
struct State {
    newest: Option<Approval>,
    followers: Option<broadcast::Sender<Approval>>,
    moved: Option<Instant>,
}

impl Approvals {
    /// The relay serves a delta. It holds on to what Gateways have that `moved` to another controller, which the hub
    /// does not: so that ends all delegations.
    pub(crate) fn served(&self, delta: &Delta, digest: Option<ContentHash>, moved: &[ResourceKey]) {
        self.0.send_modify(|state| {
            state.newest = digest.map(|digest| Approval {
                digest: digest.0,
                revision: delta.revision,
                gateways: BTreeSet::new(),
            });
            if !moved.is_empty() {
                (state.followers, state.moved) = (None, Some(Instant::now()));
            }
            if let (Some(followers), Some(newest)) = (&state.followers, &state.newest) {
                let scopes =
                    delta.puts.iter().map(|put| &put.key).chain(&delta.removes).map(|key| &key.scope);
                let reported =
                    delta.reports.iter().map(|report| &report.key).filter(|key| key.kind == Kind::GATEWAY);
                // All may have gone.
                let _ = followers
                    .send(Approval { gateways: scopes.chain(reported).cloned().collect(), ..*newest });
            }
        });
    }

    /// When a Gateway last moved to another controller.
    pub(super) fn moved(&self) -> Option<Instant> {
        self.0.borrow().moved
    }

    /// The newest, and all after it; `None` before the relay serves.
    pub(super) fn follow(&self) -> Option<(Approval, broadcast::Receiver<Approval>)> {
        let mut followed = None;
        self.0.send_modify(|state| {
            let followers = state.followers.get_or_insert_with(|| broadcast::Sender::new(BEHIND));
            followed = state.newest.clone().map(|newest| (newest, followers.subscribe()));
        });
        followed
    }
}
