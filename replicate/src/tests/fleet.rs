//! Replicas with real directories and a transport in memory.

use std::{
    collections::BTreeMap,
    path::PathBuf,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use async_trait::async_trait;
use bytes::Bytes;

use crate::{Config, Replica, StateMachine, Transport, wire::Identity};

pub(super) const PATIENCE: Duration = Duration::from_secs(120);

/// The state of a group is its last entry, so a proposal can be repeated.
#[derive(Default)]
pub(super) struct Registers(Mutex<BTreeMap<u16, Bytes>>);

impl StateMachine for Registers {
    fn apply(&self, group: u16, entry: Bytes) -> Bytes {
        self.0.lock().unwrap().insert(group, entry.clone());
        entry
    }

    fn snapshot(&self, group: u16) -> Bytes {
        self.0.lock().unwrap().get(&group).cloned().unwrap_or_default()
    }

    fn restore(&self, group: u16, snapshot: Bytes) -> Result<(), String> {
        self.apply(group, snapshot);
        Ok(())
    }
}

#[derive(Default)]
pub(super) struct Network(pub Mutex<BTreeMap<String, Replica>>);

impl Network {
    fn find(&self, name: &str) -> Option<Replica> {
        self.0.lock().unwrap().get(name).cloned()
    }
}

#[async_trait]
impl Transport for Network {
    fn send(&self, to: &str, batch: Bytes) {
        if let Some(replica) = self.find(to) {
            replica.receive(batch);
        }
    }

    async fn call(&self, to: &str, request: Bytes) -> Result<Bytes, String> {
        self.find(to).ok_or("down")?.answer(request).await
    }
}

pub(super) struct Fleet {
    pub network: Arc<Network>,
    pub running: BTreeMap<String, (Replica, Arc<Registers>)>,
    peers: Vec<String>,
    groups: u16,
    dir: tempfile::TempDir,
}

impl Fleet {
    pub(super) async fn form(peers: &[&str], groups: u16) -> Fleet {
        let mut fleet = Fleet {
            network: Arc::default(),
            running: BTreeMap::new(),
            peers: peers.iter().map(|peer| (*peer).into()).collect(),
            groups,
            dir: tempfile::tempdir().unwrap(),
        };
        peers.iter().for_each(|name| fleet.start(name));
        fleet.agrees_on(b"").await;
        fleet
    }

    pub(super) fn config(&self, name: &str) -> Config {
        Config::new(self.dir.path().join(name), "fleet".into(), name.into(), self.peers.clone(), self.groups)
    }

    pub(super) fn home(&self, name: &str) -> PathBuf {
        Identity::load(&self.config(name)).unwrap().unwrap().home(&self.config(name))
    }

    pub(super) fn replica(&self, name: &str) -> Replica {
        self.running[name].0.clone()
    }

    pub(super) fn start(&mut self, name: &str) {
        let machine = Arc::new(Registers::default());
        let replica = Replica::start(self.config(name), machine.clone(), self.network.clone()).unwrap();
        self.network.0.lock().unwrap().insert(name.into(), replica.clone());
        self.running.insert(name.into(), (replica, machine));
    }

    pub(super) async fn stop(&mut self, name: &str) {
        self.running.remove(name).unwrap().0.stop().await;
        self.network.0.lock().unwrap().remove(name);
    }

    pub(super) async fn stop_all(&mut self) {
        while let Some(name) = self.running.keys().next().cloned() {
            self.stop(&name).await;
        }
    }

    pub(super) async fn until<T>(&self, state: impl Fn() -> Option<T>) -> T {
        let start = Instant::now();
        loop {
            if let Some(found) = state() {
                return found;
            }
            let statuses = self.running.values().map(|(replica, _)| replica.status());
            assert!(start.elapsed() < PATIENCE, "{:?}", statuses.collect::<Vec<_>>());
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }

    pub(super) async fn leader(&self, group: u16) -> String {
        self.until(|| self.running.keys().find(|name| self.replica(name).leads(group)).cloned()).await
    }

    /// Sets the register of group 0.
    pub(super) async fn set(&self, value: &[u8]) {
        let start = Instant::now();
        loop {
            match self.replica(&self.leader(0).await).propose(0, value.to_vec().into()).await {
                Ok(answer) => return assert!(answer == value),
                Err(error) => assert!(start.elapsed() < PATIENCE, "{error}"),
            }
        }
    }

    /// Waits until those that run are the voters, are current, and have this in group 0.
    pub(super) async fn agrees_on(&self, value: &[u8]) {
        let agrees = |(replica, machine): &(Replica, Arc<Registers>)| {
            let status = replica.status();
            status.members.iter().map(|member| &member.address).eq(self.running.keys())
                && status.members.iter().all(|member| member.voter)
                && status.groups.iter().all(|group| group.current)
                && machine.snapshot(0) == value
        };
        self.until(|| self.running.values().all(agrees).then_some(())).await;
    }
}
