//! `store::jetstream` against real servers.

mod log;
mod ownership;
mod permissions;
mod provision;

use std::time::{Duration, Instant};

use async_nats::{Client, ConnectOptions};
use needs::Nats;
use proto::{ClusterId, Event, Partition};
use serde_json::Value;
use store::jetstream::{ClusterLog, JetStreamLog, Settings, Streams, permissions};
use store::{Error, contract};
use tempfile::TempDir;

const PATIENCE: Duration = Duration::from_secs(180);

/// Servers with the users `hub` and `system`, and `east` and `west` with the account and permissions of agents.
struct Bed {
    nats: Nats,
    hub: Client,
    settings: Settings,
    dir: TempDir,
}

impl Bed {
    async fn start(servers: usize, extra: &str) -> Option<Bed> {
        let (program, dir) = (needs::nats_server()?, tempfile::tempdir().unwrap());
        let [east, west] = ["east", "west"].map(user);
        let [fleet, pulls] = ["fleet.>", "$JS.API.CONSUMER.MSG.NEXT.>"]
            .map(|subject| format!("{{service: {{account: FLEET, subject: {subject:?}}}}}"));
        let config = format!(
            "system_account: SYS\naccounts {{\nSYS {{ users: [{{user: system, password: x}}] }}\n\
             FLEET {{ jetstream: enabled, users: [{{user: hub, password: x}}]\n\
             exports: [{{service: \">\", response_type: stream}}] }}\n\
             AGENTS {{ users: [{east}, {west}], imports: [{fleet}, {pulls}] }}\n}}\n{}",
            extra.replace("DIR", &format!("{:?}", dir.path()))
        );
        let nats = Nats::start(&program, dir.path(), servers, &config).unwrap();
        let (hub, system) = (connect(&nats, "hub").await, Some(connect(&nats, "system").await));
        let settings = Settings { partitions: 1, replicas: servers, system, ..Settings::default() };
        Some(Bed { nats, hub, settings, dir })
    }

    async fn provision(&self, change: impl Fn(&mut Settings)) -> Result<Streams, Error> {
        let mut settings = self.settings.clone();
        change(&mut settings);
        settled(|| Streams::provision(self.hub.clone(), settings.clone())).await
    }

    async fn log(&self) -> JetStreamLog {
        let streams = self.provision(|_| ()).await.unwrap();
        settled(|| streams.log(Partition(0))).await.unwrap()
    }

    async fn agent(&self, name: &str) -> ClusterLog {
        ClusterLog::new(connect(&self.nats, name).await, cluster(name), 1)
    }

    async fn api(&self, verb: &str) -> Value {
        let answer = self.hub.request(format!("$JS.API.{verb}"), "".into()).await.unwrap();
        serde_json::from_slice(&answer.payload).unwrap()
    }
}

fn user(name: &str) -> String {
    let allowed = permissions(&cluster(name), 1);
    let (publish, subscribe) = (allowed.publish, allowed.subscribe);
    format!("{{user: {name}, password: x, permissions: {{publish: {publish:?}, subscribe: {subscribe:?}}}}}")
}

fn options(user: &str) -> ConnectOptions {
    let options = ConnectOptions::with_user_and_password(user.into(), "x".into());
    options.custom_inbox_prefix(format!("_INBOX.{user}")).request_timeout(Some(PATIENCE))
}

async fn connect(nats: &Nats, user: &str) -> Client {
    options(user).connect(nats.urls()).await.unwrap()
}

fn cluster(name: &str) -> ClusterId {
    ClusterId(name.into())
}

fn upsert(of: &str, name: &str, version: usize) -> Event {
    let event = contract::upsert(name, 1, &version.to_string());
    Event { key: event.key.in_cluster(cluster(of)), ..event }
}

/// What comes of a call once NATS is there.
async fn settled<T, F: Future<Output = Result<T, Error>>>(call: impl Fn() -> F) -> Result<T, Error> {
    let start = Instant::now();
    loop {
        match call().await {
            Err(error) if error.is_passing() => assert!(start.elapsed() < PATIENCE, "{error}"),
            done => return done,
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

/// Publishes as an agent does: what the inventory lacks.
async fn publish(agent: &ClusterLog, events: &[Event]) {
    let attempt = || async {
        let known = agent.inventory().await?;
        let missing: Vec<_> = events.iter().filter(|event| !known.contains(event)).cloned().collect();
        agent.publish(&missing).await
    };
    settled(attempt).await.unwrap();
}

async fn soon<T>(future: impl Future<Output = T>) -> T {
    tokio::time::timeout(PATIENCE, future).await.unwrap()
}

async fn until(mut holds: impl AsyncFnMut() -> bool) {
    let start = Instant::now();
    while !holds().await {
        assert!(start.elapsed() < PATIENCE, "it never came to be");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}
