//! A synthetic agent. The hub sees of it what it sees of a real one: connections and credentials of its own, events,
//! heartbeats, checks of its log, a watch. It has no source, no local log and no island.

use std::collections::{BTreeMap, HashSet};
use std::convert::Infallible;
use std::time::Duration;

use anyhow::Context;
use async_nats::{Client, HeaderMap};
use distribute::Distributor;
use futures_util::stream;
use identity::Credentials;
use link::{ClusterDelta, Configuration, Heartbeat, Standing, WatchRequest};
use proto::{Base, ContentHash, Delta, Event, Revision};
use serde_json::json;
use std::sync::Arc;
use store::jetstream::ClusterLog;
use tokio::sync::{Semaphore, mpsc};
use tokio::time::{Instant, sleep, sleep_until};

use super::content::Content;
use super::direct::Direct;
use super::tally::{Shared, Tally, lock, millis_since};

/// How often an agent asks whether its log is still the same.
const CHECK: Duration = Duration::from_secs(3);
const RETRY: Duration = Duration::from_millis(500);

/// Who serves a cluster's proxies.
pub(super) enum Serving {
    Relay(Distributor),
    Direct(Box<Direct>),
}

pub(super) struct Agent {
    pub(super) content: Content,
    pub(super) credentials: Credentials,
    /// In the order in which they are tried.
    pub(super) distributors: Vec<String>,
    pub(super) serving: Serving,
    pub(super) tally: Shared<Tally>,
    /// A cluster has a permit from its listing until it is translated.
    pub(super) listings: Arc<Semaphore>,
    /// From 0 to 1. Real agents do not all beat at the same moment.
    pub(super) phase: f64,
}

impl Agent {
    /// Publishes the cluster, then the changes that come.
    pub(super) async fn publish(&self, nats: Client, mut changes: mpsc::UnboundedReceiver<Event>) {
        let mut check = Instant::now() + CHECK.mul_f64(self.phase);
        let log = ClusterLog::new(nats, self.content.cluster.clone(), self.credentials.partitions());
        if let Ok(permit) = self.listings.acquire().await {
            permit.forget();
        }
        self.reconcile(&log, self.content.listing()).await;
        loop {
            let mut events = Vec::new();
            tokio::select! {
                1.. = changes.recv_many(&mut events, 1024) => self.send(&log, events).await,
                () = sleep_until(check) => {
                    if let Err(error) = log.is_replaced().await {
                        lock(&self.tally).retry("check of the log", &error.into());
                    }
                    while check < Instant::now() {
                        check += CHECK;
                    }
                }
            }
        }
    }

    async fn send(&self, log: &ClusterLog, events: Vec<Event>) {
        if let Err(error) = log.publish(&events).await {
            lock(&self.tally).retry("publish", &error.into());
            let newest: BTreeMap<_, _> = events.iter().map(|event| (&event.key, event)).collect();
            self.reconcile(log, newest.into_values().cloned().collect()).await;
        }
        let mut tally = lock(&self.tally);
        tally.unpublished -= events.len();
        for event in events {
            tally.counts.published.push(millis_since(event.observed_unix_nanos));
            tally.counts.event_bytes += event.encode().len();
        }
    }

    /// Publishes those of the events that the log lacks.
    async fn reconcile(&self, log: &ClusterLog, mut events: Vec<Event>) {
        loop {
            let attempt = async {
                let there: HashSet<_> = log.inventory().await?.iter().map(link::version).collect();
                events.retain(|event| there.is_empty() || !there.contains(&link::version(event)));
                log.publish(&events).await
            };
            let Err(error) = Box::pin(attempt).await else { return };
            lock(&self.tally).retry("listing", &error.into());
            sleep(RETRY.mul_f64(1.0 + self.phase)).await;
        }
    }

