//! What a cluster says of itself in the log.

use proto::{Change, ClusterId, ContentHash, Epoch, Event, Kind, ResourceKey, literal};
use serde::{Deserialize, Serialize};

const KIND: Kind = Kind(literal!("Cluster.fleetgate.dev"));
const NAME: &str = "settings";

/// How a cluster is translated. An agent publishes it after its first listing, so it also says that the log has all of
/// the cluster: nothing is translated before.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Settings {
    /// All that translation does not take from objects.
    pub env: translate::Env,
}

impl Settings {
    /// True for the key under which a cluster's settings are.
    pub fn are_at(key: &ResourceKey) -> bool {
        key.kind == KIND && key.namespace.is_empty() && key.name == NAME
    }

    /// The event that says them.
    pub fn event(&self, cluster: ClusterId) -> Event {
        // Settings are made of texts, which JSON has.
        let json = serde_json::to_vec(self).unwrap_or_default();
        Event {
            key: ResourceKey::new(cluster.clone(), KIND, "", NAME),
            resource_version: ContentHash::of(&json).to_string().into(),
            change: Change::Upsert(json.into()),
            ..Event::synced(cluster, KIND, Epoch(0), Epoch(0), 0)
        }
    }

    /// Reads what [`Settings::event`] wrote; `None` if it is anything else.
    pub fn of(event: &Event) -> Option<Settings> {
        match &event.change {
            Change::Upsert(json) if Settings::are_at(&event.key) => serde_json::from_slice(json).ok(),
            _ => None,
        }
    }
}
