//! An agent delegates its proxies to a distributor (`docs/adr/0034-direct-proxies.md`).
//!
//! ```text
//! agent ◀─ Offer ── distributor
//!       ── Terms, an Approval a revision ─▶
//!       ◀─ Feedback, in the agent's revisions ──
//! ```

use std::collections::BTreeSet;

use proto::{Cause, ClusterId, Feedback, ResourceKey, Revision, XdsKey};
use serde::{Deserialize, Deserializer, Serialize};

/// The gRPC method: [`Order`]s one way, an [`Offer`] and then [`Said`] the other, each as JSON. The distributor serves
/// the caller's proxies while the call lasts.
pub const DELEGATE: &str = "/fleetgate.v1.Distributor/Delegate";
/// How each [`server_name`] ends.
pub const DOMAIN: &str = ".proxies.fleetgate.invalid";

/// The TLS server name by which the proxies of a cluster call any distributor. Nobody resolves it.
pub fn server_name(cluster: &ClusterId) -> String {
    format!("{cluster}{DOMAIN}")
}

/// A message of this module as it travels.
pub fn encode(message: &impl Serialize) -> Vec<u8> {
    // They are made of texts, numbers and lists, which JSON has.
    serde_json::to_vec(message).unwrap_or_default()
}

/// What a distributor says first.
#[derive(Debug, Serialize, Deserialize)]
pub struct Offer {
    /// Tells it from the others behind a load balancer.
    pub replica: String,
    /// How many distributors there are.
    pub replicas: usize,
    /// The key that it will show to proxies: SubjectPublicKeyInfo, DER.
    pub public_key: Vec<u8>,
}

/// What an agent says.
#[derive(Debug, Serialize, Deserialize)]
pub enum Order {
    /// First, and again to renew the certificates.
    Terms(Terms),
    /// With each revision that its relay serves.
    Approval(Approval),
}

/// How the proxies of a cluster are served.
#[derive(Debug, Serialize, Deserialize)]
pub struct Terms {
    /// The certificate of the offered key, by the cluster's authority; PEM.
    pub chain: String,
    /// Who signs for the cluster's proxies; PEM.
    pub authorities: String,
    /// That of the relay, so that both cut the same tables.
    pub route_table_size: usize,
}

/// A state that proxies may be served.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Approval {
    /// Its [`crate::ClusterDelta::digest`].
    pub digest: u128,
    /// Its revision in the agent's log.
    pub revision: Revision,
    /// Those whose statuses may wait for an ACK of this revision.
    pub gateways: BTreeSet<ResourceKey>,
}

/// What a proxy said to a distributor.
#[derive(Debug, Serialize, Deserialize)]
pub struct Said(#[serde(with = "Wire")] pub Feedback);

#[derive(Serialize, Deserialize)]
#[serde(remote = "Feedback")]
enum Wire {
    Connected {
        proxy: String,
        scope: ResourceKey,
        #[serde(deserialize_with = "known_filters")]
        filters: Vec<&'static str>,
    },
    FellBack {
        proxy: String,
        scope: ResourceKey,
        message: String,
    },
    Disconnected {
        proxy: String,
        scope: ResourceKey,
    },
    Acked {
        proxy: String,
        scope: ResourceKey,
        revision: Revision,
    },
    Nacked {
        proxy: String,
        scope: ResourceKey,
        acked: Revision,
        revision: Revision,
        keys: Vec<XdsKey>,
        message: String,
        #[serde(with = "WireCause")]
        cause: Cause,
    },
    Healed {
        scope: ResourceKey,
        keys: Vec<XdsKey>,
    },
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Cause")]
enum WireCause {
    Content,
    Unserved,
    Circumstance,
}

fn known_filters<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<&'static str>, D::Error> {
    let said = BTreeSet::<String>::deserialize(from)?;
    Ok(lookup::filters(lookup::MODULE_VERSION).filter(|name| said.contains(*name)).collect())
}
