//! What routes cost in one process, by part: bytes that stay, allocations and CPU time; then the same for changes.
//!
//! `cargo run --release -p shard --example footprint -- [ROUTES [CHANGES]]`. Each route has a host of its own, a
//! hundred share a Service. No proxy is connected. The log is made in `TMPDIR`, and removed again. Last comes
//! a cluster of few routes and many endpoints.

use std::alloc::System;
use std::error::Error;
use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;
use cpu_time::ProcessTime;
use distribute::{Distributor, PrivateKeys};
use proto::{Change, ClusterId, Epoch, Event, Kind, PrivateKeyRef, ResourceKey};
use stats_alloc::{INSTRUMENTED_SYSTEM, StatsAlloc};
use store::{EventLog, SledLog};
use translate::{Engine, Env};

#[global_allocator]
static ALLOCATOR: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

/// Events of one batch of the first listing.
const BATCH: usize = 4096;
/// Events of one append.
const APPEND: usize = 256;
const ROUTES_OF_A_SERVICE: usize = 100;

struct NoKeys;

impl PrivateKeys for NoKeys {
    fn private_key(&self, _: &PrivateKeyRef) -> Option<Bytes> {
        None
    }
}

/// What something has taken so far.
#[derive(Clone, Copy, Default)]
struct Cost {
    /// Bytes that are still allocated.
    bytes: i64,
    allocations: usize,
    nanos: i64,
}

impl Cost {
    fn now() -> Cost {
        let stats = ALLOCATOR.stats();
        Cost {
            bytes: stats.bytes_allocated as i64 - stats.bytes_deallocated as i64,
            allocations: stats.allocations + stats.reallocations,
            nanos: ProcessTime::now().as_duration().as_nanos() as i64,
        }
    }

    fn add_since(&mut self, before: Cost) {
        let now = Cost::now();
        self.bytes += now.bytes - before.bytes;
        self.allocations += now.allocations - before.allocations;
        self.nanos += now.nanos - before.nanos;
    }
}

