//! Runs as tables for people.

use super::args::Shape;
use super::record::{ColdStart, HUB, Record, Recovery, Wire};
use crate::text_table::{align, cell, checks_table};

fn table(heading: &str, rows: impl IntoIterator<Item = Vec<String>>) -> String {
    let heading = heading.split(", ").map(str::to_owned).collect();
    align(&std::iter::once(heading).chain(rows).collect::<Vec<_>>()) + "\n"
}

fn row(name: impl ToString, figures: impl IntoIterator<Item = impl Into<Option<f64>>>) -> Vec<String> {
    std::iter::once(name.to_string()).chain(figures.into_iter().map(|figure| cell(figure.into()))).collect()
}

/// All figures of a run.
pub(super) fn of_run(record: &Record) -> String {
    let Shape { clusters, gateways, routes, services, endpoints, proxies, .. } = record.shape;
    let Shape { translators, distributors, nats, partitions, .. } = record.shape;
    let ColdStart { hub_s, clusters_s, proxies_s, raft_bytes, .. } = record.cold_start;
    let Record { changes_per_s, updates_per_s, duration_s, load_average, .. } = record;
    let mut text = format!(
        "{clusters} clusters, {gateways} Gateways, {routes} routes, {services} Services, {endpoints} endpoints, {proxies} proxies\n\
         {nats} NATS servers, {translators} translators, {distributors} distributors, {partitions} partitions\n\
         cold start: hub {hub_s:.1} s, clusters {clusters_s:.1} s, proxies {proxies_s:.1} s; {raft_bytes} bytes through Raft\n\
         {changes_per_s:.0} changes and {updates_per_s:.0} xDS updates a second for {duration_s} s; load average {load_average}\n\n"
    );
    let hops =
        record.hops.iter().map(|of| row(of.hop, [of.samples as f64, of.p50_ms, of.p99_ms, of.p999_ms]));
    text += &table("until, samples, p50 ms, p99 ms, p99.9 ms", hops);
    let processes = record.processes.iter().map(|of| {
        let a_cluster = (of.rss_mib - of.empty_mib) / clusters as f64;
        let figures = [of.rss_mib, of.peak_mib, a_cluster, of.idle_cores * 100.0, of.cores * 100.0];
        row(of.role, figures.map(Some).into_iter().chain([of.cpu_ms_per_change]))
    });
    text += &table("process, MiB, peak MiB, MiB a cluster, idle CPU %, CPU %, CPU ms a change", processes);
    if let Some(Wire { event, raft, raft_if_hashes, watch, xds, loopback }) = record.bytes_per_change {
        let bytes = row("a change", [event, raft, raft_if_hashes, watch, xds, loopback]);
        text += &table("bytes, event, Raft, Raft if hashes, watch, xDS, all of loopback", [bytes]);
    }
    for of @ Recovery { incident, .. } in &record.recoveries {
        let counts = [of.moved_partitions, of.responses, of.xds_bytes].map(|count| count as f64);
        let figures = row(format!("{incident:?}"), [of.seconds, of.raft_bytes].into_iter().chain(counts));
        text += &table("incident, seconds, Raft bytes, partitions moved, xDS updates, xDS bytes", [figures]);
    }
    text += &checks_table(&record.checks());
    text.extend(record.wrong.iter().map(|(what, count)| format!("wrong: {count} x {what}\n")));
    text.extend(record.retried.iter().map(|(what, count)| format!("tried again: {count} x {what}\n")));
    text
}

/// A line for each run.
pub(super) fn of_sweep(flag: &str, runs: &[(usize, Record)]) -> String {
    let rows = runs.iter().map(|(value, record)| {
        let acked = record.hop("acked");
        let first = [Some(record.changes_per_s), acked.map(|of| of.p50_ms), acked.map(|of| of.p99_ms)];
        row(
            value,
            [first, HUB.map(|role| record.cpu(role)), HUB.map(|role| Some(record.memory(role)))].concat(),
        )
    });
    let roles = HUB.join(", ");
    table(&format!("{flag}, changes/s, p50 ms, p99 ms, CPU ms a change: {roles}, MiB: {roles}"), rows)
}
