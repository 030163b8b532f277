//! Those who speak to each other in a fleet.

use std::fmt;

use proto::ClusterId;

use crate::certificate::{SPIFFE, spiffe_path};
use crate::error::{Error, invalid};
use crate::fleet::dns_label;

/// Who a certificate of a fleet is for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Principal {
    /// The agent of a cluster, with all its replicas.
    Agent(ClusterId),
    /// Any translator.
    Translator,
    /// Any distributor.
    Distributor,
    /// A person or program that runs the fleet.
    Operator,
}

impl Principal {
    /// `spiffe://fleetgate.dev/fleet/FLEET/` and `agent/CLUSTER`, `translator`, `distributor` or `operator`.
    pub fn spiffe_id(&self, fleet: &str) -> String {
        format!("{SPIFFE}fleet/{fleet}/{self}")
    }

    /// That of a certificate (DER) which has been verified already; none if it is for nobody of this fleet.
    pub fn of(der: &[u8], fleet: &str) -> Option<Principal> {
        match spiffe_path(der)?.strip_prefix(&format!("fleet/{fleet}/"))? {
            "translator" => Some(Principal::Translator),
            "distributor" => Some(Principal::Distributor),
            "operator" => Some(Principal::Operator),
            other => cluster_name(other.strip_prefix("agent/")?).ok().map(Principal::Agent),
        }
    }

    /// The cluster of an agent.
    pub fn cluster(&self) -> Option<&ClusterId> {
        if let Principal::Agent(cluster) = self { Some(cluster) } else { None }
    }

    /// True of the agent of any cluster.
    pub fn is_agent(&self) -> bool {
        self.cluster().is_some()
    }

    /// True of a translator.
    pub fn is_translator(&self) -> bool {
        *self == Principal::Translator
    }

    /// True of a distributor.
    pub fn is_distributor(&self) -> bool {
        *self == Principal::Distributor
    }

    /// True of an operator.
    pub fn is_operator(&self) -> bool {
        *self == Principal::Operator
    }
}

impl fmt::Display for Principal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Principal::Agent(cluster) => write!(f, "agent/{cluster}"),
            Principal::Translator => f.write_str("translator"),
            Principal::Distributor => f.write_str("distributor"),
            Principal::Operator => f.write_str("operator"),
        }
    }
}

/// Takes the name of a cluster in a fleet.
///
/// # Errors
/// If it is no DNS label, or `local`.
pub fn cluster_name(text: &str) -> Result<ClusterId, Error> {
    let cluster = ClusterId(dns_label(text)?.into());
    if cluster == ClusterId::LOCAL {
        return Err(invalid("\"local\" is what every cluster calls itself: choose another name"));
    }
    Ok(cluster)
}
