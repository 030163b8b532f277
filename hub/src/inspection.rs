//! What operators ask of a distributor, and what it answers.

use std::time::Duration;

use bytes::Bytes;
use link::{HEARTBEAT, Heartbeat};
use prost::Message;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// gRPC method: the name of a cluster, or an empty one for all; answered by a [`FleetStatus`] as JSON.
pub const STATUS: &str = "/fleetgate.v1.Distributor/Status";
/// gRPC method: the name of a cluster; answered by a `ClusterDelta` with all its reports, and no pieces.
pub const REPORTS: &str = "/fleetgate.v1.Distributor/Reports";
/// gRPC method: an [`EventsRequest`], answered by a page of the [`Events`] after its revision.
pub const LOG: &str = "/fleetgate.v1.Distributor/Log";
/// gRPC method: an [`EventsRequest`], answered by the [`Events`] that fold to the state at its revision.
pub const STATE: &str = "/fleetgate.v1.Distributor/State";
/// gRPC method: the address of a distributor that is to leave the Raft groups.
pub const REMOVE_REPLICA: &str = "/fleetgate.v1.Distributor/RemoveReplica";

/// An agent that was not heard for this long is taken to be away.
pub(crate) const SILENT: Duration = HEARTBEAT.saturating_mul(3);
/// A hub that is further behind a cluster is said to be.
const LAGGING: Duration = Duration::from_secs(1);

/// Asks for events of one cluster.
#[derive(Clone, PartialEq, Message)]
pub struct EventsRequest {
    /// The cluster.
    #[prost(string, tag = "1")]
    pub cluster: String,
    /// Of its partition's log; `None` for the head.
    #[prost(uint64, optional, tag = "2")]
    pub revision: Option<u64>,
}

/// Events, in the order of the log.
#[derive(Clone, PartialEq, Message)]
pub struct Events {
    /// One for each envelope.
    #[prost(uint64, repeated, tag = "1")]
    pub revisions: Vec<u64>,
    /// As `Event::encode` writes them.
    #[prost(bytes = "bytes", repeated, tag = "2")]
    pub envelopes: Vec<Bytes>,
}

/// The fleet as one distributor sees it: `fleetgate status -o json`.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FleetStatus {
    /// By name.
    pub clusters: Vec<ClusterStatus>,
    /// By number.
    pub partitions: Vec<PartitionStatus>,
    /// The distributors, by address.
    pub replicas: Vec<ReplicaStatus>,
    /// What could not be found out, as sentences.
    pub problems: Vec<String>,
}

/// One cluster.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ClusterStatus {
    /// Its name.
    pub name: String,
    /// Its partition.
    pub partition: u16,
    /// `SYNCED`; `BEHIND` if the hub lacks a change for over a second; `ISLAND`; `STALE` if its agent is not heard.
    pub state: String,
    /// For how long the hub may have lacked a change; `None` if this distributor never heard its agent.
    pub stale_millis: Option<u64>,
    /// Of its partition's log, at its last delta.
    pub revision: u64,
    /// How many xDS pieces it has.
    pub pieces: usize,
    /// Hash of its pieces and reports, in hex: equal on all replicas.
    pub checksum: String,
    /// The replicas of its agent. Each of their proxies has a `state`: `SYNCED`, `STALE` or `NACK`.
    pub agents: Vec<AgentStatus>,
}

/// One replica of an agent.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct AgentStatus {
    /// Its name.
    pub name: String,
    /// The age of its heartbeat.
    pub silent_millis: u64,
    /// What it said.
    #[serde(flatten)]
    pub heartbeat: Heartbeat,
}

/// One partition.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PartitionStatus {
    /// Its number.
    pub partition: u16,
    /// The translator that holds its lease.
    pub owner: Option<String>,
    /// The fencing epoch that the distributors have seen last.
    pub epoch: u64,
    /// The distributor that leads its Raft group.
    pub leader: Option<String>,
    /// How many clusters it has.
    pub clusters: usize,
}

/// One distributor.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ReplicaStatus {
    /// Its address.
    pub address: String,
    /// How many Raft groups it leads.
    pub leads: usize,
    /// Committed entries that it has not applied, of all groups; `None` if it does not answer.
    pub lag: Option<u64>,
}

impl ClusterStatus {
    /// Takes the heartbeats, and what follows from them.
    pub(crate) fn with(mut self, mut agents: Vec<AgentStatus>) -> ClusterStatus {
        let is_silent = |agent: &AgentStatus| Duration::from_millis(agent.silent_millis) >= SILENT;
        for agent in &mut agents {
            let is_silent = is_silent(agent);
            agent.heartbeat.proxies.retain(Value::is_object);
            for proxy in &mut agent.heartbeat.proxies {
                proxy["state"] = if is_silent { "STALE" } else { proxy_state(proxy) }.into();
            }
        }
        let heard = || agents.iter().filter(|agent| !is_silent(agent)).map(|agent| agent.heartbeat.standing);
        let behind = heard()
            .filter(|standing| standing.listed)
            .map(|standing| standing.behind_millis.unwrap_or_default())
            .max();
        let state = match behind.map(Duration::from_millis) {
            None => "STALE",
            Some(_) if heard().any(|standing| standing.island) => "ISLAND",
            Some(behind) if behind > LAGGING => "BEHIND",
            Some(_) => "SYNCED",
        };
        self.stale_millis = behind.or_else(|| agents.iter().map(|agent| agent.silent_millis).min());
        ClusterStatus { state: state.to_owned(), agents, ..self }
    }
}

fn proxy_state(proxy: &Value) -> &'static str {
    if proxy["refused"].as_array().is_some_and(|refused| !refused.is_empty()) {
        return "NACK";
    }
    let has_all = proxy["ackedRevision"].as_u64() >= proxy["currentRevision"].as_u64();
    if has_all && proxy["connected"] == true { "SYNCED" } else { "STALE" }
}

#[cfg(test)]
mod tests {
    use link::{Heartbeat, Standing};
    use serde_json::json;

    use super::{AgentStatus, ClusterStatus};

    #[test]
    fn states_follow_from_heartbeats() {
        let states = |silent_millis, island, behind_millis, acked: u64, refused: &[&str]| {
            let proxy =
                json!({"connected": true, "ackedRevision": acked, "currentRevision": 5, "refused": refused});
            let standing = Standing { listed: true, island, behind_millis, revision: 5 };
            let heartbeat = Heartbeat { standing, proxies: vec![json!(1), proxy], ..Heartbeat::default() };
            let cluster = ClusterStatus::default().with(vec![AgentStatus {
                silent_millis,
                heartbeat,
                name: "a".into(),
            }]);
            let proxy = cluster.agents[0].heartbeat.proxies[0]["state"].as_str().unwrap();
            format!("{} {} {proxy}", cluster.state, cluster.stale_millis.unwrap())
        };
        assert_eq!(states(100, false, None, 5, &[]), "SYNCED 0 SYNCED");
        assert_eq!(states(100, false, Some(2000), 4, &[]), "BEHIND 2000 STALE");
        assert_eq!(states(100, true, Some(12_000), 5, &["x"]), "ISLAND 12000 NACK");
        assert_eq!(states(9000, false, None, 5, &[]), "STALE 9000 STALE");
    }
}
