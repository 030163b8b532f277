//! Renewal and removal.

use std::time::SystemTime;

use identity::{Files, PublicKeys, Subjects};
use join::{BUCKET, Joining};

use crate::hub::{HOUR, Hub, cluster, is_admitted, joined, refused, settled, until};

#[tokio::test]
async fn a_removed_cluster_is_refused_everywhere_and_without_nats() {
    let Some(mut hub) = Hub::start().await else { return };
    let (old, second) = (hub.member("east", "old").await, hub.distributor("second").await);
    assert!(is_admitted(&second, &old).await);
    refused(
        settled(async || hub.operator().remove(&cluster("west")).await).await,
        "there is no cluster west",
    );
    settled(async || hub.operator().remove(&cluster("east")).await).await.unwrap();
    assert!(!is_admitted(&hub.address, &old).await);
    until(async || !is_admitted(&second, &old).await).await;
    std::fs::remove_file(hub.dir.path().join("old/tls.crt")).unwrap();
    refused(joined(hub.agent("east", "old", Some(&hub.token("east", HOUR).await))).await, "was removed");
    let new = hub.member("east", "new").await;

    let copy = hub.dir.path().join("second/clusters.json");
    until(async || std::fs::read_to_string(&copy).is_ok_and(|text| text.contains("\"revoked\":[\""))).await;
    hub.nats.kill(0);
    let restarted = hub.distributor("second").await;
    assert!(is_admitted(&restarted, &new).await && !is_admitted(&restarted, &old).await);
    let renewed = joined(hub.agent("east", "new", None)).await.unwrap();
    until(async || renewed.issued().chain != new.issued().chain).await;
}

#[tokio::test]
async fn a_name_stays_taken_when_the_bucket_is_forged_or_lost() {
    let Some(hub) = Hub::start().await else { return };
    hub.member("east", "a").await;
    let jetstream = async_nats::jetstream::new(hub.client(&hub.credentials("translator")).await);
    let forged = r#"{"version": 9, "changed": 0, "revoked": []}"#.to_owned() + &" ".repeat(32);
    jetstream.get_key_value(BUCKET).await.unwrap().put("east", forged.into()).await.unwrap();
    refused(settled(async || hub.operator().invite(&cluster("east"), HOUR).await).await, "is taken");
    jetstream.delete_key_value(BUCKET).await.unwrap();
    refused(settled(async || hub.operator().invite(&cluster("east"), HOUR).await).await, "is taken");
}

#[tokio::test]
async fn an_agent_starts_without_the_hub_and_renews_what_has_run_out() {
    let Some(hub) = Hub::start().await else { return };
    hub.member("east", "a").await;
    let (dir, then) = (hub.dir.path().join("a"), SystemTime::now() - HOUR * 24 * 40);
    let applicant = PublicKeys::of(&Files::read(&dir).unwrap()).unwrap().verify(cluster("east")).unwrap();
    let issuer = hub.credentials("distributor").issuer().unwrap();
    issuer.grant(&applicant, &Subjects::default(), &[], then..then).unwrap().write(&dir).unwrap();
    let alone = |agent| Joining { hub: vec!["127.0.0.1:1".into()], ..agent };
    assert!(alone(hub.agent("east", "a", None)).credentials().await.unwrap().expires() < SystemTime::now());
    let newcomer = alone(hub.agent("west", "b", Some(&hub.token("west", HOUR).await)));
    assert!(newcomer.credentials().await.unwrap_err().may_pass());

    let east = joined(hub.agent("east", "a", None)).await.unwrap();
    until(async || identity::Credentials::open(&dir).is_ok()).await;
    assert!(is_admitted(&hub.address, &east).await);
}
