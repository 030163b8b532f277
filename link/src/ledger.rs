//! Which version of each object a cluster has, and one digest of them all.

use proto::{Change, ContentHash, Epoch, Event, ResourceKey, Revision};
use rustc_hash::FxHashMap;

/// Hash of all that translation reads of an object; `None` for anything but an upsert. The cluster's name and the
/// `resourceVersion` are left out: two replicas of an agent may have seen the same content under different ones.
pub fn version(event: &Event) -> Option<ContentHash> {
    let Change::Upsert(payload) = &event.change else { return None };
    let Event { key, uid, generation, .. } = event;
    let name = format!("{}/{}/{}/{uid}/{generation}", key.kind, key.namespace, key.name);
    Some(ContentHash::of_named(&name, payload))
}

/// The objects of one cluster, without their content.
#[derive(Debug, Default)]
pub struct Ledger {
    objects: FxHashMap<ResourceKey, Entry>,
    digest: ContentHash,
}

#[derive(Debug)]
struct Entry {
    version: ContentHash,
    revision: Revision,
    epoch: Epoch,
}

impl Ledger {
    /// Takes an event. One that cannot be read counts as a version that no agent has, so that its agent notices.
    pub fn take(&mut self, revision: Revision, event: &Event) {
        let unread = || matches!(event.change, Change::Unknown(_)).then(ContentHash::default);
        if let Some(version) = version(event).or_else(unread) {
            self.remove(&event.key);
            self.digest = self.digest.with(version);
            self.objects.insert(event.key.clone(), Entry { version, revision, epoch: event.epoch });
        }
        match event.change {
            Change::Delete => self.remove(&event.key),
            Change::Synced { sweep_before } if sweep_before > Epoch(0) => {
                let swept = self
                    .objects
                    .extract_if(|key, entry| key.kind == event.key.kind && entry.epoch < sweep_before);
                self.digest = swept.fold(self.digest, |digest, (_, entry)| digest.without(entry.version));
            }
            _ => {}
        }
    }

    fn remove(&mut self, key: &ResourceKey) {
        if let Some(entry) = self.objects.remove(key) {
            self.digest = self.digest.without(entry.version);
        }
    }

    /// Equal for equal objects, in whichever order they came.
    pub fn digest(&self) -> ContentHash {
        self.digest
    }

    /// The revision at which an object became what it is; `None` if it is not there.
    pub fn revision_of(&self, key: &ResourceKey) -> Option<Revision> {
        self.objects.get(key).map(|entry| entry.revision)
    }
}