/// The parts of a process.
struct Parts {
    log: SledLog,
    engine: Engine,
    distributor: Distributor,
    costs: [(&'static str, Cost); 4],
}

impl Parts {
    fn open(dir: &Path) -> Result<Parts, store::Error> {
        let (tell, _) = tokio::sync::mpsc::unbounded_channel();
        Ok(Parts {
            log: SledLog::open(dir)?,
            engine: Engine::new(Env::default()),
            distributor: Distributor::new(distribute::Options::default(), Arc::new(NoKeys), tell),
            costs: ["payloads", "log", "engine", "distributor"].map(|part| (part, Cost::default())),
        })
    }

    /// Takes events through all parts.
    async fn take(&mut self, make: impl FnOnce() -> Vec<Event>) -> Result<(), store::Error> {
        let [(_, payloads), (_, log), (_, engine), (_, distributor)] = &mut self.costs;
        let before = Cost::now();
        let events = make();
        payloads.add_since(before);
        let before = Cost::now();
        for part in events.chunks(APPEND) {
            self.log.append(part).await?;
        }
        log.add_since(before);
        let before = Cost::now();
        let delta = self.engine.apply(self.log.head().await?, &events);
        engine.add_since(before);
        let before = Cost::now();
        self.distributor.publish(&delta);
        distributor.add_since(before);
        let before = Cost::now();
        drop(delta);
        engine.add_since(before);
        let before = Cost::now();
        drop(events);
        payloads.add_since(before);
        Ok(())
    }

    /// Prints the costs since the last time, for each of so many.
    fn print(&mut self, what: &str, count: usize) {
        println!("{what:24} bytes kept  allocations  CPU µs");
        let mut sum = Cost::default();
        for (part, cost) in &mut self.costs {
            row(part, *cost, count);
            sum.bytes += cost.bytes;
            sum.allocations += cost.allocations;
            sum.nanos += cost.nanos;
            *cost = Cost::default();
        }
        row("all", sum, count);
    }
}

fn row(part: &str, cost: Cost, count: usize) {
    let each = |number: f64| number / count as f64;
    println!(
        "  {part:22} {:10.0}  {:11.1}  {:6.1}",
        each(cost.bytes as f64),
        each(cost.allocations as f64),
        each(cost.nanos as f64 / 1000.0)
    );
}

fn event(kind: Kind, name: &str, version: usize, rest: &str) -> Event {
    let (group, short) = (kind.group(), kind.kind());
    let api = if group.is_empty() { "v1".to_owned() } else { format!("{group}/v1") };
    let json = format!(
        r#"{{"apiVersion":"{api}","kind":"{short}","metadata":{{"creationTimestamp":"2026-01-01T00:00:00Z","name":"{name}","namespace":"default"}},{rest}}}"#
    );
    let namespace = if kind.is_cluster_scoped() { "" } else { "default" };
    Event {
        key: ResourceKey::local(kind, namespace, name),
        uid: format!("00000000-0000-0000-0000-{name:0>12}").into(),
        resource_version: format!("{version:032}").into(),
        generation: version as i64,
        change: Change::Upsert(json.into()),
        ..Event::synced(ClusterId::LOCAL, Kind::SERVICE, Epoch(1), Epoch(0), 1)
    }
}

fn route(number: usize, version: usize) -> Event {
    let service = number / ROUTES_OF_A_SERVICE;
    let rest = format!(
        r#""spec":{{"hostnames":["r{number:06}.example.com"],"parentRefs":[{{"name":"load"}}],"rules":[{{"backendRefs":[{{"name":"s{service:04}","port":80}}],"filters":[{{"responseHeaderModifier":{{"set":[{{"name":"x-edit","value":"{version}"}}]}},"type":"ResponseHeaderModifier"}}],"matches":[{{"path":{{"type":"PathPrefix","value":"/"}}}}]}}]}}"#
    );
    event(Kind::HTTP_ROUTE, &format!("r{number:06}"), version, &rest)
}

fn service(number: usize) -> Event {
    let rest = r#""spec":{"ports":[{"name":"http","port":80,"protocol":"TCP","targetPort":8080}]}"#;
    event(Kind::SERVICE, &format!("s{number:04}"), 1, rest)
}

fn slice(number: usize, version: usize, endpoints: usize) -> Event {
    let endpoint = |host| {
        format!(
            r#"{{"addresses":["10.{}.{}.{host}"],"conditions":{{"ready":true,"serving":true,"terminating":false}},"zone":"eu-west-1a"}}"#,
            number / 256,
            number % 256
        )
    };
    let endpoints = (1..=endpoints).map(endpoint).collect::<Vec<_>>().join(",");
    let port = 1024 + version % 60_000;
    let rest = format!(
        r#""addressType":"IPv4","endpoints":[{endpoints}],"ports":[{{"name":"http","port":{port},"protocol":"TCP"}}]"#
    );
    let mut event = event(Kind::ENDPOINT_SLICE, &format!("s{number:04}-1"), version, &rest);
    if let Change::Upsert(json) = &mut event.change {
        let label = format!(r#""labels":{{"kubernetes.io/service-name":"s{number:04}"}},"name":"#);
        *json = String::from_utf8_lossy(json)
            .replacen(r#""name":"#, &label, 1)
            .into_bytes()
            .into_boxed_slice()
            .into();
    }
    event
}

fn gateway() -> Vec<Event> {
    let class = r#""spec":{"controllerName":"fleetgate.dev/gateway"}"#;
    let gateway = r#""spec":{"gatewayClassName":"fleetgate","listeners":[{"name":"http","port":8080,"protocol":"HTTP"}]}"#;
    vec![event(Kind::GATEWAY_CLASS, "fleetgate", 1, class), event(Kind::GATEWAY, "load", 1, gateway)]
}

/// Memory of this process in KiB, as Linux tells it.
fn resident() -> f64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    line.and_then(|line| line.trim().trim_end_matches(" kB").parse().ok()).unwrap_or_default()
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let mut args = std::env::args().skip(1).map(|text| text.parse::<usize>());
    let routes = args.next().unwrap_or(Ok(10_000))?;
    let changes = args.next().unwrap_or(Ok(2000))?;
    let dir = tempfile::tempdir()?;
    let mut parts = Parts::open(&dir.path().join("routes"))?;
    let services = routes.div_ceil(ROUTES_OF_A_SERVICE);
    parts.take(gateway).await?;
    parts.take(|| (0..services).flat_map(|number| [service(number), slice(number, 1, 1)]).collect()).await?;
    for first in (0..routes).step_by(BATCH) {
        parts.take(|| (first..routes.min(first + BATCH)).map(|number| route(number, 1)).collect()).await?;
    }
    parts.print(&format!("each of {routes} routes"), routes);
    println!("  resident: {:.0} bytes a route", resident() * 1024.0 / routes as f64);
    if changes == 0 {
        // All that is kept is there at the end, for heap profilers.
        std::mem::forget(parts);
        return Ok(());
    }
    for change in 0..changes {
        parts.take(|| vec![slice(change % services, change + 2, 1)]).await?;
    }
    parts.print("a change of endpoints", changes);
    for change in 0..changes {
        parts.take(|| vec![route(change * 7919 % routes, change + 2)]).await?;
    }
    parts.print("a change of a route", changes);
    drop(parts);
    Ok(cluster(Parts::open(&dir.path().join("cluster"))?).await?)
}

/// Services with a route each, and their endpoints.
async fn cluster(mut parts: Parts) -> Result<(), store::Error> {
    const SERVICES: usize = 300;
    const ENDPOINTS: usize = 4000;
    let objects = |number| {
        let endpoints = (ENDPOINTS + number) / SERVICES;
        [service(number), slice(number, 1, endpoints), route(number * ROUTES_OF_A_SERVICE, 1)]
    };
    parts.take(gateway).await?;
    parts.take(|| (0..SERVICES).flat_map(objects).collect()).await?;
    parts.print(&format!("each of {ENDPOINTS} endpoints"), ENDPOINTS);
    Ok(())
}
