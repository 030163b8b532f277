//! The figures of one run. README.md says what each is.

use serde::Serialize;

use super::args::{Incident, Shape};
use crate::check::Check;
use crate::watch::Wrong;

const MB_A_MIB: f64 = 1.048_576;
/// The roles that make the hub.
pub(super) const HUB: [&str; 3] = ["nats", "translator", "distributor"];

#[derive(Debug, Default, Serialize)]
pub(super) struct Record {
    #[serde(flatten)]
    pub(super) shape: Shape,
    pub(super) duration_s: u64,
    pub(super) load_average: f64,
    pub(super) cold_start: ColdStart,
    pub(super) changes_per_s: f64,
    pub(super) updates_per_s: f64,
    pub(super) hops: Vec<Hop>,
    pub(super) processes: Vec<Cost>,
    pub(super) bytes_per_change: Option<Wire>,
    pub(super) recoveries: Vec<Recovery>,
    pub(super) wrong: Wrong,
    pub(super) retried: Wrong,
}

#[derive(Clone, Copy, Debug, Default, Serialize)]
pub(super) struct ColdStart {
    pub(super) hub_s: f64,
    pub(super) clusters_s: f64,
    pub(super) proxies_s: f64,
    pub(super) raft_bytes: f64,
    pub(super) raft_bytes_if_hashes: f64,
}

/// From a change to one place on its way.
#[derive(Debug, Serialize)]
pub(super) struct Hop {
    pub(super) hop: &'static str,
    pub(super) samples: usize,
    pub(super) p50_ms: f64,
    pub(super) p90_ms: f64,
    pub(super) p99_ms: f64,
    pub(super) p999_ms: f64,
}

impl Hop {
    /// `None` without samples.
    pub(super) fn new(
        hop: &'static str,
        samples: usize,
        percentile: impl Fn(f64) -> Option<f64>,
    ) -> Option<Hop> {
        let [p50, p90, p99, p999] = [50.0, 90.0, 99.0, 99.9].map(percentile);
        Some(Hop { hop, samples, p50_ms: p50?, p90_ms: p90?, p99_ms: p99?, p999_ms: p999? })
    }
}

/// Of one process.
#[derive(Debug, Serialize)]
pub(super) struct Cost {
    pub(super) role: &'static str,
    pub(super) idle_cores: f64,
    pub(super) cores: f64,
    pub(super) cpu_ms_per_change: Option<f64>,
    pub(super) empty_mib: f64,
    pub(super) rss_mib: f64,
    pub(super) peak_mib: f64,
}

#[derive(Debug, Serialize)]
pub(super) struct Wire {
    pub(super) event: f64,
    pub(super) raft: f64,
    pub(super) raft_if_hashes: f64,
    pub(super) watch: f64,
    pub(super) xds: f64,
    pub(super) loopback: f64,
}

#[derive(Debug, Serialize)]
pub(super) struct Recovery {
    pub(super) incident: Incident,
    pub(super) seconds: f64,
    pub(super) moved_partitions: usize,
    pub(super) raft_bytes: f64,
    pub(super) responses: usize,
    pub(super) xds_bytes: usize,
    pub(super) resent_bytes: usize,
}

impl Record {
    pub(super) fn hop(&self, name: &str) -> Option<&Hop> {
        self.hops.iter().find(|hop| hop.hop == name)
    }

    /// Milliseconds of CPU a change, of all processes of a role.
    pub(super) fn cpu(&self, role: &str) -> Option<f64> {
        self.processes.iter().filter(|cost| cost.role == role).map(|cost| cost.cpu_ms_per_change).sum()
    }

    /// MiB of all processes of a role.
    pub(super) fn memory(&self, role: &str) -> f64 {
        self.processes.iter().filter(|cost| cost.role == role).map(|cost| cost.rss_mib).sum()
    }

    pub(super) fn checks(&self) -> Vec<Check> {
        let p50 = |name| Some(self.hop(name)?.p50_ms);
        let more = p50("witness").zip(p50("standalone")).map(|(fleet, alone)| fleet - alone);
        let memory: f64 = HUB.iter().map(|role| self.memory(role)).sum();
        let rate = (self.shape.change_rate > 0).then_some(0.95 * self.shape.change_rate as f64);
        let resent = self.recoveries.iter().map(|of| of.resent_bytes as f64).reduce(f64::max);
        let checks = [
            Check::at_least("changes a second", Some(self.changes_per_s), rate),
            Check::at_most("event to ACK, p50 ms", p50("acked"), Some(20.0)),
            Check::at_most("event to ACK, p99 ms", self.hop("acked").map(|hop| hop.p99_ms), Some(250.0)),
            Check::at_most("memory of the hub, MB", Some(memory * MB_A_MIB), Some(3000.0)),
            Check::at_most("p50 above standalone, ms", more, Some(5.0)),
            Check::exactly("bytes resent", resent, 0.0),
            Check::exactly(
                "wrong answers",
                p50("witness").map(|_| self.wrong.values().sum::<u64>() as f64),
                0.0,
            ),
        ];
        checks.into_iter().flatten().collect()
    }
}
