//! Drops what the server's limit on versions leaves: gone objects, and history that is old or not wanted.

use std::collections::{BTreeMap, HashMap};
use std::time::{Duration, UNIX_EPOCH};

use proto::{Change, ResourceKey, Revision};
use serde_json::json;

use super::api::{number, retried, unavailable};
use super::bucket::FLOORS;
use super::log::Log;
use super::state::{Excerpt, index};
use super::subject::subject_of;
use crate::retention::{Floor, each_group};
use crate::{Compaction, Error, log::Entry};

/// What is dropped.
#[derive(Default)]
struct Plan {
    /// Of each key, all up to a revision.
    objects: BTreeMap<ResourceKey, Revision>,
    /// Single `Synced` events.
    sweeps: Vec<Revision>,
}

impl Log {
    pub(super) async fn compact(&self, keep: usize) -> Result<Compaction, Error> {
        let floors = self.streams.ensure_bucket(FLOORS).await?;
        let (before, revision) = retried(|| self.floor()).await?;
        let counts = retried(|| self.old_versions()).await?;
        let old = |key: &ResourceKey| counts.get(&subject_of(self.partition, key)).copied().unwrap_or(0);
        let (head, excerpt) = retried(|| self.excerpt(None, |(_, event)| old(&event.key) > keep)).await?;
        let mut floor = before;
        let mut plan = plan(&excerpt, head, keep, &mut floor)?;
        for (key, versions) in excerpt {
            let age = (UNIX_EPOCH + Duration::from_nanos(versions.unix_nanos)).elapsed().unwrap_or_default();
            if let Some((newest, event)) = versions.entries.last()
                && matches!(event.change, Change::Upsert(_))
                && age >= self.streams.settings.max_age
                && old(&key) > 0
            {
                floor.horizon = floor.horizon.max(*newest);
                let until = plan.objects.entry(key).or_default();
                *until = Revision(until.0.max(newest.0 - 1));
            }
        }
        if floor != before && floors.put(&self.floor_key(), floor.encode(), Some(revision)).await?.is_none() {
            return Err(unavailable(format!("somebody else compacts stream {}", self.stream.name)));
        }
        Ok(floor.compaction(self.carry_out(plan).await?))
    }

    /// One at a time, so that publishers get their turns; and never in a stream that is another by now.
    async fn carry_out(&self, plan: Plan) -> Result<usize, Error> {
        let mut dropped = plan.sweeps.len();
        for (key, until) in plan.objects {
            self.info().await?;
            dropped += self.stream.purge(&subject_of(self.partition, &key), until.0).await?;
        }
        // Last: an object would come back without its sweep.
        for revision in plan.sweeps {
            self.info().await?;
            self.stream.call("MSG.DELETE", json!({ "seq": revision.0, "no_erase": true })).await?.ok()?;
        }
        Ok(dropped)
    }

    /// How many messages each subject has besides its newest. The server knows that without reading any.
    async fn old_versions(&self) -> Result<HashMap<String, usize>, Error> {
        let (mut counts, mut offset) = (HashMap::new(), 0);
        loop {
            let page =
                self.stream.call("INFO", json!({ "subjects_filter": ">", "offset": offset })).await?.ok()?;
            let Some(subjects) = page["state"]["subjects"].as_object() else { return Ok(counts) };
            let several = subjects.iter().filter(|(_, count)| number(count) > 1);
            counts.extend(several.map(|(subject, count)| (subject.clone(), number(count) as usize - 1)));
            offset += subjects.len() as u64;
            if subjects.is_empty() || offset >= number(&page["total"]) {
                return Ok(counts);
            }
        }
    }
}

fn plan(excerpt: &Excerpt, head: Revision, keep: usize, floor: &mut Floor) -> Result<Plan, Error> {
    let mut clusters: HashMap<_, BTreeMap<Revision, &Entry>> = HashMap::new();
    for entry in excerpt.values().flat_map(|versions| &versions.entries).filter(|entry| entry.0 <= head) {
        clusters.entry(&entry.1.key.cluster).or_default().insert(entry.0, entry);
    }
    let mut plan = Plan::default();
    for entries in clusters.values() {
        // The newest event of each cluster stays: its agent knows the stream by it.
        let before = floor.forget_until(entries.keys().next_back().copied().unwrap_or_default());
        let mut dropped = Vec::new();
        each_group(index(entries.values().copied()), |group| {
            group.compact(keep, before, floor, &mut dropped)
        })?;
        for (revision, event) in dropped.iter().map(|dropped| entries[&dropped.revision]) {
            if matches!(event.change, Change::Synced { .. }) {
                plan.sweeps.push(*revision);
            } else {
                plan.objects.insert(event.key.clone(), *revision);
            }
        }
    }
    floor.head = head;
    Ok(plan)
}
