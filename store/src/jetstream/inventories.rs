//! The hub makes the consumers by which agents take their inventories.
//!
//! Permissions do not cover the body of a request. An agent that made its own could have it push to any subject.

use std::collections::HashSet;

use async_nats::{Client, HeaderMap, Message};
use bytes::Bytes;
use futures_util::{StreamExt, stream::FuturesUnordered};
use proto::ClusterId;
use serde_json::{Value, json};
use tokio::task::JoinSet;

use super::api::{PAUSE, Stream, unavailable};
use super::consumer::{SILENCE, Selection, Start};
use super::subject::{cluster_filter, escape, partition_of, stream_name, unescape};
use crate::Error;

const PREFIX: &str = "fleet.inventory.";

/// Where a cluster's agent asks.
pub(super) fn subject(cluster: &ClusterId) -> String {
    format!("{PREFIX}{}", escape(&cluster.0))
}

/// The name of a cluster's one consumer.
pub(super) fn consumer_name(cluster: &ClusterId) -> String {
    format!("agent-{}", escape(&cluster.0))
}

/// Has a cluster's consumer made anew, and gives what NATS says of it.
pub(super) async fn ask(stream: &Stream, cluster: &ClusterId, start: Start) -> Result<Value, Error> {
    let body = match start {
        Start::After(sequence) => json!({ "after": sequence }),
        Start::LastPerSubject => json!({}),
    };
    stream
        .request(subject(cluster), HeaderMap::new(), body.to_string().into(), 2 * SILENCE + PAUSE)
        .await?
        .ok()
}

/// Answers agents, in turn with the hub's other processes, until the task is dropped.
pub(super) async fn serve(client: Client, partitions: u16) -> Result<JoinSet<()>, Error> {
    let mut requests =
        client.queue_subscribe(format!("{PREFIX}*"), "hub".to_owned()).await.map_err(unavailable)?;
    let mut task = JoinSet::new();
    task.spawn(async move {
        // One request a cluster at a time, so that none crowds out the others.
        let (mut busy, mut running, client) = (HashSet::new(), FuturesUnordered::new(), &client);
        loop {
            let (request, outcome) = tokio::select! {
                request = requests.next() => {
                    let Some(request) = request else { return };
                    if busy.insert(request.subject.to_string()) {
                        running.push(async move { (make(client, partitions, &request).await, request) });
                        continue;
                    }
                    (request, Err(unavailable("the cluster's previous request is still under way")))
                }
                Some((outcome, request)) = running.next() => {
                    busy.remove(request.subject.as_str());
                    (request, outcome)
                }
            };
            // Apart, for it may wait for room in the client behind a request that only this loop drives.
            tokio::spawn(answer(client.clone(), request, outcome));
        }
    });
    Ok(task)
}

async fn answer(client: Client, request: Message, outcome: Result<Value, Error>) {
    let Some(reply) = request.reply else { return };
    let body = outcome.unwrap_or_else(|error| json!({ "error": { "description": error.to_string() } }));
    // An agent that hears nothing asks again.
    let _ = tokio::time::timeout(SILENCE, client.publish(reply, body.to_string().into())).await;
}

async fn make(client: &Client, partitions: u16, request: &Message) -> Result<Value, Error> {
    let cluster = request.subject.strip_prefix(PREFIX).and_then(unescape);
    let cluster = ClusterId(cluster.ok_or_else(|| unavailable("the subject names no cluster"))?.into());
    let body: Value = serde_json::from_slice(&request.payload).map_err(unavailable)?;
    let start = body["after"].as_u64().map_or(Start::LastPerSubject, Start::After);
    let (partition, name) = (partition_of(&cluster, partitions), consumer_name(&cluster));
    let stream = Stream { client: client.clone(), name: stream_name(partition) };
    // Nobody answers for one on a dead server. If the old one stays, its count of deliveries tells.
    let delete = format!("$JS.API.CONSUMER.DELETE.{}.{name}", stream.name);
    let _ = stream.request(delete, HeaderMap::new(), Bytes::new(), SILENCE).await;
    Selection::new(&stream, &[cluster_filter(partition, &cluster)]).create(&name, start).await
}
