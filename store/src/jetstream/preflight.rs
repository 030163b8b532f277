//! What is checked of the settings and the servers before anything is made.

use async_nats::Client;
use bytes::Bytes;
use futures_util::StreamExt;
use serde_json::Value;

use super::Settings;
use super::api::{TIMEOUT, number, unavailable, unsuitable};
use crate::Error;

const UNSAFE: &str = "or pass --allow-unsafe-sync, with which a power cut loses acknowledged events";

pub(super) async fn check(client: &Client, settings: &Settings) -> Result<(), Error> {
    for (name, value, most) in [
        ("partitions", u64::from(settings.partitions), 1024),
        ("replicas", settings.replicas as u64, 5),
        ("history", settings.history as u64, 10_000),
        ("max_bytes", settings.max_bytes, 1 << 50),
    ] {
        if !(1..=most).contains(&value) {
            return Err(unsuitable(format!("{name} is {value}: choose from 1 to {most}")));
        }
    }
    let server = client.try_server_info().ok_or_else(|| unavailable("no server is connected"))?;
    let name = &server.server_name;
    if !server.jetstream {
        return Err(unsuitable(format!(
            "server {name} has no JetStream: add `jetstream` to its configuration"
        )));
    }
    if !client.is_server_compatible(2, 12, 0) {
        return Err(unsuitable(format!(
            "server {name} has version {}: upgrade to 2.12 or newer",
            server.version
        )));
    }
    if settings.replicas > 1 && server.cluster.is_none() {
        return Err(unsuitable(format!(
            "server {name} is in no cluster: add servers, or ask for fewer replicas with --nats-replicas"
        )));
    }
    match &settings.system {
        _ if settings.allow_unsafe_sync => Ok(()),
        Some(system) => check_sync(system).await,
        None => Err(cannot_see()),
    }
}

fn cannot_see() -> Error {
    unsuitable(format!(
        "only the system account sees `sync_interval`: give credentials of that account, {UNSAFE}"
    ))
}

/// Asks all servers. A minority may be down: the fleet must be able to start then.
async fn check_sync(system: &Client) -> Result<(), Error> {
    let inbox = system.new_inbox();
    let mut answers = system.subscribe(inbox.clone()).await.map_err(unavailable)?;
    system.publish_with_reply("$SYS.REQ.SERVER.PING.JSZ", inbox, Bytes::new()).await.map_err(unavailable)?;
    let (mut checked, mut servers) = (0, 1);
    while checked < servers {
        let has_majority = checked * 2 > servers;
        let limit = if has_majority { TIMEOUT / 5 } else { TIMEOUT };
        let Ok(Some(answer)) = tokio::time::timeout(limit, answers.next()).await else {
            let said = format!("only {checked} of {servers} servers tell their `sync_interval`");
            if !has_majority {
                return Err(unavailable(said));
            }
            tracing::warn!("{said}: see to the others");
            break;
        };
        let answer: Value = serde_json::from_slice(&answer.payload).map_err(|_| cannot_see())?;
        let (name, data) = (&answer["server"]["name"], &answer["data"]);
        if data.is_null() || data["disabled"] == true {
            continue;
        }
        if data["config"]["sync_always"] != true {
            return Err(unsuitable(format!(
                "server {name} acknowledges what is not on disk: set `sync_interval: always` in `jetstream`, {UNSAFE}"
            )));
        }
        checked += 1;
        servers = servers.max(number(&data["meta_cluster"]["cluster_size"]));
    }
    Ok(())
}