    /// Sends heartbeats that grow with the cluster's proxies.
    pub(super) async fn beat(&self, nats: Client) {
        let proxy = |number| json!({"id": format!("p{number}"), "gateway": "default/g0", "state": "SYNCED", "revision": 1});
        let heartbeat = Heartbeat {
            leads: true,
            standing: Standing { listed: true, ..Standing::default() },
            proxies: (0..self.content.proxies).map(proxy).collect(),
            ..Heartbeat::default()
        };
        let json = bytes::Bytes::from(serde_json::to_vec(&heartbeat).unwrap_or_default());
        let (subject, mut headers) = (link::heartbeat_subject(&self.content.cluster), HeaderMap::new());
        headers.insert(link::REPLICA_HEADER, "synthetic");
        let mut next = Instant::now() + link::HEARTBEAT.mul_f64(self.phase);
        loop {
            sleep_until(next).await;
            next += link::HEARTBEAT;
            if let Err(error) =
                nats.publish_with_headers(subject.clone(), headers.clone(), json.clone()).await
            {
                lock(&self.tally).retry("heartbeat", &error.into());
            }
        }
    }

    /// Follows the cluster at a distributor, and at the next when that one fails.
    pub(super) async fn follow(&self) {
        let mut watched = Watched::default();
        for address in self.distributors.iter().cycle() {
            let Err(error) = self.watch(address, &mut watched).await;
            lock(&self.tally).retry("watch", &error);
            sleep(RETRY.mul_f64(0.1 + self.phase)).await;
        }
    }

    async fn watch(&self, address: &str, watched: &mut Watched) -> anyhow::Result<Infallible> {
        let brief = |status: rpc::Status| anyhow::anyhow!("{}", status.message());
        let request = WatchRequest {
            cluster: self.content.cluster.to_string(),
            checksum: watched.configuration.checksum(),
        };
        let channel = rpc::Channel::new(address, &self.credentials);
        let mut deltas = channel.streaming(link::WATCH, stream::iter([request])).await.map_err(brief)?;
        loop {
            let delta: ClusterDelta = deltas.message().await.map_err(brief)?.context("it ended")?;
            let was_partial = watched.configuration.head().partial;
            watched.configuration.apply(&delta);
            if delta.partial {
                continue;
            }
            self.count(&delta, watched.served == Revision::NONE);
            let before = watched.served;
            watched.served = before.next();
            match &self.serving {
                Serving::Direct(direct) => direct.approve(&delta, watched.served),
                Serving::Relay(relay) => {
                    let delta = if was_partial { watched.configuration.whole() } else { delta };
                    let base = if delta.replaces_all() { Base::Nothing } else { Base::At(before) };
                    let Delta { puts, removes, reports, .. } = delta.decoded()?;
                    relay.apply(&Delta {
                        revision: watched.served,
                        base,
                        puts,
                        removes,
                        reports,
                        ..Delta::default()
                    })?;
                }
            }
        }
    }

    /// Has a distributor serve the proxies, unless the relay does.
    pub(super) async fn delegate(&self, address: &str) {
        while let Serving::Direct(direct) = &self.serving {
            let Err(error) = direct.delegate(rpc::Channel::new(address, &self.credentials)).await;
            lock(&self.tally).retry("delegation", &error);
            sleep(RETRY).await;
        }
    }

    fn count(&self, delta: &ClusterDelta, is_first: bool) {
        let mut tally = lock(&self.tally);
        tally.translated += usize::from(is_first);
        self.listings.add_permits(usize::from(is_first));
        let observed = delta.delta.observed_unix_nanos;
        tally.counts.relayed.extend((observed > 0).then(|| millis_since(observed)));
        for (_, key, part) in delta.changes() {
            let hashed = key.len() + size_of::<ContentHash>();
            tally.counts.body_bytes += part.map_or(0, |part| part.len().saturating_sub(hashed));
        }
    }
}

/// What the hub has of the cluster, and the relay's revision.
#[derive(Default)]
struct Watched {
    configuration: Configuration,
    served: Revision,
}
