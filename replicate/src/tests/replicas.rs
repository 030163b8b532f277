//! Whole replicas.

use std::{
    fs,
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};

use tokio::time::timeout;

use super::fleet::{Fleet, PATIENCE, Registers};
use crate::{Config, Error, ProposeError, Replica};

const THREE: [&str; 3] = ["a", "b", "c"];

fn snapshots(home: &Path) -> Vec<std::path::PathBuf> {
    let files = fs::read_dir(home).unwrap().map(|entry| entry.unwrap().path());
    files.filter(|path| path.to_string_lossy().contains("snapshot-0-")).collect()
}

#[tokio::test]
async fn restarts_keep_the_state_and_without_any_data_the_groups_form_anew() {
    let mut fleet = Fleet::form(&THREE, 4).await;
    let homes = THREE.map(|name| fleet.home(name));
    for name in THREE {
        fleet.stop(name).await;
        fleet.set(name.as_bytes()).await;
        fleet.start(name);
        fleet.agrees_on(name.as_bytes()).await;
    }
    fleet.stop_all().await;
    THREE.iter().for_each(|name| fleet.start(name));
    fleet.agrees_on(b"c").await;
    assert_eq!(THREE.map(|name| fleet.home(name)), homes);
    fleet.stop_all().await;
    for name in THREE {
        fs::remove_dir_all(fleet.config(name).dir).unwrap();
        fleet.start(name);
    }
    fleet.agrees_on(b"").await;
    fleet.stop_all().await;
}

#[tokio::test]
async fn a_leader_that_hears_nobody_confirms_nothing_and_is_replaced() {
    let mut fleet = Fleet::form(&THREE, 2).await;
    let name = fleet.leader(0).await;
    let deaf = fleet.network.0.lock().unwrap().remove(&name).unwrap();
    let answer = deaf.propose(0, "old".into()).await;
    assert!(matches!(answer, Err(ProposeError::Unknown | ProposeError::NotLeader { .. })), "{answer:?}");
    fleet.until(|| (!deaf.is_current(0)).then_some(())).await;
    fleet.set(b"new").await;
    fleet.network.0.lock().unwrap().insert(name, deaf);
    fleet.agrees_on(b"new").await;
    fleet.stop_all().await;
}

#[tokio::test]
async fn a_snapshot_of_several_chunks_survives_a_restart_and_reaches_a_new_member() {
    let mut fleet = Fleet::form(&["a"], 2).await;
    let large = b"1234567".repeat(650_000);
    fleet.set(&large).await;
    fleet.until(|| snapshots(&fleet.home("a")).pop()).await;
    fleet.stop("a").await;
    fleet.start("a");
    fleet.start("b");
    fleet.agrees_on(&large).await;
    fleet.until(|| (snapshots(&fleet.home("a")).len() == 1).then_some(())).await;
    fleet.stop_all().await;
}

#[tokio::test]
async fn members_are_removed_down_to_the_last() {
    let mut fleet = Fleet::form(&THREE, 2).await;
    for (name, at) in [("a", "c"), ("b", "b")] {
        fleet.replica(at).remove(name).await.unwrap();
        assert!(matches!(timeout(PATIENCE, fleet.replica(name).failed()).await, Ok(Error::Removed { .. })));
        fleet.stop(name).await;
        fleet.set(name.as_bytes()).await;
        fleet.agrees_on(name.as_bytes()).await;
    }
    assert!(fleet.replica("c").remove("c").await.unwrap_err().to_string().contains("the last one"));
    fleet.stop_all().await;
}

