//! `fleetgate agent --kubernetes`, held against `standalone --kubernetes`, with a real API server and a real Envoy.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use proto::{Change, ClusterId, Epoch, Event, Kind, Put, ResourceKey};
use serde_json::{Value, json};

use super::scene::{Fleet, NO_ISLAND, SMALL};
use crate::harness::{Ask, Bed, Program, Traffic, ask, patch, sum_of, until};
use crate::kubernetes::{INSIDE, PORT, answers, edits_are_live, fleetgate, served, statuses_are_written};

const ADMIN: u16 = 19000;

#[test]
fn a_cluster_gets_the_same_bytes_from_a_fleet_as_alone() {
    let (Some(_), Some(bed)) = (needs::nats_server(), Bed::up()) else { return };
    bed.run_test("fleet::in_kubernetes::inside_a_bed", INSIDE);
}

/// A replica with a fresh state. The proxy knows the one whose number is 0.
fn agent(dir: &Path, flags: &[String], number: u16) -> Program {
    let mut command = Command::new(env!("CARGO_BIN_EXE_fleetgate"));
    command.args(["agent", "--xds-service=127.0.0.1:18000", NO_ISLAND]).args(flags);
    for (flag, port) in [("xds-listen", 18000), ("admin", ADMIN), ("health", 8081), ("replica-listen", 18005)]
    {
        command.arg(format!("--{flag}=127.0.0.1:{}", port + number));
    }
    Program::start(
        command.arg("--state-dir").arg(dir.join(format!("agent-{number}"))),
        &dir.join("agent.log"),
    )
}

async fn page(path: &str) -> String {
    until(path, async || match ask(ADMIN, &Ask::get("localhost", path)).await? {
        answer if answer.status == 200 => Ok(String::from_utf8_lossy(&answer.body).into_owned()),
        answer => Err(format!("{answer:?}")),
    })
    .await
}

/// A translation from scratch of what `standalone` has read of the cluster.
async fn from_scratch() -> Vec<Put> {
    page("/readyz").await;
    let event = |line: &str| {
        let line: Value = serde_json::from_str(line).unwrap();
        let text = |field: &str| line[field].as_str().unwrap_or_default();
        let change = match text("change") {
            "upsert" => Change::Upsert(line["object"].to_string().into()),
            _ => Change::Delete,
        };
        let key = ResourceKey::local(Kind(text("kind").into()), text("namespace"), text("name"));
        let blank = Event::synced(ClusterId::LOCAL, key.kind.clone(), Epoch(0), Epoch(0), 0);
        Event { key, change, resource_version: text("resourceVersion").into(), ..blank }
    };
    translate::translate(page("/log").await.lines().map(event), &translate::Env::pods())
        .puts
        .into_values()
        .collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "a part of another test"]
async fn inside_a_bed() {
    let Some(dir) = needs::started_by_another_test(INSIDE) else { return };
    let mut fleet = Fleet::start(SMALL).unwrap();
    let flags = fleet.invite("east").await;
    let [alone, _echo, _envoy] = served(&dir).await;
    let expected = from_scratch().await;
    let traffic = Traffic::paced(PORT, &Ask::get("a.example.com", "/hello"), Duration::from_millis(10)).await;
    alone.end();

    let synced = |status: &Value, agents: usize| {
        let east = &status["clusters"][0];
        east["state"] == "SYNCED" && east["agents"][agents - 1]["standing"]["listed"] == true
    };
    let leader = agent(&dir, &flags, 1);
    fleet.has("east", &expected).await;
    let follower = agent(&dir, &flags, 0);
    page("/readyz").await;
    fleet.status(|status| synced(status, 2)).await;
    assert_eq!(sum_of(&page("/metrics").await, "fleetgate_xds_resources_total"), 0.0, "nothing is resent");
    statuses_are_written().await;
    edits_are_live().await;
    let metrics = page("/metrics").await;
    assert_eq!(
        ["fleetgate_island", "fleetgate_published_events_total"].map(|name| sum_of(&metrics, name)),
        [0.0; 2]
    );

    // Everything is killed but the replica that the proxy knows, which then leads and publishes.
    drop(leader);
    fleet.hub.nats.restart(0).unwrap();
    fleet.hub.translators[0].restart().unwrap();
    fleet.hub.distributors[0].restart().unwrap();
    patch("httproute", "echo", &[], &json!({"spec": {"hostnames": ["a.example.com", "b.example.com"]}}));
    answers("b.example.com", 200).await;
    follower.end();
    std::fs::remove_dir_all(dir.join("state")).unwrap();
    let _alone = fleetgate(&dir);
    fleet.has("east", &from_scratch().await).await;
    println!("figure: 0 of {} requests failed", traffic.stop_with_only(&[(200, "blue")]).await);
}
