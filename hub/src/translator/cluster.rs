//! One cluster of a partition, with an engine of its own: its settings and its faults are no other's.

use std::collections::BTreeMap;

use bytes::Bytes;
use link::{ClusterDelta, Ledger, Settings};
use proto::{Base, Change, ClusterId, Delta, Event, Report, ResourceKey, XdsKey};
use shard::{Batch, Translation};

/// An event of the hub's log as an engine takes it: with the key that it has inside its cluster, so that hub and agent
/// come to the same bytes. Its version is its content's, as in the digest.
pub fn localized(mut event: Event) -> Event {
    event.key = event.key.in_cluster(ClusterId::LOCAL);
    if let Some(version) = link::version(&event) {
        event.resource_version = format!("{:x}", version.halves()[1]).into();
    }
    if let Change::Upsert(payload) = &mut event.change {
        // A slice would keep all that was received with it.
        *payload = Bytes::copy_from_slice(payload);
    }
    event
}

/// The objects of a cluster, and what they come to.
#[derive(Default)]
pub(super) struct Cluster {
    ledger: Ledger,
    /// The event of the [`Settings`] in effect.
    settings: Option<Event>,
    translation: Option<Translation>,
    /// Objects of a listing that has not ended.
    unlisted: BTreeMap<ResourceKey, Event>,
    /// Its newest events that this build cannot read.
    unread: BTreeMap<ResourceKey, Event>,
    /// Its settings were deleted: it has left the fleet.
    pub(super) is_retired: bool,
}

impl Cluster {
    /// Takes [`localized`] events; `None` while there is nothing to serve. `begin` is asked when there are new settings.
    pub(super) async fn take(
        &mut self,
        mut batch: Batch,
        begin: impl FnOnce(Settings) -> Translation,
    ) -> Option<Delta> {
        batch.events.iter().for_each(|event| self.ledger.take(batch.revision, event));
        let said = batch.events.extract_if(.., |event| Settings::are_at(&event.key)).last();
        if let Some(said) =
            said.filter(|said| self.settings.as_ref().is_none_or(|now| now.change != said.change))
        {
            if let Some(before) = self.translation.take() {
                self.gather(before.objects().cloned());
            }
            self.is_retired = said.change == Change::Delete;
            self.settings = Some(said);
        }
        let mut made = None;
        if let Some(translation) = &mut self.translation {
            translation.take(&batch, |delta, _| made = Some(delta)).await;
            return made;
        }
        self.gather(batch.events.into_iter());
        let translation = self.translation.insert(begin(Settings::of(self.settings.as_ref()?)?));
        let mut state = Vec::from_iter(std::mem::take(&mut self.unlisted).into_values());
        state.extend(std::mem::take(&mut self.unread).into_values());
        translation.start(batch.revision, state, |delta, _| made = Some(delta)).await;
        made
    }

    fn gather(&mut self, events: impl Iterator<Item = Event>) {
        for event in events {
            self.unread.remove(&event.key);
            match event.change {
                Change::Upsert(_) => drop(self.unlisted.insert(event.key.clone(), event)),
                Change::Unknown(_) => drop(self.unread.insert(event.key.clone(), event)),
                Change::Delete => drop(self.unlisted.remove(&event.key)),
                Change::Synced { .. } => {
                    self.unlisted.retain(|key, _| self.ledger.revision_of(key).is_some())
                }
            }
        }
    }

    /// All that it has come to, on nothing.
    pub(super) fn whole(&self) -> Option<Delta> {
        let translation = self.translation.as_ref().filter(|translation| !translation.is_broken())?;
        let snapshot = translation.machine().snapshot();
        Some(Delta {
            revision: translation.revision(),
            base: Base::Nothing,
            puts: snapshot.puts.into_values().collect(),
            reports: snapshot
                .reports
                .into_iter()
                .map(|(key, status)| Report { key, status: Some(status) })
                .collect(),
            ..Delta::default()
        })
    }

    /// Its newest delta, to travel. One that leaves an object out has no digest: the agent then translates, and tells
    /// the object's owner.
    pub(super) fn encode(&self, name: &ClusterId, delta: &Delta) -> ClusterDelta {
        let is_complete = self.translation.as_ref().is_some_and(Translation::is_complete);
        ClusterDelta::new(name, is_complete.then(|| self.ledger.digest()), delta)
    }

