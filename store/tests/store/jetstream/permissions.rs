//! Cluster `east` attacks cluster `west`, which is in the same partition.

use std::io::Write;

use async_nats::{Client, HeaderMap};
use proto::{Change, Event, Partition, Revision};
use serde_json::{Value, json};
use store::EventLog;
use store::jetstream::{JetStreamLog, subject_of};
use tokio::sync::mpsc;

use super::{Bed, connect, options, publish, settled, soon, until, upsert};

fn subject(cluster: &str) -> String {
    subject_of(Partition(0), &upsert(cluster, "a", 1).key)
}

async fn victim(bed: &Bed) -> JetStreamLog {
    let log = bed.log().await;
    log.append(&[upsert("west", "a", 1)]).await.unwrap();
    log
}

async fn is_untouched(log: &JetStreamLog) -> bool {
    let event = upsert("west", "a", 1);
    log.read_of(&event.key.cluster, Revision::NONE, 9).await.unwrap() == [(Revision(1), event)]
}

async fn is_taken(client: &Client, subject: &str, headers: HeaderMap, payload: Vec<u8>) -> bool {
    let answer = client.request_with_headers(subject.to_owned(), headers, payload.into()).await.unwrap();
    serde_json::from_slice::<Value>(&answer.payload).unwrap()["error"].is_null()
}

#[tokio::test]
async fn subjects_of_others_are_denied() {
    let Some(bed) = Bed::start(1, "").await else { return };
    let log = victim(&bed).await;
    let (sender, mut said) = mpsc::unbounded_channel();
    let options = options("east").event_callback(move |event| {
        let _ = sender.send(event.to_string());
        async {}
    });
    let east = options.connect(bed.nats.urls()).await.unwrap();
    let mut denied = async |subject: &str| {
        let expected = format!("to \"{subject}\"").to_lowercase();
        while !soon(said.recv()).await.unwrap().to_lowercase().contains(&expected) {}
    };
    for subject in [
        &subject("west"),
        "fleet.heartbeat.west",
        "fleet.inventory.west",
        "$KV.fleetgate-leases.lease.0",
        "$JS.API.STREAM.INFO.FLEET_0",
        "$JS.API.STREAM.PURGE.FLEET_0",
        "$JS.API.STREAM.MSG.GET.FLEET_0",
        "$JS.API.DIRECT.GET.FLEET_0",
        "$JS.API.CONSUMER.CREATE.FLEET_0.agent-east",
        "$JS.API.CONSUMER.CREATE.FLEET_0.agent-east.fleet.v1.0.east.>",
        "$JS.API.CONSUMER.MSG.NEXT.FLEET_0.agent-west",
        "$JS.API.CONSUMER.DELETE.FLEET_0.agent-west",
    ] {
        east.publish(subject.to_owned(), "".into()).await.unwrap();
        denied(subject).await;
    }
    for subject in [">", "fleet.v1.0.west.>", "_INBOX.*.>", "fleet.heartbeat.west"] {
        let _subscription = east.subscribe(subject).await.unwrap();
        denied(subject).await;
    }
    assert!(is_untouched(&log).await);
    assert_eq!(bed.agent("east").await.inventory().await.unwrap(), []);
}

#[tokio::test]
async fn consumers_and_headers_reach_no_other_cluster() {
    let Some(bed) = Bed::start(1, "").await else { return };
    let (log, east) = (victim(&bed).await, connect(&bed.nats, "east").await);
    let wish = json!({ "after": 0, "filter_subject": subject("west"), "deliver_subject": "elsewhere" });
    bed.agent("east").await.publish(&[upsert("east", "a", 1)]).await.unwrap();
    assert!(is_taken(&east, "fleet.inventory.east", HeaderMap::new(), wish.to_string().into()).await);
    let made = bed.api("CONSUMER.INFO.FLEET_0.agent-east").await;
    assert_eq!(made["config"]["filter_subject"], "fleet.v1.0.east.>");
    assert!(made["config"]["deliver_subject"].is_null() && made["num_pending"] == 1, "{made}");
    let target = subject("west");
    let schedule = [("Nats-Schedule", "@at 2020-01-01T00:00:00Z"), ("Nats-Schedule-Target", &target)];
    for pairs in [&[("Nats-Rollup", "all")][..], &schedule] {
        let mut headers = HeaderMap::new();
        pairs.iter().for_each(|(name, value)| headers.insert(*name, *value));
        assert!(!is_taken(&east, &subject("east"), headers, Vec::new()).await, "{pairs:?}");
    }
    assert!(is_untouched(&log).await);
}

#[tokio::test]
async fn a_forgery_is_unknown_and_its_senders() {
    let Some(bed) = Bed::start(1, "").await else { return };
    let (log, east) = (victim(&bed).await, connect(&bed.nats, "east").await);
    for payload in [upsert("west", "a", 2).encode(), vec![255; 9], Vec::new()] {
        assert!(is_taken(&east, &subject("east"), HeaderMap::new(), payload.clone()).await);
        assert!(is_taken(&east, "fleet.v1.0.east.*.=.=61", HeaderMap::new(), payload).await);
        let (_, state) = log.current().await.unwrap();
        let [(_, west), (_, event)] = &state[..] else { panic!("{state:?}") };
        assert_eq!((west, &event.key), (&upsert("west", "a", 1), &upsert("east", "a", 1).key));
        assert!(matches!(event.change, Change::Unknown(_)));
        assert_eq!(&Event::decode(event.encode().into()).unwrap(), event, "a snapshot keeps it harmless");
    }
    log.compact(0).await.unwrap();
    assert!(is_untouched(&log).await);
}

#[tokio::test]
async fn messages_that_end_a_readers_connection_are_deleted() {
    let Some(bed) = Bed::start(1, "").await else { return };
    let (log, west) = (victim(&bed).await, bed.agent("west").await);
    let mut east = std::net::TcpStream::connect(bed.nats.urls()[0].trim_start_matches("nats://")).unwrap();
    east.write_all(b"CONNECT {\"user\":\"east\",\"pass\":\"x\",\"headers\":true,\"pedantic\":false}\r\n")
        .unwrap();
    let malformed = b"PUB fleet.v1.0.east.a.b.\xff 1\r\nx\r\n\
        HPUB fleet.v1.0.east.a.b.c 18 18\r\nNATS/1.0\r\na: \xff\r\n\r\n\r\n\
        HPUB fleet.v1.0.east.a.b.d 18 18\r\nNATS/1.0\r\nabcd\r\n\r\n\r\n";
    east.write_all(malformed).unwrap();
    until(async || log.head().await.unwrap() == Revision(4)).await;
    assert_eq!(settled(|| log.current()).await.unwrap().1, [(Revision(1), upsert("west", "a", 1))]);

    // A follower gets past them too, and the batch behind them stays.
    east.write_all(malformed).unwrap();
    until(async || log.head().await.is_ok_and(|head| head == Revision(7))).await;
    publish(&west, &[upsert("west", "b", 1), upsert("west", "c", 1)]).await;
    soon(log.watch_head().wait_for(|head| *head == Revision(9))).await.unwrap();
    assert_eq!(settled(|| log.current()).await.unwrap().1.len(), 3);
}
