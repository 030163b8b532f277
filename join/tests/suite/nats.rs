//! What NATS makes of our users.

use std::time::{Duration, SystemTime};

use async_nats::connection::State;
use futures_util::StreamExt;
use identity::{Credentials, PublicKeys, Subjects};
use proto::{Kind, ResourceKey};
use store::jetstream::{partition_of, subject_of};
use tokio::time::timeout;

use crate::hub::{DEADLINE, Hub, cluster, until};

async fn next(subscriber: &mut async_nats::Subscriber) -> String {
    timeout(DEADLINE, subscriber.next()).await.unwrap().unwrap().subject.to_string()
}

async fn logged(hub: &Hub, words: &str) {
    until(async || std::fs::read_to_string(hub.dir.path().join("n0/nats.log")).unwrap().contains(words))
        .await;
}

#[tokio::test]
async fn a_cluster_has_its_own_subjects_only() {
    let Some(hub) = Hub::start().await else { return };
    let agent = hub.member("east", "a").await;
    let (east, translator) = (hub.client(&agent).await, hub.client(&hub.credentials("translator")).await);
    assert!(east.new_inbox().starts_with("_INBOX.east."));
    let event = |name| {
        subject_of(
            partition_of(&cluster(name), 16),
            &ResourceKey::new(cluster(name), Kind::GATEWAY, "a", "b"),
        )
    };
    let mut all = translator.subscribe("fleet.>").await.unwrap();
    translator.publish("fleet.subscribed", "".into()).await.unwrap();
    next(&mut all).await;

    let mut own = east.subscribe("_INBOX.east.a").await.unwrap();
    for subject in ["fleet.heartbeat.west", "_INBOX.west.>", &event("west"), ">"] {
        let _theirs = east.subscribe(subject.to_owned()).await.unwrap();
        logged(&hub, &format!("Subject {subject:?}")).await;
    }
    for subject in ["fleet.heartbeat.west", &event("west"), "$KV.clusters.west", &event("east")] {
        east.publish(subject.to_owned(), "".into()).await.unwrap();
    }
    assert_eq!(next(&mut all).await, event("east"));
    logged(&hub, "Subject \"$KV.clusters.west\"").await;
    east.publish_with_reply("fleet.heartbeat.east", "_INBOX.east.a", "".into()).await.unwrap();
    let request = timeout(DEADLINE, all.next()).await.unwrap().unwrap();
    translator.publish(request.reply.unwrap(), "".into()).await.unwrap();
    next(&mut own).await;

    assert!(agent.nats_system(&hub.nats.urls()).await.unwrap().is_none());
    let system = hub.credentials("translator").nats_system(&hub.nats.urls()).await.unwrap().unwrap();
    until(async || system.request("$SYS.REQ.SERVER.PING.JSZ", "".into()).await.is_ok()).await;
}

#[tokio::test]
async fn a_user_that_runs_out_is_cut_off_and_comes_back_renewed() {
    let Some(hub) = Hub::start().await else { return };
    let distributor = hub.credentials("distributor");
    let lasting = join::issue(&distributor, &cluster("east"), &[]).unwrap();
    let applicant = PublicKeys::of(&lasting).unwrap().verify(cluster("east")).unwrap();
    let (mut brief, now) = (lasting.clone(), SystemTime::now());
    let valid = now..now + Duration::from_secs(3);
    brief
        .0
        .extend(distributor.issuer().unwrap().grant(&applicant, &Subjects::default(), &[], valid).unwrap().0);
    let credentials = Credentials::new(brief).unwrap();
    let client = hub.client(&credentials).await;
    logged(&hub, "authentication error").await;
    assert_ne!(client.connection_state(), State::Connected);
    credentials.replace(lasting).unwrap();
    until(async || client.connection_state() == State::Connected).await;
}

#[tokio::test]
async fn the_nats_of_another_fleet_is_not_trusted_and_a_plain_one_on_loopback_is() {
    let Some(hub) = Hub::start().await else { return };
    let [_, files, ..] = identity::Hub::default().complete(Default::default()).unwrap();
    let stranger = Credentials::new(files).unwrap();
    let client = hub.client(&stranger).await;
    logged(&hub, "TLS handshake error").await;
    assert_ne!(client.connection_state(), State::Connected);
    let plain =
        needs::Nats::start(&needs::nats_server().unwrap(), &hub.dir.path().join("plain"), 1, "").unwrap();
    let client = stranger.nats(&plain.urls()).await.unwrap();
    until(async || client.connection_state() == State::Connected).await;
}
