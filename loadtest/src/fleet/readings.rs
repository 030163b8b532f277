//! What the kernel and the hub's processes say at one moment.

use std::fs;
use std::time::Instant;

use anyhow::Context;
use loadtest::local_hub::{LocalHub, Process};

use crate::metrics::Metrics;
use crate::probe::Client;
use crate::process::{Memory, Usage};

/// The processes of a run, by role; the harness is the last.
pub(super) struct Processes(pub(super) Vec<(&'static str, Usage)>);

pub(super) struct Reading {
    pub(super) at: Instant,
    /// CPU in nanoseconds and memory, of each process.
    pub(super) processes: Vec<(u64, Memory)>,
    /// Of the whole machine.
    pub(super) loopback_bytes: f64,
}

impl Processes {
    pub(super) fn of(hub: &LocalHub) -> Processes {
        let pids = |all: &[Process]| all.iter().filter_map(Process::pid).collect();
        let roles = [
            ("nats", hub.nats.pids()),
            ("translator", pids(&hub.translators)),
            ("distributor", pids(&hub.distributors)),
            ("harness", vec![std::process::id()]),
        ];
        Processes(
            roles.iter().flat_map(|(role, pids)| pids.iter().map(|pid| (*role, Usage::of(*pid)))).collect(),
        )
    }

    pub(super) fn read(&mut self) -> Reading {
        let processes = self.0.iter_mut().map(|(_, usage)| (usage.cpu_ns(), usage.memory_mib())).collect();
        Reading {
            at: Instant::now(),
            processes,
            loopback_bytes: first_number("/sys/class/net/lo/statistics/tx_bytes"),
        }
    }
}

impl Reading {
    /// How many cores a process has used since an earlier reading.
    pub(super) fn cores(&self, before: &Reading, process: usize) -> f64 {
        self.processes[process].0.saturating_sub(before.processes[process].0) as f64
            / (self.at - before.at).as_nanos() as f64
    }
}

/// Of a file of the kernel; 0 if there is none.
pub(super) fn first_number(file: &str) -> f64 {
    fs::read_to_string(file).ok().and_then(|text| text.split_whitespace().next()?.parse().ok()).unwrap_or(0.0)
}

/// The series of all these processes that run.
pub(super) fn metrics<'a>(of: impl IntoIterator<Item = &'a Process>) -> anyhow::Result<Metrics> {
    let mut text = String::new();
    for process in of.into_iter().filter(|process| process.pid().is_some()) {
        let response = Client::new(process.health).get("localhost", "/metrics");
        text += &String::from_utf8_lossy(
            &response.with_context(|| format!("/metrics of {}", process.name))?.body,
        );
    }
    Ok(Metrics::parse(&text))
}

/// Bytes of all Raft entries so far: those of the replica that has applied most.
pub(super) fn raft_bytes(hub: &LocalHub) -> anyhow::Result<f64> {
    let most = |most: f64, one| Ok(most.max(metrics([one])?.sum("fleetgate_replicated_bytes_total")));
    hub.distributors.iter().try_fold(0.0, most)
}
