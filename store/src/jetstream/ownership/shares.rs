//! Who should own which partition: rendezvous hashing with bounded load.

use std::collections::{BTreeMap, BTreeSet};

use proto::Partition;
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// Pairs of partition and name are taken in the order of their hashes, while the name has room. Shares differ by one
/// at most.
pub(super) fn shares<'a>(names: &BTreeSet<&'a str>, partitions: u16) -> BTreeMap<Partition, &'a str> {
    let mut pairs = Vec::new();
    for name in names {
        pairs.extend(
            (0..partitions).map(|at| (xxh3_64_with_seed(name.as_bytes(), at.into()), Partition(at), *name)),
        );
    }
    pairs.sort_unstable();
    let share = usize::from(partitions) / names.len().max(1);
    let (mut owners, mut loads) = (BTreeMap::new(), BTreeMap::new());
    for room in [share, share + 1] {
        for (_, partition, name) in &pairs {
            let load = loads.entry(name).or_insert(0);
            if *load < room && !owners.contains_key(partition) {
                owners.insert(*partition, *name);
                *load += 1;
            }
        }
    }
    owners
}
