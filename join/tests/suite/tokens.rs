//! A token is for one name in one fleet, works once, and has an end.

use std::time::Duration;

use identity::Principal;
use join::{Joining, Operator, Standing, Token};

use crate::hub::{HOUR, Hub, cluster, joined, refused, settled};

#[tokio::test]
async fn a_token_works_once_but_a_retry_with_the_same_keys_is_no_second_use() {
    let Some(hub) = Hub::start().await else { return };
    let token = hub.token("east", HOUR).await;
    let agent = |dir| hub.agent("east", dir, Some(&token));
    let elsewhere = Joining { hub: vec![hub.distributor("second").await], ..agent("b") };
    let (a, b) = tokio::join!(joined(agent("a")), joined(elsewhere));
    let (dir, won, lost) = if let Ok(won) = a { ("a", won, b) } else { ("b", b.unwrap(), a) };
    refused(lost, "was used already");
    assert_eq!(won.principal(), &Principal::Agent(cluster("east")));
    assert_eq!((won.partitions(), won.nats_urls()), (16, hub.nats.urls()));
    // As if the answer was lost.
    std::fs::remove_file(hub.dir.path().join(dir).join("tls.crt")).unwrap();
    assert!(joined(agent(dir)).await.unwrap().issued().key == won.issued().key);
    refused(
        settled(async || hub.operator().invite(&cluster("east"), HOUR).await).await,
        "the name east is taken",
    );
}

#[tokio::test]
async fn tokens_that_do_not_fit_are_refused_with_a_remedy() {
    let Some(hub) = Hub::start().await else { return };
    let expired = hub.token("east", Duration::ZERO).await;
    refused(joined(hub.agent("east", "a", Some(&expired))).await, "has expired: make another");
    assert_eq!(hub.operator().list().await.unwrap()[0].standing(), Standing::Expired);
    let (replaced, token) = (hub.token("east", HOUR).await, hub.token("east", HOUR).await);
    refused(joined(hub.agent("east", "a", Some(&replaced))).await, "a newer one");
    refused(joined(hub.agent("west", "a", Some(&token))).await, "a token for cluster east");
    refused(joined(hub.agent("east", "a", None)).await, "no token");
    let text = token.to_string();
    (0..text.len()).for_each(|end| refused(text[..end].parse::<Token>(), "the whole line"));
    let strange = Hub::start().await.unwrap().token("east", HOUR).await;
    refused(joined(hub.agent("east", "a", Some(&strange))).await, "no distributor of fleet");

    // None of that has used the good one up.
    let east = joined(hub.agent("east", "a", Some(&token))).await.unwrap();
    refused(joined(hub.agent("east", "b", Some(&replaced))).await, "the name east is taken");
    refused(joined(hub.agent("east", "a", Some(&strange))).await, "delete it to join anew");
    refused(joined(hub.agent("west", "a", None)).await, "credentials of agent/east");
    refused(settled(async || hub.operator().invite(&cluster("a.>"), HOUR).await).await, "no DNS label");
    let usurper = Operator::new(std::slice::from_ref(&hub.address), &east);
    refused(usurper.invite(&cluster("west"), HOUR).await, "agent/east may not call");
    refused(usurper.remove(&cluster("east")).await, "agent/east may not call");
}
