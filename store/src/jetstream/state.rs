//! The state of a stream: the newest message of each subject, and older ones only where they matter.

use std::collections::{BTreeMap, HashMap};

use proto::{Change, ClusterId, Event, ResourceKey, Revision};

use super::api::number;
use super::consumer::Selection;
use super::log::{Log, head_of};
use super::subject::subject_of;
use crate::Error;
use crate::index::{IndexEntry, Mark, object_prefix};
use crate::log::Entry;
use crate::retention::{add_readable, each_group, followed};

/// Filters of one consumer at most: the server compares each with each.
const FILTERS: usize = 256;

/// The versions of a key that were read, in order; never none.
#[derive(Default)]
pub(super) struct Versions {
    pub(super) entries: Vec<Entry>,
    /// When the newest of the first pass was stored.
    pub(super) unix_nanos: u64,
}

pub(super) type Excerpt = HashMap<ResourceKey, Versions>;

/// The index of some events, in the order that retention asks for.
pub(super) fn index<'a>(
    entries: impl Iterator<Item = &'a Entry>,
) -> impl Iterator<Item = Result<IndexEntry, Error>> {
    let entry = |(revision, event): &Entry| {
        let (key, mark) = (&event.key, Mark::of(event));
        let mut object = object_prefix(key).ok()?;
        let group = 4 + key.cluster.0.len() + key.kind.0.len();
        if matches!(mark, Mark::Synced(_)) {
            object.truncate(group);
        }
        Some(IndexEntry { object, group, revision: *revision, mark })
    };
    let mut index: Vec<_> = entries.filter_map(entry).collect();
    index.sort_unstable_by(|a, b| (&a.object, a.revision).cmp(&(&b.object, b.revision)));
    index.into_iter().map(Ok)
}

impl Log {
    /// All that is retained of some subjects, of which one has an event at `known`.
    pub(super) async fn versions(&self, subjects: &[String], known: Revision) -> Result<Vec<Entry>, Error> {
        let mut entries = Vec::new();
        let scan = Selection::new(&self.stream, subjects).scan(0, known.0, |stored| {
            entries.extend(stored.entry(self.partition));
            true
        });
        scan.await?;
        Ok(entries)
    }

    /// The newest event of every key as of the revision that comes with it; and the whole history where that event
    /// does not stand alone, or `needs_history` says so.
    pub(super) async fn excerpt(
        &self,
        cluster: Option<&ClusterId>,
        needs_history: impl Fn(&Entry) -> bool,
    ) -> Result<(Revision, Excerpt), Error> {
        let filter = [self.filter(cluster)];
        let (known, _) = self.stream.last(&filter[0]).await?;
        let (mut excerpt, mut end) = (Excerpt::new(), Revision::NONE);
        let scan = Selection::new(&self.stream, &filter).scan_newest(known, |stored| {
            end = Revision(stored.sequence);
            if let Some(entry) = stored.entry(self.partition) {
                let versions = excerpt.entry(entry.1.key.clone()).or_default();
                versions.unix_nanos = stored.unix_nanos;
                versions.entries.reserve_exact(1);
                versions.entries.push(entry);
            }
        });
        scan.await?;
        let stands_alone = |event: &Event| matches!(event.change, Change::Upsert(_) | Change::Delete);
        let firsts = excerpt.values().map(|versions| &versions.entries[0]);
        let (revisions, subjects): (Vec<_>, Vec<_>) = firsts
            .filter(|entry| !stands_alone(&entry.1) || needs_history(entry))
            .map(|(revision, event)| (*revision, subject_of(self.partition, &event.key)))
            .unzip();
        for (revisions, subjects) in revisions.chunks(FILTERS).zip(subjects.chunks(FILTERS)) {
            let known = revisions.iter().copied().max().unwrap_or_default();
            for entry in self.versions(subjects, known).await? {
                let entries = &mut excerpt.entry(entry.1.key.clone()).or_default().entries;
                if let Err(place) = entries.binary_search_by_key(&entry.0, |(revision, _)| *revision) {
                    entries.insert(place, entry);
                }
            }
        }
        Ok((end, excerpt))
    }

    /// The state as of a revision, or as of now.
    pub(super) async fn state(
        &self,
        cluster: Option<&ClusterId>,
        at: Option<Revision>,
    ) -> Result<(Revision, Vec<Entry>), Error> {
        let head = head_of(&self.info().await?);
        let (end, excerpt) = self.excerpt(cluster, |entry| at.is_some_and(|at| entry.0 > at)).await?;
        let limit = number(&self.info().await?["config"]["max_msgs_per_subject"]) as usize;
        let (mut floor, _) = self.floor().await?;
        // Of a key at its limit, the server may have dropped what came before.
        let full = excerpt.values().filter(|versions| versions.entries.len() >= limit);
        floor.horizon = full.map(|versions| versions.entries[0].0).fold(floor.horizon, Revision::max);
        let head = head.max(end);
        let at = at.unwrap_or(head);
        floor.check_state(at, head)?;
        Ok((at, fold(&excerpt, at)?))
    }
}

fn fold(excerpt: &Excerpt, at: Revision) -> Result<Vec<Entry>, Error> {
    let all = || excerpt.values().flat_map(|versions| &versions.entries);
    let events: BTreeMap<_, _> = all().map(|(revision, event)| (*revision, event)).collect();
    let mut revisions = Vec::new();
    each_group(index(all()), |group| group.state_at(at, &mut revisions))?;
    revisions.sort_unstable();
    let mut state = revisions.into_iter().map(|revision| (revision, events[&revision].clone())).collect();
    let earlier = |key: &ResourceKey, revision| {
        let listings = excerpt.get(&key.sibling(key.kind.clone(), "", "")).into_iter();
        let sweeps = listings.flat_map(|versions| &versions.entries);
        let sweeps = sweeps.filter(|(_, event)| matches!(event.change, Change::Synced { .. }));
        followed(index(excerpt[key].entries.iter().chain(sweeps)), revision)
    };
    add_readable(&mut state, earlier, |revision| Ok(events[&revision].clone()))?;
    Ok(state)
}