#[tokio::test]
async fn a_replica_with_lost_or_damaged_data_replaces_itself() {
    let damages: [fn(&Path); 7] = [
        |home| fs::remove_dir_all(home.parent().unwrap()).unwrap(),
        |home| fs::write(home.join("journal"), "").unwrap(),
        |home| fs::write(home.join("sled/db"), "").unwrap(),
        |home| fs::write(home.join("sled/db"), "noise".repeat(1000)).unwrap(),
        |home| fs::write(home.join("sled/conf"), "noise of more than eight bytes").unwrap(),
        |home| fs::write(home.join("../identity"), "noise").unwrap(),
        |home| snapshots(home).iter().for_each(|path| fs::write(path, "noise").unwrap()),
    ];
    let mut fleet = Fleet::form(&THREE, 2).await;
    fleet.set(b"kept").await;
    for (nth, damage) in damages.into_iter().enumerate() {
        // A start moves the journal into sled.
        fleet.stop("a").await;
        fleet.start("a");
        fleet.agrees_on(b"kept").await;
        fleet.set(b"next").await;
        fleet.agrees_on(b"next").await;
        fleet.set(b"kept").await;
        let home = fleet.home("a");
        fleet.stop("a").await;
        damage(&home);
        fleet.start("a");
        fleet.agrees_on(b"kept").await;
        assert!(!home.exists(), "damage {nth}");
    }
    fleet.stop_all().await;
}

#[tokio::test]
async fn a_disk_that_fails_confirms_nothing_and_is_waited_out() {
    let mut fleet = Fleet::form(&["a"], 1).await;
    fleet.set(b"kept").await;
    let (home, replica) = (fleet.home("a"), fleet.replica("a"));
    // A link to itself cannot be opened, not by root either.
    let (file, aside) = (home.join("sled/db"), home.join("aside"));
    fs::rename(&file, &aside).unwrap();
    std::os::unix::fs::symlink(&file, &file).unwrap();
    assert_eq!(replica.propose(0, vec![0; 1 << 20].into()).await, Err(ProposeError::Unknown));
    fleet.until(|| replica.status().problem.filter(|problem| problem.contains("the disk fails"))).await;
    assert!(!replica.is_current(0) && !replica.leads(0));
    fs::rename(aside, file).unwrap();
    fleet.set(b"again").await;
    assert_eq!((fleet.home("a"), replica.status().problem), (home, None));
    fleet.stop_all().await;
}

#[tokio::test]
async fn what_does_not_fit_is_refused() {
    let mut fleet = Fleet::form(&["a"], 2).await;
    let (network, a) = (fleet.network.clone(), fleet.replica("a"));
    let start = |config| Replica::start(config, Arc::new(Registers::default()), network.clone());
    assert!(matches!(start(fleet.config("a")), Err(Error::Directory { .. })));
    let stranger = start(Config { groups: 3, ..fleet.config("b") }).unwrap();
    assert!(matches!(timeout(PATIENCE, stranger.failed()).await, Ok(Error::OtherGroups { found: 2, .. })));
    stranger.stop().await;
    assert_eq!(a.propose(2, "".into()).await, Err(ProposeError::NoSuchGroup { group: 2 }));
    assert!(a.answer("noise".into()).await.is_err());
    a.receive("noise".into());
    fleet.set(b"").await;
    fleet.stop_all().await;
    assert!(matches!(start(Config { groups: 3, ..fleet.config("a") }), Err(Error::OtherGroups { .. })));
    assert!(matches!(
        start(Config { fleet: "x".into(), ..fleet.config("a") }),
        Err(Error::OtherFleet { .. })
    ));
}

#[tokio::test]
#[ignore = "by command: a measurement"]
async fn latency_at_a_thousand_proposals_a_second() {
    let mut fleet = Fleet::form(&THREE, 16).await;
    let leader = fleet.replica(&fleet.leader(0).await);
    for (rate, count) in [(50, 100), (1000, 8000)] {
        let mut pace = tokio::time::interval(Duration::from_secs(1) / rate);
        let mut proposals = tokio::task::JoinSet::new();
        for nth in 0..count {
            pace.tick().await;
            let (leader, start) = (leader.clone(), Instant::now());
            proposals.spawn(async move {
                leader.propose(nth % 16, vec![7; 1000].into()).await.unwrap();
                start.elapsed()
            });
        }
        let mut times = proposals.join_all().await;
        times.sort();
        println!("{rate}/s: p50 {:?}, p99 {:?}", times[times.len() / 2], times[times.len() * 99 / 100]);
    }
    fleet.stop_all().await;
}
