//! `fleetgate status`, and `fleetgate hub remove-replica`

use std::time::Duration;

use hub::inspection::{ClusterStatus, FleetStatus, REMOVE_REPLICA};
use serde_json::Value;

use super::get::text;
use super::print;
use super::table::align;
use crate::args::{Form, HubAccess, Status};
use crate::client::Hub;
use crate::yaml::to_yaml;

pub(super) async fn run(args: Status) -> anyhow::Result<()> {
    let status = Hub::new(&args.access.hub, &args.access.credentials)?.status(args.cluster.as_ref()).await?;
    match args.output {
        Some(Form::Json) => print(&(serde_json::to_string_pretty(&status)? + "\n")),
        Some(Form::Yaml) => print(&to_yaml(&serde_json::to_value(&status)?)),
        None => print(&tables(&status)),
    }
}

pub(super) async fn remove_replica(address: String, access: HubAccess) -> anyhow::Result<()> {
    Hub::new(&access.hub, &access.credentials)?.ask::<()>(REMOVE_REPLICA, address.clone()).await?;
    print(&format!("distributor {address} is removed\n"))
}

fn tables(status: &FleetStatus) -> String {
    let clusters = status.clusters.iter().map(|cluster| {
        let synced = proxies(cluster).filter(|proxy| proxy["state"] == "SYNCED").count();
        let stale =
            cluster.stale_millis.map(|millis| format!("{:.1}s", Duration::from_millis(millis).as_secs_f64()));
        let ClusterStatus { name, state, partition, revision, agents, .. } = cluster;
        let proxies = format!("{synced}/{}", proxies(cluster).count());
        cells([name, state, &or_dash(stale), partition, revision, &agents.len(), &proxies])
    });
    let partitions = status.partitions.iter().map(|one| {
        cells([
            &one.partition,
            &or_dash(one.owner.as_ref()),
            &one.epoch,
            &or_dash(one.leader.as_ref()),
            &one.clusters,
        ])
    });
    let replicas = status.replicas.iter().map(|one| cells([&one.address, &one.leads, &or_dash(one.lag)]));
    let proxies = status.clusters.iter().flat_map(|cluster| {
        proxies(cluster).map(|proxy| {
            let of = |field: &str| text(&proxy[field]);
            [
                cluster.name.clone(),
                of("gateway"),
                of("id"),
                of("state"),
                of("ackedRevision"),
                of("currentRevision"),
            ]
        })
    });
    let tables = [
        table(["CLUSTER", "STATE", "STALENESS", "PARTITION", "REVISION", "AGENTS", "PROXIES"], clusters),
        table(["PARTITION", "OWNER", "EPOCH", "LEADER", "CLUSTERS"], partitions),
        table(["REPLICA", "LEADS", "LAG"], replicas),
        table(["CLUSTER", "GATEWAY", "PROXY", "STATE", "ACKED", "CURRENT"], proxies),
    ];
    status.problems.iter().fold(tables.join("\n"), |text, problem| format!("{text}\n{problem}\n"))
}

/// Those that are connected.
fn proxies(cluster: &ClusterStatus) -> impl Iterator<Item = &Value> {
    cluster
        .agents
        .iter()
        .flat_map(|agent| &agent.heartbeat.proxies)
        .filter(|proxy| proxy["connected"] == true)
}

fn table<const N: usize>(header: [&str; N], rows: impl Iterator<Item = [String; N]>) -> String {
    align(&std::iter::once(header.map(str::to_owned)).chain(rows).map(Vec::from).collect::<Vec<_>>())
}

fn cells<const N: usize>(cells: [&dyn ToString; N]) -> [String; N] {
    cells.map(ToString::to_string)
}

fn or_dash(value: Option<impl ToString>) -> String {
    value.map_or_else(|| "-".to_owned(), |value| value.to_string())
}
