//! `cargo xtask fleet-demo`: a hub and three clusters in a test bed, installed by the charts, with real Envoys.

use std::path::Path;
use std::time::Duration;

use crate::demo::interrupt::Interrupt;
use crate::testbed::Bed;
use crate::{Outcome, programs, tools};

mod cluster;
mod hub;
mod traffic;

use cluster::Cluster;
use hub::Hub;

const BED: &str = "fleet";
/// The first has the hub; the last begins on the one-cluster chart.
const CLUSTERS: [&str; 3] = ["north", "east", "west"];
/// The pods of a cluster's proxies, and how often they were restarted.
const PROXIES: &str = "kubectl get pods -l app.kubernetes.io/managed-by=fleetgate --no-headers \
    -o custom-columns=NAME:.metadata.name,RESTARTS:.status.containerStatuses[*].restartCount";
const EDIT: &str = r#"kubectl patch httproute quickstart --type json -p '[{"op": "add", "path": "/spec/rules/0/filters",
    "value": [{"type": "RequestHeaderModifier", "requestHeaderModifier": {"set": [{"name": "x-demo", "value": "edited"}]}}]}]'"#;

/// Runs it; with `once` to its end, else until Ctrl-C.
pub(crate) fn run(once: bool) -> Outcome {
    tools::testbed()?;
    let fleetgate = programs::build()?.fleetgate;
    programs::build_testbed()?;
    let interrupt = Interrupt::install()?;
    let bed = Bed::with_clusters(BED, CLUSTERS.len())?;
    let clusters = std::array::from_fn(|number| Cluster {
        name: CLUSTERS[number],
        bed: bed.cluster(number),
        interrupt: &interrupt,
    });
    let shown = show(&clusters, &fleetgate).map(|hub| {
        if !once {
            println!("\nThe fleet runs until Ctrl-C. In another terminal:");
            println!("  cargo xtask testbed shell --name {BED} --cluster 1\n  {}", hub.command("status"));
            while interrupt.pause(Duration::from_secs(1)).is_ok() {}
        }
    });
    if shown.is_err() && interrupt.check().is_ok() {
        clusters.iter().for_each(Cluster::print_evidence);
    }
    let ended = bed.down();
    shown.and(ended)
}

fn show<'a>(clusters: &'a [Cluster<'a>; 3], fleetgate: &Path) -> Outcome<Hub<'a>> {
    let [north, east, west] = clusters;
    println!("\n== the hub, in cluster north");
    let hub = Hub::install(north, fleetgate)?;

    println!("\n== north and east join; west runs fleetgate on its own");
    for cluster in clusters {
        cluster.make_namespace("fleetgate-system")?;
        cluster.helm("install fleetgate-crds deploy/charts/fleetgate-crds -n fleetgate-system")?;
    }
    hub.join(north, "install", "")?;
    hub.join(east, "install", "--set replicaCount=2")?;
    west.helm("install fleetgate deploy/charts/fleetgate -n fleetgate-system")?;

    println!("\n== a Gateway in each");
    for cluster in clusters {
        cluster.show("kubectl apply -f examples/kubernetes/quickstart.yaml")?;
    }
    for cluster in clusters {
        let pod = cluster
            .until("an answer through its Gateway", || traffic::get(cluster, &traffic::address(cluster)?))?;
        println!("{}: 200 from {}", cluster.name, pod["pod"]);
    }
    hub.serves(&[north, east])?;

    println!("\n== west joins in place, under traffic, and a route is edited in each cluster");
    let proxies = west.shell(PROXIES)?;
    let requests = traffic::during(west, || {
        hub.join(west, "upgrade", "--reset-then-reuse-values")?;
        hub.serves(&[north, east, west])?;
        clusters.iter().try_for_each(|cluster| edit(&hub, cluster))
    })?;
    let after = west.shell(PROXIES)?;
    if proxies.is_empty() || after != proxies {
        return Err(format!("the proxies of west were\n{proxies}and now are\n{after}"));
    }
    println!("west: {requests} requests, 0 failed, through the same Envoy");

    hub.serves(&[north, east, west])?;
    println!("\n== fleetgate status\n{}", hub.ask("status")?);
    println!("fleet-demo: the hub serves 3 clusters");
    Ok(hub)
}

/// An island would show the edit too, so the hub must have it as well.
fn edit(hub: &Hub, cluster: &Cluster) -> Outcome {
    let (before, address) = (hub.serves(&[cluster])?, traffic::address(cluster)?);
    cluster.shell(EDIT)?;
    cluster.until("the edit at Envoy and in the hub", || {
        let answer = traffic::get(cluster, &address)?;
        if answer["headers"]["X-Demo"][0] != "edited" {
            return Err(format!("the backend saw {answer}"));
        }
        if hub.serves(&[cluster])? == before { Err("the hub has no new revision".to_owned()) } else { Ok(()) }
    })?;
    println!("{}: the backend now gets x-demo: edited", cluster.name);
    Ok(())
}
