//! What an agent says and asks beside its events, over core NATS: none of it is stored.

use std::fmt;
use std::time::Duration;

use proto::Partition;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// Time from one heartbeat to the next.
pub const HEARTBEAT: Duration = Duration::from_secs(2);
/// The header of a heartbeat that names the agent's replica.
pub const REPLICA_HEADER: &str = "Fleetgate-Replica";

/// Where the agent of a cluster publishes its [`Heartbeat`], as JSON.
pub fn heartbeat_subject(cluster: impl fmt::Display) -> String {
    format!("fleet.heartbeat.{cluster}")
}

/// Where an agent asks its translator which objects went into pieces: a JSON list of `XdsKey`, answered by a list of
/// `ResourceKey` for each.
pub fn owners_subject(partition: Partition, cluster: impl fmt::Display) -> String {
    format!("fleet.owners.{}.{cluster}", partition.0)
}

/// How an agent stands to the hub.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Standing {
    /// It has read all of its source.
    pub listed: bool,
    /// It translates its cluster itself.
    pub island: bool,
    /// The head of its own log.
    pub revision: u64,
    /// For how long the hub has lacked a change, by the agent's clock; `None` if it lacks none.
    pub behind_millis: Option<u64>,
}

/// What one replica of an agent says of itself.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Heartbeat {
    /// It publishes the cluster's events, and writes statuses.
    pub leads: bool,
    /// How it stands.
    pub standing: Standing,
    /// Its proxies, as `/status` has them.
    pub proxies: Vec<Value>,
    /// What the translator cannot know of each Gateway's status: `addresses` and `conditions`, by `namespace/name`.
    pub gateways: Map<String, Value>,
}
