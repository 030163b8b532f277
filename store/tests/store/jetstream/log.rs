use std::sync::Arc;
use std::sync::atomic::{AtomicU16, Ordering};
use std::time::{Duration, Instant};

use proto::{Change, Event, Partition, Revision};
use store::contract::{self, Medium};
use store::jetstream::{JetStreamLog, Streams, partition_of, subject_of};
use store::{Error, EventLog};

use super::{Bed, cluster, publish, settled, soon, upsert};

struct Stream(Streams, Partition);

#[async_trait::async_trait]
impl Medium for Stream {
    async fn open(&self) -> Arc<dyn EventLog> {
        Arc::new(self.0.log(self.1).await.unwrap())
    }
}

async fn keeps_the_contract(servers: usize) {
    let Some(bed) = Bed::start(servers, "max_payload: 9MB").await else { return };
    let streams = bed.provision(|settings| settings.partitions = 16).await.unwrap();
    let next = AtomicU16::new(0);
    contract::log(|| Stream(streams.clone(), Partition(next.fetch_add(1, Ordering::Relaxed)))).await;
}

#[tokio::test]
async fn one_server_keeps_the_contract() {
    keeps_the_contract(1).await;
}

#[tokio::test]
async fn three_servers_keep_the_contract() {
    keeps_the_contract(3).await;
}

#[test]
fn partitions_and_subjects_stay_what_they_are() {
    assert_eq!(["east", "west", "north"].map(|name| partition_of(&cluster(name), 16).0), [8, 4, 14]);
    let key = upsert("east", "", 1).key.sibling(proto::Kind::new("b", "A"), "", "* >_=");
    assert_eq!(subject_of(Partition(3), &key), "fleet.v1.3.east.A=2Eb._.=2A=20=3E=5F=3D");
}

/// The event after a revision, as a follower gets it.
async fn next(log: &JetStreamLog, after: &mut Revision) -> Event {
    soon(log.watch_head().wait_for(|head| head > after)).await.unwrap();
    let (revision, event) = settled(|| log.read(*after, 1)).await.unwrap().remove(0);
    *after = revision;
    event
}

#[tokio::test]
async fn a_follower_misses_nothing_while_servers_are_killed() {
    let Some(mut bed) = Bed::start(3, "").await else { return };
    let (log, east, mut after) = (bed.log().await, bed.agent("east").await, Revision::NONE);
    let mut passes = async |what: &str| {
        let (start, event) = (Instant::now(), upsert("east", what, 1));
        publish(&east, std::slice::from_ref(&event)).await;
        assert_eq!(next(&log, &mut after).await, event);
        println!("{what}: {:?}", start.elapsed());
    };
    passes("all up").await;
    let info = bed.api("STREAM.INFO.FLEET_0").await;
    bed.nats.kill(info["cluster"]["leader"].as_str().unwrap()[1..].parse().unwrap());
    passes("leader killed").await;
    (0..3).for_each(|index| bed.nats.restart(index).unwrap());
    passes("all restarted").await;
    (0..3).for_each(|index| bed.nats.kill(index));
    assert_eq!(log.read(Revision::NONE, 9).await.unwrap().len(), 3, "the tail needs no server");
    assert!(east.is_replaced().await.unwrap_err().is_passing());
}

#[tokio::test]
async fn a_stream_made_anew_is_noticed_on_both_sides() {
    for servers in [1, 3] {
        let Some(bed) = Bed::start(servers, "").await else { return };
        let (old, east) = (bed.log().await, bed.agent("east").await);
        let events = [upsert("east", "a", 1), upsert("east", "b", 1)];
        publish(&east, &events).await;
        next(&old, &mut Revision(0)).await;
        assert!(!settled(|| east.is_replaced()).await.unwrap());
        bed.api("STREAM.DELETE.FLEET_0").await;
        soon(old.replaced()).await;
        let new = bed.log().await;
        assert_ne!(new.identity(), old.identity());
        assert!(settled(|| east.is_replaced()).await.unwrap());
        for count in [1, 2] {
            assert!(matches!(east.publish(&events[..count]).await, Err(Error::Replaced { .. })));
        }
        assert!(matches!(old.read(Revision::NONE, 9).await, Err(Error::Replaced { .. })));
        assert_eq!(new.head().await.unwrap(), Revision::NONE);
        publish(&east, &events).await;
        assert_eq!(east.inventory().await.unwrap(), events);
    }
}

