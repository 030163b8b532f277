//! One run: a hub starts, the clusters come, changes are made, something happens.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, anyhow};
use indicatif::ProgressBar;
use loadtest::local_hub::{LocalHub, Size};

use super::args::{FleetLoad, Shape};
use super::clusters::Clusters;
use super::incident;
use super::readings::{Processes, Reading, first_number, metrics, raft_bytes};
use super::record::{Cost, Hop, Record, Wire};
use super::tally::{Counts, lock};
use super::witness::Witnesses;
use crate::metrics::Metrics;
use crate::programs::Programs;
use crate::stats::{percentile, percentile_of_buckets};

/// How long the loaded fleet is watched while it is idle.
const IDLE: Duration = Duration::from_secs(2);
/// Longer than the pause between two partitions that are handed on.
const BALANCED: Duration = Duration::from_millis(2500);

struct Run<'a> {
    load: &'a FleetLoad,
    hub: LocalHub,
    processes: Processes,
    record: Record,
}

/// Runs that differ in nothing but their rate share a fleet; the incidents follow the last.
pub(super) fn measure(
    programs: &Programs,
    nats_server: &Path,
    load: &FleetLoad,
    shapes: &[Shape],
    progress: &ProgressBar,
) -> anyhow::Result<Vec<Record>> {
    let shape = shapes[0];
    let Shape { nats, translators, distributors, partitions, .. } = shape;
    let size =
        Size { nats, translators, distributors, partitions: partitions.try_into().context("--partitions")? };
    let begun = Instant::now();
    let hub = LocalHub::start(&programs.fleetgate, nats_server, size)?;
    let mut record = Record { shape, duration_s: load.duration.as_secs(), ..Record::default() };
    record.cold_start.hub_s = begun.elapsed().as_secs_f64();
    let mut run = Run { load, processes: Processes::of(&hub), hub, record };
    let ended = run.phases(programs, shapes, progress);
    if ended.is_err() || programs.keep {
        progress.suspend(|| eprintln!("{}", run.hub.logs()));
    }
    ended
}

