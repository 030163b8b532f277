use std::time::Duration;

use proto::FencingEpoch;
use store::jetstream::{Ownership, Streams};

use super::{Bed, PATIENCE, until};

/// Waits until each member has `share` partitions, and the bucket says the same.
async fn shared(streams: &Streams, members: &[(&str, &Ownership)], share: usize) {
    until(async || {
        let owners = streams.owners().await.unwrap_or_default();
        members.iter().all(|(name, member)| {
            let owned = member.owned().borrow().clone();
            let listed = owners.iter().filter(|owner| owner.translator == *name);
            owned.len() == share && listed.map(|owner| (owner.partition, owner.epoch)).eq(owned)
        })
    })
    .await;
}

#[tokio::test]
async fn partitions_are_shared_through_a_crash_an_outage_and_a_lost_bucket() {
    let Some(mut bed) = Bed::start(3, "").await else { return };
    let streams = bed.provision(|settings| settings.partitions = 4).await.unwrap();
    let [a, b] =
        ["a", "b.c"].map(|name| Ownership::start(streams.clone(), name.into(), Duration::from_secs(1)));
    shared(&streams, &[("a", &a), ("b.c", &b)], 2).await;
    drop(b);
    shared(&streams, &[("a", &a)], 4).await;
    let before = a.owned().borrow().clone();
    bed.api("STREAM.DELETE.KV_fleetgate-leases").await;
    until(async || a.owned().borrow().iter().all(|(partition, epoch)| *epoch > before[partition])).await;
    shared(&streams, &[("a", &a)], 4).await;
    let mut kept = a.owned().borrow().clone();
    (0..3).for_each(|index| bed.nats.kill(index));
    assert!(streams.owners().await.unwrap_err().is_passing());
    let (partition, _) = kept.pop_first().unwrap();
    a.fenced(partition, FencingEpoch(9000));
    assert_eq!(*a.owned().borrow(), kept);
    (0..3).for_each(|index| bed.nats.restart(index).unwrap());
    shared(&streams, &[("a", &a)], 4).await;
    kept.insert(partition, FencingEpoch(9001));
    assert_eq!(*a.owned().borrow(), kept);
}

#[tokio::test]
async fn nobody_waits_for_the_lease_of_one_that_leaves() {
    let Some(bed) = Bed::start(1, "").await else { return };
    let streams = bed.provision(|_| ()).await.unwrap();
    let a = Ownership::start(streams.clone(), "a".into(), PATIENCE * 9);
    shared(&streams, &[("a", &a)], 1).await;
    let b = Ownership::start(streams.clone(), "b".into(), PATIENCE * 9);
    a.leave().await;
    assert!(a.owned().borrow().is_empty());
    shared(&streams, &[("b", &b)], 1).await;
}
