//! What a fleet has to get over, and what that takes.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use loadtest::local_hub::LocalHub;
use serde_json::Value;

use super::args::Incident;
use super::clusters::{Clusters, PATIENCE};
use super::content::Object;
use super::readings::raft_bytes;
use super::record::Recovery;
use super::tally::unix_nanos;
use crate::process::check_interrupt;

const PODS: usize = 500;
/// For what is under way and awaited by nobody.
const AFTERMATH: Duration = Duration::from_secs(1);

pub(super) fn cause(
    incident: Incident,
    hub: &mut LocalHub,
    clusters: &mut Clusters,
) -> anyhow::Result<Recovery> {
    if let Incident::Reconnect = incident {
        clusters.online.send_replace(false);
        std::thread::sleep(AFTERMATH);
        change_every_gateway(clusters);
        clusters.wait("publishes", |tally| tally.unpublished)?;
        std::thread::sleep(AFTERMATH);
    }
    clusters.counts();
    let (before, mut begun, mut moved_partitions) = (raft_bytes(hub)?, Instant::now(), 0);
    match incident {
        Incident::Rollout => {
            let (cluster, now) = (&mut clusters.all[0], unix_nanos());
            (0..PODS).for_each(|pod| cluster.change(Object::Slice(pod % cluster.content.services), now));
        }
        Incident::Reconnect => drop(clusters.online.send_replace(true)),
        Incident::LoseTranslator => (begun, moved_partitions) = lose_translator(hub, clusters)?,
    }
    clusters.settle()?;
    let seconds = begun.elapsed().as_secs_f64();
    std::thread::sleep(AFTERMATH);
    let (counts, raft_bytes) = (clusters.counts(), raft_bytes(hub)? - before);
    // Every proxy must still be served.
    change_every_gateway(clusters);
    clusters.settle()?;
    Ok(Recovery {
        incident,
        seconds,
        moved_partitions,
        raft_bytes,
        responses: counts.responses,
        xds_bytes: counts.xds_bytes,
        resent_bytes: counts.resent_bytes,
    })
}

fn change_every_gateway(clusters: &mut Clusters) {
    for cluster in &mut clusters.all {
        (0..cluster.content.gateways)
            .for_each(|service| cluster.change(Object::Slice(service), unix_nanos()));
    }
}

/// Kills one, and waits until the distributors have heard a new owner of each of its partitions. Gives the time of
/// the kill, and the number of these.
fn lose_translator(hub: &mut LocalHub, clusters: &Clusters) -> anyhow::Result<(Instant, usize)> {
    clusters.progress.set_message("takeover");
    let partitions = |hub: &LocalHub| {
        anyhow::Ok(serde_json::from_value::<Vec<Value>>(hub.status()?["partitions"].take())?)
    };
    let before = partitions(hub)?;
    let owned =
        |name: &str| Vec::from_iter((0..before.len()).filter(|number| before[*number]["owner"] == name));
    let lost =
        hub.translators.iter_mut().max_by_key(|one| owned(&one.name).len()).context("no translator")?;
    let (moved, begun) = (owned(&lost.name), Instant::now());
    lost.kill();
    loop {
        std::thread::sleep(Duration::from_millis(250));
        let now = partitions(hub)?;
        if moved.iter().all(|number| now[*number]["epoch"] != before[*number]["epoch"]) {
            return Ok((begun, moved.len()));
        }
        check_interrupt()?;
        ensure!(begun.elapsed() < PATIENCE, "nobody takes the lost translator's partitions: {now:?}");
    }
}