impl Run<'_> {
    fn phases(
        &mut self,
        programs: &Programs,
        shapes: &[Shape],
        progress: &ProgressBar,
    ) -> anyhow::Result<Vec<Record>> {
        let mut witnesses = Witnesses::start(programs, &self.hub, self.load)?;
        self.wait_balanced()?;
        let empty = self.processes.read();
        let mut clusters = self.cold_start(programs, progress)?;
        progress.set_message("idle");
        std::thread::sleep(IDLE / 2);
        let Record { duration_s, cold_start, .. } = self.record;
        let mut records = Vec::new();
        for (number, &shape) in shapes.iter().enumerate() {
            self.record = Record { shape, duration_s, cold_start, ..Record::default() };
            self.churn(&mut clusters, &mut witnesses, &empty)?;
            for &incident in self.load.incident.iter().filter(|_| number + 1 == shapes.len()) {
                self.record.recoveries.push(incident::cause(incident, &mut self.hub, &mut clusters)?);
            }
            self.record.wrong = witnesses.wrong();
            self.record.retried = std::mem::take(&mut lock(&clusters.tally).retried);
            records.push(std::mem::take(&mut self.record));
        }
        Ok(records)
    }

    /// The first translator takes all partitions, and hands them on one at a time.
    fn wait_balanced(&self) -> anyhow::Result<()> {
        let owned = |one| metrics([one]).map(|said| said.sum("fleetgate_owned_partitions"));
        let (mut last, mut moved) = (Vec::new(), Instant::now());
        while self.hub.translators.len() > 1 && moved.elapsed() < BALANCED {
            crate::process::check_interrupt()?;
            let now = self.hub.translators.iter().map(owned).collect::<anyhow::Result<Vec<f64>>>()?;
            if now != last {
                (last, moved) = (now, Instant::now());
            }
            std::thread::sleep(Duration::from_millis(100));
        }
        Ok(())
    }

    fn cold_start(&mut self, programs: &Programs, progress: &ProgressBar) -> anyhow::Result<Clusters> {
        let Record { shape, cold_start, .. } = &mut self.record;
        let (before, begun) = (raft_bytes(&self.hub)?, Instant::now());
        let clusters = programs.runtime.block_on(Clusters::start(&self.hub, shape, progress.clone()))?;
        clusters.wait("clusters", |tally| shape.clusters - tally.translated)?;
        cold_start.clusters_s = begun.elapsed().as_secs_f64();
        clusters.online.send_replace(true);
        clusters.wait("proxies", |tally| shape.proxies - tally.loaded)?;
        cold_start.proxies_s = begun.elapsed().as_secs_f64() - cold_start.clusters_s;
        cold_start.raft_bytes = raft_bytes(&self.hub)? - before;
        cold_start.raft_bytes_if_hashes = cold_start.raft_bytes - clusters.counts().body_bytes as f64;
        Ok(clusters)
    }

    fn churn(
        &mut self,
        clusters: &mut Clusters,
        witnesses: &mut Witnesses,
        empty: &Reading,
    ) -> anyhow::Result<()> {
        let (load, rate) = (self.load, self.record.shape.change_rate);
        let (said, raft, idle) = (self.metrics()?, raft_bytes(&self.hub)?, self.processes.read());
        std::thread::sleep(IDLE);
        clusters.counts();
        let before = self.processes.read();
        // Asking an Envoy until it has a change takes CPU from a fleet that needs it.
        let pause = Duration::from_millis(if rate == 0 { 40 } else { 500 });
        let after = std::thread::scope(|scope| {
            let churn = scope.spawn(|| {
                clusters.churn(rate, load.duration, load.route_edits).map(|()| self.processes.read())
            });
            witnesses.watch(pause, || churn.is_finished())?;
            churn.join().map_err(|_| anyhow!("making changes panicked"))?
        })?;
        let (counts, says, raft) = (clusters.counts(), self.metrics()?, raft_bytes(&self.hub)? - raft);
        let (changes, seconds) = (counts.published.len() as f64, (after.at - before.at).as_secs_f64());
        let record = &mut self.record;
        record.load_average = first_number("/proc/loadavg");
        (record.changes_per_s, record.updates_per_s) = (changes / seconds, counts.responses as f64 / seconds);
        record.hops = hops(&counts, (&said, &says), witnesses);
        record.bytes_per_change = (rate > 0).then(|| Wire {
            event: counts.event_bytes as f64 / changes,
            raft: raft / changes,
            raft_if_hashes: (raft - counts.body_bytes as f64) / changes,
            watch: says.growth(&said, "fleetgate_watch_bytes_total", "").values().sum::<f64>() / changes,
            xds: counts.xds_bytes as f64 / changes,
            loopback: (after.loopback_bytes - before.loopback_bytes) / changes,
        });
        for (number, (role, _)) in self.processes.0.iter().enumerate() {
            let (cores, memory) = (after.cores(&before, number), after.processes[number].1);
            record.processes.push(Cost {
                role,
                idle_cores: before.cores(&idle, number),
                cores,
                cpu_ms_per_change: (rate > 0).then(|| cores * 1e3 / record.changes_per_s),
                empty_mib: empty.processes[number].1.now,
                rss_mib: memory.now,
                peak_mib: memory.peak,
            });
        }
        Ok(())
    }

    fn metrics(&self) -> anyhow::Result<Metrics> {
        metrics(self.hub.translators.iter().chain(&self.hub.distributors))
    }
}

fn hops(counts: &Counts, (before, after): (&Metrics, &Metrics), witnesses: &Witnesses) -> Vec<Hop> {
    let sampled = |hop, millis: &[f64]| Hop::new(hop, millis.len(), |p| percentile(millis, p));
    let in_hub = |hop| {
        let buckets = after.buckets(before, "fleetgate_hop_seconds_bucket", &format!("hop=\"{hop}\""));
        Hop::new(hop, buckets.last()?.1 as usize, |p| Some(percentile_of_buckets(&buckets, p)? * 1e3))
    };
    let hops = [
        sampled("published", &counts.published),
        in_hub("logged"),
        in_hub("translated"),
        in_hub("committed"),
        sampled("relayed", &counts.relayed),
        sampled("acked", &counts.acked),
        sampled("witness", &witnesses.millis(true)),
        sampled("standalone", &witnesses.millis(false)),
    ];
    hops.into_iter().flatten().collect()
}
