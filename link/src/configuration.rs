//! What the deltas of a cluster come to.

use std::hash::BuildHasher;

use bytes::Bytes;
use hashbrown::HashTable;
use proto::ContentHash;
use rustc_hash::{FxBuildHasher, FxHashSet};

use crate::delta::{ClusterDelta, Part, key_range};

/// All pieces and reports of one cluster, encoded. Each is a copy of its own: a slice would keep its whole message.
#[derive(Debug, Default)]
pub struct Configuration {
    head: ClusterDelta,
    puts: HashTable<Box<[u8]>>,
    reports: HashTable<Box<[u8]>>,
    checksum: ContentHash,
}

fn key_of(part: &[u8]) -> &[u8] {
    &part[key_range(part)]
}

fn hash(key: &[u8]) -> u64 {
    FxBuildHasher.hash_one(key)
}

impl Configuration {
    /// Applies a delta. That it is the next one is the caller's to know.
    pub fn apply(&mut self, delta: &ClusterDelta) {
        if delta.replaces_all() {
            *self = Configuration::default();
        }
        self.head = delta.head();
        // Who is sent this later measures no change by it.
        self.head.delta.observed_unix_nanos = 0;
        for (part, key, now) in delta.changes() {
            let table = if part == Part::Put { &mut self.puts } else { &mut self.reports };
            if let Ok(before) = table.find_entry(hash(key), |kept| key_of(kept) == key) {
                self.checksum = self.checksum.without(ContentHash::of(&before.remove().0));
            }
            if let Some(now) = now {
                self.checksum = self.checksum.with(ContentHash::of(now));
                table.insert_unique(hash(key), now.into(), |kept| hash(key_of(kept)));
            }
        }
    }

    /// The last delta without its changes: revision and digest.
    pub fn head(&self) -> &ClusterDelta {
        &self.head
    }

    /// Equal for equal pieces and reports.
    pub fn checksum(&self) -> Bytes {
        Bytes::copy_from_slice(&self.checksum.0.to_be_bytes())
    }

    /// How many xDS pieces it has.
    pub fn pieces(&self) -> usize {
        self.puts.len()
    }

    /// All of it, as a delta on nothing.
    pub fn whole(&self) -> ClusterDelta {
        let copies = |table: &HashTable<Box<[u8]>>| table.iter().cloned().map(Bytes::from).collect();
        let mut whole = self.head.clone();
        (whole.delta.base, whole.delta.puts, whole.delta.reports) =
            (None, copies(&self.puts), copies(&self.reports));
        whole
    }

    /// The smallest increment that does to this what a delta on nothing does.
    pub fn difference(&self, whole: &ClusterDelta) -> ClusterDelta {
        let mut increment = whole.head();
        let delta = &mut increment.delta;
        delta.base = Some(self.head.delta.revision);
        delta.puts = changed(&self.puts, &whole.delta.puts);
        delta.removes = gone(&self.puts, &whole.delta.puts).map(key_of).map(Bytes::copy_from_slice).collect();
        delta.reports = changed(&self.reports, &whole.delta.reports);
        let without_status = |report: &[u8]| Bytes::copy_from_slice(&report[..key_range(report).end]);
        delta.reports.extend(gone(&self.reports, &whole.delta.reports).map(without_status));
        increment
    }
}

fn changed(kept: &HashTable<Box<[u8]>>, now: &[Bytes]) -> Vec<Bytes> {
    now.iter()
        .filter(|part| kept.find(hash(key_of(part)), |kept| kept[..] == part[..]).is_none())
        .cloned()
        .collect()
}

fn gone<'a>(kept: &'a HashTable<Box<[u8]>>, now: &'a [Bytes]) -> impl Iterator<Item = &'a [u8]> {
    let now: FxHashSet<&[u8]> = now.iter().map(|part| key_of(part)).collect();
    kept.iter().map(AsRef::as_ref).filter(move |part| !now.contains(key_of(part)))
}
