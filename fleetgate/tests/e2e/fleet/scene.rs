//! A hub, and agents that watch directories.

use std::path::Path;
use std::time::Duration;

use identity::Credentials;
use link::{ClusterDelta, WatchRequest};
use loadtest::local_hub::{LocalHub, Size};
use proto::{ClusterId, Put};
use serde_json::Value;

use crate::harness::{Instance, until};

pub(super) const SMALL: Size = Size { nats: 1, translators: 1, distributors: 1, partitions: 2 };
pub(super) const REPLICATED: Size = Size { nats: 3, translators: 2, distributors: 3, partitions: 4 };
/// With this, all that changes has come through the hub.
pub(super) const NO_ISLAND: &str = "--island-after=1h";
/// Between two questions that each start a process.
const PAUSE: Duration = Duration::from_millis(200);

/// Shows its logs when a test fails.
pub(super) struct Fleet {
    pub(super) hub: LocalHub,
}

impl Fleet {
    /// `None` without NATS or Envoy.
    pub(super) fn start(size: Size) -> Option<Fleet> {
        let (nats, _, _) = (needs::nats_server()?, needs::envoy()?, needs::built("libfleetgate_proxy.so")?);
        Some(Fleet { hub: LocalHub::start(Path::new(env!("CARGO_BIN_EXE_fleetgate")), &nats, size).unwrap() })
    }

    /// Runs a command as the operator until it prints something good.
    pub(super) async fn expect(&self, command: &str, good: impl Fn(&str) -> bool) -> String {
        until(command, async || match self.hub.operate(&command.split(' ').collect::<Vec<_>>()) {
            Ok(printed) if good(&printed) => Ok(printed),
            other => {
                tokio::time::sleep(PAUSE).await;
                Err(other.unwrap_or_else(|error| error.to_string()))
            }
        })
        .await
    }

    /// Waits for a status.
    pub(super) async fn status(&self, good: impl Fn(&Value) -> bool) -> Value {
        let read = |printed: &str| serde_json::from_str(printed).unwrap();
        read(&self.expect("status -o json", |printed| good(&read(printed))).await)
    }

    /// The flags by which a cluster joins.
    pub(super) async fn invite(&self, cluster: &str) -> [String; 3] {
        let token = self.expect(&format!("cluster join {cluster}"), |_| true).await;
        let hub = format!("--hub={}", self.hub.addresses().join(","));
        [format!("--cluster-name={cluster}"), format!("--join-token={}", token.trim()), hub]
    }

    /// An agent with the Gateway `infra/shared`, once the hub translates for it. `flags` may name another `--hub`.
    pub(super) async fn join(&self, cluster: &str, flags: &[&str]) -> Instance {
        let [name, token, hub] = self.invite(cluster).await;
        let mut flags = [flags, &[&name, &token]].concat();
        flags.extend(flags.iter().all(|flag| !flag.starts_with("--hub=")).then_some(hub.as_str()));
        let mut agent = Instance::spawn_as("agent", &flags).unwrap();
        agent.ready().await;
        is_island(&agent, false).await;
        agent
    }

    /// More credentials of a cluster's agent.
    pub(super) fn as_agent(&self, cluster: &str) -> Credentials {
        let distributor = Credentials::open(self.hub.credentials("distributor")).unwrap();
        Credentials::new(
            join::issue(&distributor, &ClusterId(cluster.into()), &self.hub.nats.urls()).unwrap(),
        )
        .unwrap()
    }

    /// Waits until each distributor has these pieces of a cluster, byte for byte.
    pub(super) async fn has(&self, cluster: &str, expected: &[Put]) {
        let credentials = self.as_agent(cluster);
        assert!(expected.len() > 4);
        for address in self.hub.addresses() {
            let channel = rpc::Channel::new(&address, &credentials);
            until(&format!("{address} has {cluster} as from scratch"), async || {
                let pieces = pieces(&channel, cluster).await.map_err(|status| status.to_string())?;
                let odd = pieces
                    .iter()
                    .chain(expected)
                    .find(|put| !pieces.contains(put) || !expected.contains(put));
                odd.map_or(Ok(()), |put| Err(format!("{} differs", put.key)))
            })
            .await;
        }
    }

    /// The same for a translation from scratch of an agent's directory.
    pub(super) async fn has_directory(&self, cluster: &str, agent: &Instance) {
        let listing = ingest::directory::read_once(ingest::directory::Options::new(agent.config())).unwrap();
        let snapshot = translate::translate(listing.events, &translate::Env::default());
        self.has(cluster, &Vec::from_iter(snapshot.puts.into_values())).await;
    }
}

impl Drop for Fleet {
    fn drop(&mut self) {
        if std::thread::panicking() {
            println!("{}{}", self.hub.logs(), self.hub.operate(&["status"]).unwrap_or_default());
        }
    }
}

/// What a distributor has of a cluster.
pub(super) async fn pieces(channel: &rpc::Channel, cluster: &str) -> Result<Vec<Put>, rpc::Status> {
    let request = WatchRequest { cluster: cluster.to_owned(), ..WatchRequest::default() };
    let mut deltas =
        channel.streaming::<_, ClusterDelta>(link::WATCH, futures_util::stream::iter([request])).await?;
    let first = tokio::time::timeout(Duration::from_secs(5), deltas.message()).await.unwrap_or(Ok(None))?;
    Ok(first.map(|whole| whole.decoded().unwrap().puts).unwrap_or_default())
}

/// Waits until an agent is an island, or none.
pub(super) async fn is_island(agent: &Instance, wanted: bool) {
    until(&format!("fleetgate_island is {wanted}"), async || {
        if (agent.metric("fleetgate_island").await == 1.0) == wanted {
            return Ok(());
        }
        tokio::time::sleep(PAUSE / 4).await;
        Err(agent.log())
    })
    .await;
}

/// Resources that an agent has sent to proxies since it started.
pub(super) async fn sent(agent: &Instance) -> f64 {
    agent.metric("fleetgate_xds_resources_total").await
}
