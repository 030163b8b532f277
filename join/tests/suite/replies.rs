//! NATS does not check reply subjects. Cluster `east` aims the server's answers at what is not its own.

use async_nats::Client;
use futures_util::StreamExt;
use identity::Credentials;
use proto::{Change, Epoch, Event, Kind, Partition, ResourceKey, Revision};
use serde_json::{Value, json};
use store::jetstream::{ClusterLog, Settings, Streams, subject_of};

use crate::hub::{cluster, until};

const INVENTORY: &str = "fleet.inventory.east";
const NEXT: &str = "$JS.API.CONSUMER.MSG.NEXT.FLEET_0.agent-east";

fn event(of: &str) -> Event {
    let blank = Event::synced(cluster(of), Kind::GATEWAY, Epoch(1), Epoch(1), 0);
    let key = ResourceKey::new(cluster(of), Kind::GATEWAY, "a", "b");
    Event { key, change: Change::Upsert("{}".into()), ..blank }
}

/// The first answer that is no error.
async fn ask(client: &Client, subject: &str, body: &str) -> Value {
    let mut answer = Value::Null;
    until(async || {
        let Ok(message) = client.request(subject.to_owned(), body.to_owned().into()).await else {
            return false;
        };
        answer = serde_json::from_slice(&message.payload).unwrap();
        answer["error"].is_null()
    })
    .await;
    answer
}

/// Has an acknowledgement, an answer of the hub, a stored message and an empty status sent to `target`.
async fn aim(east: &Client, target: &str) {
    let own = "fleet.v1.0.east.a.b.c";
    let pull = json!({ "batch": 99, "no_wait": true }).to_string();
    for (subject, body) in [(own, "x"), (INVENTORY, "{}"), (NEXT, &pull), (NEXT, "{")] {
        east.publish_with_reply(subject, target.to_owned(), body.to_owned().into()).await.unwrap();
        // Later answers take the same ways, and a new consumer has messages again.
        ask(east, own, "x").await;
        ask(east, INVENTORY, "{}").await;
    }
}

async fn answers_reach_nothing_of_others(servers: usize) {
    let Some(program) = needs::nats_server() else { return };
    let dir = tempfile::tempdir().unwrap();
    identity::Hub { partitions: Some(1), ..Default::default() }.init(dir.path()).unwrap();
    let configuration = std::fs::read_to_string(dir.path().join("nats/nats.conf")).unwrap();
    let nats = needs::Nats::start(&program, dir.path(), servers, &configuration).unwrap();
    let (urls, distributor) = (nats.urls(), Credentials::open(dir.path().join("distributor")).unwrap());
    let agent = async |name, urls: &[String]| {
        let files = join::issue(&distributor, &cluster(name), &[]).unwrap();
        Credentials::new(files).unwrap().nats(urls).await.unwrap()
    };
    let hub = distributor.nats(&urls).await.unwrap();
    let mut heard = hub.subscribe("fleet.heartbeat.*").await.unwrap();
    let settings =
        Settings { partitions: 1, replicas: servers, allow_unsafe_sync: true, ..Default::default() };
    let mut streams = None;
    until(async || streams.insert(Streams::provision(hub.clone(), settings.clone()).await).is_ok()).await;
    let log = streams.unwrap().unwrap().log(Partition(0)).await.unwrap();
    let (west, events) = (ClusterLog::new(agent("west", &urls).await, cluster("west"), 1), [event("west")]);
    until(async || west.publish(&events).await.is_ok()).await;
    let history = async || log.read_of(&cluster("west"), Revision::NONE, 99).await.unwrap();
    let before = history().await;

    // An answer takes another way at the stream's leader than at other servers.
    for url in urls.chunks(1) {
        let east = agent("east", url).await;
        for target in [
            &subject_of(Partition(0), &events[0].key),
            "fleet.heartbeat.west",
            "$KV.fleetgate-leases.lease.0",
            "$JS.API.STREAM.PURGE.FLEET_0",
            "$JS.API.STREAM.DELETE.FLEET_0",
        ] {
            aim(&east, target).await;
            assert_eq!(history().await, before, "{target}");
        }
        east.publish("fleet.heartbeat.east", "".into()).await.unwrap();
        let first = tokio::time::timeout(crate::hub::DEADLINE, heard.next()).await.unwrap().unwrap();
        assert_eq!(first.subject.as_str(), "fleet.heartbeat.east");
    }
    assert_eq!(ask(&hub, "$JS.API.STREAM.INFO.KV_fleetgate-leases", "").await["state"]["messages"], 0);
    until(async || west.inventory().await.is_ok_and(|listed| listed == events)).await;
}

#[tokio::test]
async fn answers_of_one_server_reach_nothing_of_others() {
    Box::pin(answers_reach_nothing_of_others(1)).await;
}

#[tokio::test]
async fn answers_of_three_servers_reach_nothing_of_others() {
    Box::pin(answers_reach_nothing_of_others(3)).await;
}
