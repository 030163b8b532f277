//! Metrics of a shard's loop.

use std::collections::BTreeMap;
use std::time::{SystemTime, UNIX_EPOCH};

use proto::{Change, Delta, Event, Partition, XdsKind};
use translate::Stats;

/// Records the seconds since a change was observed, which is in nanoseconds since the Unix epoch; 0 if unknown.
pub fn hop(hop: &'static str, observed: i64) {
    if observed > 0 {
        let age = now().saturating_sub(observed).max(0);
        metrics::histogram!("fleetgate_hop_seconds", "hop" => hop).record(age as f64 / 1e9);
    }
}

/// Nanoseconds since the Unix epoch.
fn now() -> i64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(now.as_nanos()).unwrap_or(i64::MAX)
}

/// Durable events by kind and change.
pub(crate) fn events(batch: &[Event]) {
    let mut counts: BTreeMap<(&str, &'static str), u64> = BTreeMap::new();
    for event in batch {
        let change = match event.change {
            Change::Upsert(_) => "upsert",
            Change::Delete => "delete",
            Change::Synced { .. } => "synced",
            Change::Unknown(_) => "unknown",
        };
        *counts.entry((event.key.kind.kind(), change)).or_default() += 1;
    }
    for ((kind, change), count) in counts {
        metrics::counter!("fleetgate_events_total", "kind" => kind.to_owned(), "change" => change)
            .increment(count);
    }
}

/// One engine's share of the nodes of a partition, which may have many engines.
#[derive(Default)]
pub(crate) struct Stages(BTreeMap<&'static str, (metrics::Gauge, f64)>);

impl Stages {
    /// Nodes of the engine, and its work for the last batch.
    pub(crate) fn count(&mut self, partition: Partition, stats: &Stats) {
        for (stage, counts) in &stats.stages {
            let stage = *stage;
            if counts.dirty == 0 {
                continue;
            }
            let labels = [("partition", partition.0.to_string()), ("stage", stage.to_owned())];
            let new = || (metrics::gauge!("fleetgate_nodes", &labels), 0.0);
            let (gauge, share) = self.0.entry(stage).or_insert_with(new);
            gauge.increment(counts.nodes as f64 - std::mem::replace(share, counts.nodes as f64));
            metrics::counter!("fleetgate_nodes_dirty_total", &labels).increment(counts.dirty as u64);
            metrics::counter!("fleetgate_nodes_recomputed_total", &labels)
                .increment(counts.recomputed as u64);
            if counts.failed > 0 {
                metrics::counter!("fleetgate_translator_panics_total", "stage" => stage)
                    .increment(counts.failed as u64);
            }
        }
    }
}

impl Drop for Stages {
    fn drop(&mut self) {
        self.0.values().for_each(|(gauge, share)| gauge.decrement(*share));
    }
}

/// Size of a delta as the translator made it, before it is put together for the proxies.
pub(crate) fn delta(delta: &Delta) {
    metrics::gauge!("fleetgate_revision", "partition" => delta.partition.0.to_string())
        .set(delta.revision.0 as f64);
    let bytes: usize = delta.puts.iter().map(proto::Put::size).sum();
    metrics::counter!("fleetgate_delta_bytes_total").increment(bytes as u64);
    let puts = delta.puts.iter().map(|put| (put.key.kind, "put"));
    let removes = delta.removes.iter().map(|key| (key.kind, "remove"));
    let mut counts: BTreeMap<(XdsKind, &'static str), u64> = BTreeMap::new();
    for change in puts.chain(removes) {
        *counts.entry(change).or_default() += 1;
    }
    for ((kind, op), count) in counts {
        metrics::counter!("fleetgate_delta_resources_total", "type" => kind_name(kind), "op" => op)
            .increment(count);
    }
}

/// Name of a kind of piece in metrics.
fn kind_name(kind: XdsKind) -> &'static str {
    match kind {
        XdsKind::Cluster => "Cluster",
        XdsKind::Endpoints => "Endpoints",
        XdsKind::Listener => "Listener",
        XdsKind::RouteTable => "RouteTable",
        XdsKind::VirtualHost => "VirtualHost",
        XdsKind::Routes => "Routes",
        XdsKind::ScopedListener => "ScopedListener",
        XdsKind::HttpFilters => "HttpFilters",
        XdsKind::Secret => "Secret",
    }
}
