//! As much of a hub as joining takes.

use std::future::{pending, ready};
use std::time::Duration;

use async_nats::jetstream::{self, kv};
use identity::{Credentials, Principal};
use join::{BUCKET, Error, Joining, Location, Operator, Registry, Token};
use proto::ClusterId;
use rpc::{Channel, Code, Router};
use tokio::net::TcpListener;

pub(crate) const DEADLINE: Duration = Duration::from_secs(180);
pub(crate) const HOUR: Duration = Duration::from_secs(3600);
const ADMITS: &str = "/test.Test/Admits";

pub(crate) struct Hub {
    pub(crate) nats: needs::Nats,
    pub(crate) dir: tempfile::TempDir,
    pub(crate) address: String,
}

impl Hub {
    pub(crate) async fn start() -> Option<Hub> {
        let (program, dir) = (needs::nats_server()?, tempfile::tempdir().unwrap());
        identity::Hub::default().init(dir.path()).unwrap();
        let configuration = std::fs::read_to_string(dir.path().join("nats/nats.conf")).unwrap();
        let nats = needs::Nats::start(&program, dir.path(), 1, &configuration).unwrap();
        let mut hub = Hub { nats, dir, address: String::new() };
        let client = hub.client(&hub.credentials("distributor")).await;
        until(async || bucket(client.clone()).await.is_ok()).await;
        hub.address = hub.distributor("first").await;
        Some(hub)
    }

    pub(crate) fn credentials(&self, part: &str) -> Credentials {
        Credentials::open(self.dir.path().join(part)).unwrap()
    }

    pub(crate) async fn client(&self, credentials: &Credentials) -> async_nats::Client {
        credentials.nats(&self.nats.urls()).await.unwrap()
    }

    /// Starts one with this data directory; its address.
    pub(crate) async fn distributor(&self, data: &str) -> String {
        let credentials = self.credentials("distributor");
        let (client, dir) = (self.client(&credentials).await, self.dir.path().join(data));
        let registry =
            Registry::open(&credentials, &self.nats.urls(), &dir, move || bucket(client.clone())).unwrap();
        let router = registry.routes(Router::new());
        let router =
            router.unary(ADMITS, Principal::is_agent, move |caller, ()| ready(registry.admits(&caller)));
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        tokio::spawn(rpc::serve(listener, credentials, router, pending()));
        address
    }

    pub(crate) fn operator(&self) -> Operator {
        Operator::new(&["127.0.0.1:1".into(), self.address.clone()], &self.credentials("operator"))
    }

    pub(crate) async fn token(&self, name: &str, life: Duration) -> Token {
        settled(async || self.operator().invite(&cluster(name), life).await)
            .await
            .unwrap()
            .to_string()
            .parse()
            .unwrap()
    }

    /// An agent that keeps its credentials in a directory of this name.
    pub(crate) fn agent(&self, name: &str, dir: &str, token: Option<&Token>) -> Joining {
        let location = Location::Directory(self.dir.path().join(dir));
        Joining { cluster: cluster(name), hub: vec![self.address.clone()], token: token.cloned(), location }
    }

    pub(crate) async fn member(&self, name: &str, dir: &str) -> Credentials {
        joined(self.agent(name, dir, Some(&self.token(name, HOUR).await))).await.unwrap()
    }
}

async fn bucket(client: async_nats::Client) -> Result<kv::Store, jetstream::context::CreateKeyValueError> {
    jetstream::new(client).create_key_value(kv::Config { bucket: BUCKET.into(), ..Default::default() }).await
}

pub(crate) fn cluster(name: &str) -> ClusterId {
    ClusterId(name.into())
}

pub(crate) async fn joined(agent: Joining) -> Result<Credentials, Error> {
    settled(async || agent.credentials().await).await
}

/// The first outcome that is not passing.
pub(crate) async fn settled<T>(attempt: impl AsyncFn() -> Result<T, Error>) -> Result<T, Error> {
    let mut outcome = None;
    until(async || !outcome.insert(attempt().await).as_ref().is_err_and(Error::may_pass)).await;
    outcome.unwrap()
}

pub(crate) async fn is_admitted(address: &str, agent: &Credentials) -> bool {
    let answer = Channel::new(address, agent).unary::<_, ()>(ADMITS, ()).await;
    answer.map_err(|status| assert_eq!(status.code(), Code::PermissionDenied, "{status}")).is_ok()
}

#[track_caller]
pub(crate) fn refused<T: std::fmt::Debug>(outcome: Result<T, Error>, words: &str) {
    let error = outcome.unwrap_err();
    assert!(!error.may_pass() && error.to_string().contains(words), "{error:?}");
}

pub(crate) async fn until(mut holds: impl AsyncFnMut() -> bool) {
    let start = std::time::Instant::now();
    while !Box::pin(holds()).await {
        assert!(start.elapsed() < DEADLINE, "it never came");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}