#[tokio::test]
async fn a_stream_that_went_back_becomes_another_log() {
    let Some(mut bed) = Bed::start(1, "").await else { return };
    let (log, east) = (bed.log().await, bed.agent("east").await);
    publish(&east, &[upsert("east", "a", 1)]).await;
    let (store, backup) = (bed.nats.store_dir(0), bed.dir.path().join("backup"));
    bed.nats.kill(0);
    assert!(std::process::Command::new("cp").arg("-r").args([&store, &backup]).status().unwrap().success());
    bed.nats.restart(0).unwrap();
    publish(&east, &[upsert("east", "b", 1)]).await;
    next(&log, &mut Revision(1)).await;
    bed.nats.kill(0);
    std::fs::remove_dir_all(&store).unwrap();
    std::fs::rename(backup, store).unwrap();
    bed.nats.restart(0).unwrap();
    assert!(settled(|| east.is_replaced()).await.unwrap());
    publish(&east, &[upsert("east", "c", 1)]).await;
    soon(log.replaced()).await;
    assert_ne!(bed.log().await.identity(), log.identity());
}

#[tokio::test]
async fn history_and_age_take_old_versions_only() {
    let Some(mut bed) = Bed::start(1, "").await else { return };
    (bed.settings.history, bed.settings.max_age) = (2, Duration::ZERO);
    let (log, east) = (bed.log().await, bed.agent("east").await);
    let gone = Event { change: Change::Delete, ..upsert("east", "gone", 2) };
    publish(&east, &[upsert("east", "a", 1), upsert("east", "gone", 1), gone]).await;
    log.append(&[4, 5, 6, 7, 8].map(|version| upsert("west", "hot", version))).await.unwrap();
    let (west, hot) = (cluster("west"), |at| (Revision(at as u64), upsert("west", "hot", at)));
    assert_eq!(log.state_at(Revision(5)).await, Err(Error::Compacted { oldest: Revision(6) }));
    assert_eq!(log.state_of(&west, Revision(7)).await.unwrap(), [hot(7)]);
    assert_eq!(log.read_of(&west, Revision(1), 2).await.unwrap(), [hot(6), hot(7)]);
    assert_eq!(log.compact(2).await.unwrap().dropped, 2);
    assert_eq!(log.compact(2).await.unwrap().dropped, 0, "a cluster's newest event stays");
    assert_eq!(
        log.current().await.unwrap(),
        (Revision(8), vec![(Revision(1), upsert("east", "a", 1)), hot(8)])
    );
    assert!(!east.is_replaced().await.unwrap());
    assert_eq!(east.inventory().await.unwrap(), [upsert("east", "a", 1)]);
}

fn sized(name: usize, bytes: usize) -> Event {
    Event { change: Change::Upsert(vec![b' '; bytes].into()), ..upsert("east", &name.to_string(), 1) }
}

#[tokio::test]
async fn size_limits_refuse_and_drop_nothing() {
    for servers in [1, 3] {
        let Some(mut bed) = Bed::start(servers, "").await else { return };
        (bed.settings.max_bytes, bed.settings.history) = (100_000, 1);
        let (_log, east) = (bed.log().await, bed.agent("east").await);
        assert!(matches!(east.publish(&[sized(9, 1), sized(8, 1 << 20)]).await, Err(Error::Refused { .. })));
        publish(&east, &[sized(0, 60_000), sized(1, 1), sized(1, 2)]).await;
        for events in [&[sized(2, 60_000)][..], &[sized(1, 60_000)], &[sized(3, 1), sized(4, 60_000)]] {
            let error = settled(|| east.publish(events)).await.unwrap_err();
            assert!(error.to_string().contains("the stream is full"), "{error}");
        }
        let error = bed.provision(|settings| settings.max_bytes = 50_000).await.unwrap_err();
        assert!(error.to_string().contains("raise the size limit"), "{error}");
        assert!(east.inventory().await.unwrap() == [sized(0, 60_000), sized(1, 2)]);
    }
}

/// `OBJECTS=60000` and `--nocapture` give the figures.
#[tokio::test]
async fn more_than_a_tail_and_a_pull_hold() {
    let count = std::env::var("OBJECTS").map_or(6000, |count| count.parse().unwrap());
    let Some(bed) = Bed::start(3, "").await else { return };
    let (log, east) = (bed.log().await, bed.agent("east").await);
    let (mut head, mut start) = (log.watch_head(), Instant::now());
    let mut took = |what| println!("{what}: {:?}", std::mem::replace(&mut start, Instant::now()).elapsed());
    let events: Vec<_> = (0..count).map(|name| sized(name, 800)).collect();
    publish(&east, &events).await;
    let end = log.head().await.unwrap();
    let head = *soon(head.wait_for(|head| *head >= end)).await.unwrap();
    took("publish and follow");
    assert!(log.state_at(head).await.unwrap().iter().map(|(_, event)| event).eq(&events));
    took("state");
    assert!(east.inventory().await.unwrap() == events);
    took("inventory");
    assert_eq!(log.compact(16).await.unwrap().dropped, 0);
    took("compact");
    assert_eq!(next(&log, &mut Revision(1)).await, events[1]);
}
