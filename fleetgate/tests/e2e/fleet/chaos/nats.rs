//! NATS is away, loses what it has, or has what it should not.

use async_nats::jetstream::{self, Context};
use identity::Credentials;
use proto::{Change, ClusterId, Event, Kind, Partition, ResourceKey};
use store::jetstream::{ClusterLog, partition_of, stream_name, subject_of};

use super::{Chaos, REPLICATED, amount};
use crate::harness::until;

const WEST: ClusterId = ClusterId(proto::literal!("west"));

fn of_west() -> Partition {
    partition_of(&WEST, REPLICATED.partitions)
}

impl Chaos {
    async fn jetstream(&self) -> Context {
        let credentials = Credentials::open(self.fleet.hub.credentials("translator")).unwrap();
        jetstream::new(credentials.nats(&self.fleet.hub.nats.urls()).await.unwrap())
    }

    /// The server that leads the stream of `west`.
    async fn nats_leader(&self) -> usize {
        let jetstream = self.jetstream().await;
        until("the stream has a leader", async || {
            let stream =
                jetstream.get_stream(stream_name(of_west())).await.map_err(|error| error.to_string())?;
            let leader =
                stream.cached_info().cluster.clone().and_then(|cluster| cluster.leader).ok_or("none")?;
            Ok(leader[1..].parse().unwrap())
        })
        .await
    }

    fn restart_nats(&mut self, servers: impl IntoIterator<Item = usize>) {
        servers.into_iter().for_each(|server| self.fleet.hub.nats.restart(server).unwrap());
        self.fleet.hub.nats.wait_ready().unwrap();
    }

    fn lose_nats_disk(&mut self, server: usize) {
        self.fleet.hub.nats.kill(server);
        std::fs::remove_dir_all(self.fleet.hub.nats.store_dir(server)).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn nats_leader() {
    let Some(mut chaos) = Chaos::start().await else { return };
    for _ in 0..amount(3, 1) {
        let leader = chaos.nats_leader().await;
        chaos.churn(1).await;
        chaos.fleet.hub.nats.kill(leader);
        chaos.recover().await;
        chaos.restart_nats([leader]);
    }
    chaos.end("").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn nats_down() {
    let Some(mut chaos) = Chaos::start().await else { return };
    (0..3).for_each(|server| chaos.fleet.hub.nats.kill(server));
    chaos.churn(amount(60, 3)).await;
    chaos.east.move_pod(&chaos.traffic[0]).await;
    // What waits for NATS is on the disk.
    chaos.west.agent.signal("KILL");
    chaos.west.agent.restart().await;
    chaos.restart_nats(0..3);
    chaos.end(&format!("away for {} s", amount(60, 3))).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn stream_deleted() {
    let Some(mut chaos) = Chaos::start().await else { return };
    chaos.churn(2).await;
    chaos.recover().await;
    let (before, jetstream) = (chaos.sent().await, chaos.jetstream().await);
    let delete = async |partition| {
        until("deleted", async || {
            jetstream.delete_stream(stream_name(partition)).await.map_err(|error| error.to_string())
        })
        .await
    };
    delete(of_west()).await;
    // Without any change in the cluster.
    chaos
        .fleet
        .expect("log --cluster west", |log| log.contains("Cluster settings") && !log.contains("delete"))
        .await;
    chaos.traffic[0].more(100).await;
    assert_eq!(chaos.sent().await, before);
    for partition in 0..REPLICATED.partitions {
        chaos.edit();
        delete(Partition(partition)).await;
    }
    chaos.end("0 resources resent").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn nats_disk_lost() {
    let Some(mut chaos) = Chaos::start().await else { return };
    chaos.churn(1).await;
    let leader = chaos.nats_leader().await;
    chaos.lose_nats_disk(leader);
    chaos.restart_nats([leader]);
    chaos.recover().await;
    (0..3).for_each(|server| chaos.lose_nats_disk(server));
    chaos.churn(1).await;
    chaos.restart_nats(0..3);
    chaos.recover().await;
    // The leases were lost too, and a new owner's epoch is still above the old ones.
    let (owner, _) = chaos.owner_and_leader().await;
    chaos.fleet.hub.translators[owner].kill();
    chaos.end("one disk, then all three").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn deliveries() {
    let Some(mut chaos) = Chaos::start().await else { return };
    let nats = chaos.fleet.as_agent("west").nats(&chaos.fleet.hub.nats.urls()).await.unwrap();
    let log = ClusterLog::new(nats.clone(), WEST, REPLICATED.partitions);
    let old = until("the inventory", async || log.inventory().await.map_err(|error| error.to_string())).await;
    let steady = old.iter().find(|event| event.key.name == "r1").unwrap();
    let late = [
        old.iter().rev().cloned().collect(),
        old.clone(),
        vec![Event { change: Change::Delete, ..steady.clone() }],
    ];
    for events in late {
        chaos.churn(1).await;
        let publish =
            async || log.inventory().await.and(log.publish(&events).await).map_err(|error| error.to_string());
        until("published", publish).await;
        chaos.recover().await;
    }
    for key in [&steady.key, &ResourceKey::new(WEST, Kind::SERVICE, "shop", "never")] {
        nats.request(subject_of(of_west(), key), "\u{7f}no event".into()).await.unwrap();
    }
    chaos.recover().await;
    // The agent mends the log, so that nothing stays reported that the cluster does not have.
    chaos.fleet.expect("log --cluster west", |log| log.contains("delete  Service shop/never")).await;
    chaos.end("reversed, repeated, a late delete, garbage").await;
}