    /// Events that fold to its state.
    pub(super) fn objects(&self) -> impl Iterator<Item = &Event> {
        let translated = self.translation.iter().flat_map(Translation::objects);
        translated.chain(self.unlisted.values()).chain(self.unread.values()).chain(&self.settings)
    }

    /// The objects that went into each piece; `None` before it is translated.
    pub(super) fn owners(&self, pieces: &[XdsKey]) -> Option<Vec<Vec<ResourceKey>>> {
        let engine = self.translation.as_ref()?.machine();
        Some(pieces.iter().map(|piece| engine.owners(piece)).collect())
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use link::Settings;
    use proto::{Base, Change, ClusterId, Delta, Event, Kind, Partition, ResourceKey, Revision};
    use shard::{Batch, Translation};
    use store::{EventLog, MemoryLog};

    use super::{Cluster, localized};

    fn settings(controller: &str) -> Event {
        let mut settings = Settings::default();
        settings.env.controller_name = controller.into();
        settings.event(ClusterId("east".into()))
    }

    fn class(name: &str, controller: &str) -> Event {
        let json =
            format!(r#"{{"metadata":{{"name":"{name}"}},"spec":{{"controllerName":"{controller}"}}}}"#);
        let key = ResourceKey::new(ClusterId("east".into()), Kind::GATEWAY_CLASS, "", name);
        Event { key, change: Change::Upsert(json.into()), ..settings("") }
    }

    async fn take(cluster: &mut Cluster, events: &[Event]) -> Option<Delta> {
        let log: Arc<dyn EventLog> = Arc::new(MemoryLog::new().unwrap());
        let batch = Batch { revision: Revision(1), events: events.iter().cloned().map(localized).collect() };
        cluster.take(batch, |settings| Translation::new(settings.env, Partition(0), log, |_, _| {})).await
    }

    fn reported(delta: &Delta) -> Vec<String> {
        delta
            .reports
            .iter()
            .filter(|report| report.status.is_some())
            .map(|report| report.key.to_string())
            .collect()
    }

    #[tokio::test]
    async fn nothing_is_translated_of_a_listing_that_has_not_ended() {
        let mut cluster = Cluster::default();
        assert_eq!(take(&mut cluster, &[class("a", "x/y"), class("b", "x/y")]).await, None);
        assert_eq!(cluster.whole(), None);
        let gone = Event { change: Change::Delete, ..class("b", "") };
        let delta = take(&mut cluster, &[gone, settings("x/y")]).await.unwrap();
        assert_eq!((delta.base, reported(&delta)), (Base::Nothing, vec!["GatewayClass a".to_owned()]));
        assert_eq!(cluster.whole(), Some(delta));
    }

    #[tokio::test]
    async fn repeated_events_change_nothing_and_other_settings_all() {
        let mut cluster = Cluster::default();
        let events = [class("a", "x/y"), class("b", "x/z"), settings("x/y")];
        take(&mut cluster, &events).await;
        assert!(take(&mut cluster, &events).await.unwrap().is_empty());
        assert_eq!(reported(&take(&mut cluster, &[settings("x/z")]).await.unwrap()), ["GatewayClass b"]);
        let same_version = class("a", "x/z");
        assert_eq!(reported(&take(&mut cluster, &[same_version]).await.unwrap()), ["GatewayClass a"]);
        assert_eq!(take(&mut cluster, &[Event { change: Change::Delete, ..settings("") }]).await, None);
        assert!(cluster.is_retired);
    }

    #[tokio::test]
    async fn what_a_newer_version_wrote_is_reported_and_its_object_kept() {
        let mut cluster = Cluster::default();
        let newer = Event { change: Change::Unknown("?".into()), ..class("a", "") };
        let delta = take(&mut cluster, &[class("a", "x/y"), newer, settings("x/y")]).await.unwrap();
        let status = delta.reports[0].status.as_ref().unwrap();
        assert!(
            !status.supported_features.is_empty() && status.faults[0].problem.contains("newer"),
            "{status:?}"
        );
    }
}
