//! Faults of a fleet, under traffic and while objects change: `cargo xtask chaos`.
//!
//! Each ends alike: no request has failed, every route that was ever written is served, and each distributor has what
//! a translation from scratch gives. Cluster `west` is an island only as it starts, so that none hides a fault of the hub.

mod disks;
mod islands;
mod nats;
mod processes;

use std::time::{Duration, Instant};

use loadtest::backend::{Backend, Options};
use serde_json::Value;
use tokio::time::sleep;

use super::cable::Cable;
use super::scene::{Fleet, NO_ISLAND, REPLICATED, is_island, sent};
use crate::harness::{Ask, Instance, Scene, Traffic, backend_service, until};

const PACE: Duration = Duration::from_millis(20);
const EDIT_EVERY: Duration = Duration::from_millis(250);

/// One cluster, with a backend that a steady route leads to.
struct Cluster {
    name: &'static str,
    agent: Instance,
    pod: Backend,
    /// Routes `r1` to this one were written, each for a host of its name.
    routes: usize,
}

impl Cluster {
    async fn join(fleet: &Fleet, name: &'static str, flags: &[&str]) -> Cluster {
        let module = format!("--proxy-module={}", needs::built("libfleetgate_proxy.so").unwrap().display());
        let agent = fleet.join(name, &[flags, &["--keep-envoys", &module]].concat()).await;
        let pod = Backend::start(Options::named("web")).await.unwrap();
        agent.write("web.yaml", &backend_service("shop", "web", &pod));
        let mut cluster = Cluster { name, agent, pod, routes: 0 };
        cluster.edit();
        cluster.serves(1).await;
        cluster
    }

    /// Adds a route, changes one, and lets one come or go.
    fn edit(&mut self) {
        self.routes += 1;
        let (scene, number) = (Scene::on(&self.agent, "shop"), self.routes);
        let route = |name: &str, host: &str| {
            scene.route_for(name, &format!("[{host}]"), "- backendRefs: [{name: web, port: 80}]\n")
        };
        let changing = route("changed", &format!("c{number}")) + &route(&format!("brief{number}"), "brief");
        self.agent.write("changing.yaml", &changing);
        self.agent.write(&format!("r{number}.yaml"), &route(&format!("r{number}"), &format!("r{number}")));
    }

    async fn answers(&self, host: &str, status: u16) {
        Scene::on(&self.agent, "shop").expect(&Ask::get(host, "/"), |answer| answer.status == status).await;
    }

    async fn serves(&self, route: usize) {
        self.answers(&format!("r{route}"), 200).await;
    }

    /// Another pod takes the place of the backend, which ends once the proxy has left it.
    async fn move_pod(&mut self, traffic: &Traffic) {
        let pod = Backend::start(Options::named("web")).await.unwrap();
        self.agent.write("web.yaml", &backend_service("shop", "web", &pod));
        until("the proxy has left the old pod", async || {
            let clusters =
                String::from_utf8(self.agent.envoy_text("infra_shared", "/clusters").await.to_vec()).unwrap();
            if clusters.contains(&format!("{}::", self.pod.addr)) { Err(self.agent.log()) } else { Ok(()) }
        })
        .await;
        traffic.more(20).await;
        self.pod = pod;
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        if std::thread::panicking() {
            println!("== {}\n{}", self.name, self.agent.log());
        }
    }
}

struct Chaos {
    fleet: Fleet,
    /// Behind the cable; an island after two seconds.
    east: Cluster,
    west: Cluster,
    cable: Cable,
    traffic: [Traffic; 2],
    /// The longest that an edit took until the hub had served it.
    slowest: Duration,
}

impl Chaos {
    async fn start() -> Option<Chaos> {
        let (fleet, cable) = (Fleet::start(REPLICATED)?, Cable::default());
        let hub = format!("--hub={}", cable.to(fleet.hub.addresses()).await);
        let nats = format!("--nats={}", cable.to(fleet.hub.nats.urls()).await);
        let east = Cluster::join(&fleet, "east", &[&hub, &nats, "--island-after=2s"]).await;
        let west = Cluster::join(&fleet, "west", &[NO_ISLAND]).await;
        let steady = Ask::get("r1", "/");
        let traffic = [
            Traffic::paced(east.agent.http, &steady, PACE).await,
            Traffic::paced(west.agent.http, &steady, PACE).await,
        ];
        Some(Chaos { fleet, east, west, cable, traffic, slowest: Duration::ZERO })
    }

    fn edit(&mut self) {
        self.east.edit();
        self.west.edit();
    }

    /// Lets a fault last, while both clusters change.
    async fn churn(&mut self, seconds: u64) {
        let end = Instant::now() + Duration::from_secs(seconds);
        while Instant::now() < end {
            sleep(EDIT_EVERY).await;
            self.edit();
        }
    }

    /// Waits until one more edit of each cluster has come through the hub, and is ACKed.
    async fn recover(&mut self) {
        let begun = Instant::now();
        self.edit();
        for cluster in [&mut self.west, &mut self.east] {
            cluster.serves(cluster.routes).await;
            cluster.answers(&format!("c{}", cluster.routes), 200).await;
            is_island(&cluster.agent, false).await;
            cluster.agent.ready().await;
        }
        self.slowest = self.slowest.max(begun.elapsed());
    }

    async fn sent(&self) -> f64 {
        sent(&self.east.agent).await + sent(&self.west.agent).await
    }

    /// The partition of `west`, once it has an owner and a leader.
    async fn partition(&self) -> Value {
        let number = usize::from(
            store::jetstream::partition_of(&proto::ClusterId("west".into()), REPLICATED.partitions).0,
        );
        let is_led = |status: &Value| {
            ["owner", "leader"].iter().all(|who| status["partitions"][number][who].is_string())
        };
        self.fleet.status(is_led).await["partitions"][number].take()
    }

    /// The places of its translator and of its Raft leader.
    async fn owner_and_leader(&self) -> (usize, usize) {
        let (partition, hub) = (self.partition().await, &self.fleet.hub);
        let owner = hub.translators.iter().position(|one| partition["owner"] == one.name);
        (owner.unwrap(), hub.distributors.iter().position(|one| partition["leader"] == one.name).unwrap())
    }

    /// Waits until each distributor has all.
    async fn is_level(&self) {
        for cluster in [&self.east, &self.west] {
            self.fleet.has_directory(cluster.name, &cluster.agent).await;
        }
    }

    async fn end(mut self, figure: &str) {
        self.recover().await;
        self.is_level().await;
        self.fleet.hub.wait_ready().unwrap();
        for cluster in [&self.east, &self.west] {
            for route in 1..cluster.routes {
                cluster.serves(route).await;
                cluster.answers(&format!("c{route}"), 404).await;
            }
            assert!(!(cluster.agent.log() + &self.fleet.hub.logs()).contains("panicked"));
        }
        let mut requests = 0;
        for traffic in self.traffic {
            requests += traffic.stop_with_only(&[(200, "web")]).await;
        }
        let (edits, slowest) = (self.east.routes + self.west.routes, self.slowest.as_secs_f64());
        let more = if figure.is_empty() { "" } else { "; " };
        println!(
            "figure: 0 of {requests} requests failed, 0 of {edits} edits lost, back in {slowest:.1} s{more}{figure}"
        );
    }
}

/// Rounds or seconds: fewer in the quick cut.
fn amount(full: u64, quick: u64) -> u64 {
    if std::env::var_os("FLEETGATE_QUICK").is_some() { quick } else { full }
}
