//! Settings of a translation: all that does not come from objects.

use proto::{ArcStr, literal};
use serde::{Deserialize, Serialize};

/// Where the proxies of Gateways are.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Placement {
    /// On one machine: listeners bind the Gateway's own addresses and ports.
    Local {
        /// Address that listeners bind when a Gateway names none.
        address: ArcStr,
    },
    /// In pods behind a Service, which has the Gateway's addresses and ports; listeners bind all addresses of their
    /// pod, at [`proto::container_ports`].
    Pods,
}

/// Settings by value; equal settings and equal events give equal bytes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Env {
    /// The `controllerName` whose GatewayClasses are ours.
    pub controller_name: ArcStr,
    /// The namespace of the installation: its Settings are there, and Upstreams there need no ReferenceGrants.
    pub namespace: ArcStr,
    /// Where the proxies are.
    pub placement: Placement,
    /// Proxies may have their ADS with the hub of a fleet, which has no private keys: they ask the agent for those.
    pub direct: bool,
}

impl Env {
    /// For proxies in pods.
    pub fn pods() -> Self {
        Env { placement: Placement::Pods, ..Env::default() }
    }
}

impl Default for Env {
    fn default() -> Self {
        Env {
            controller_name: literal!("fleetgate.dev/gateway"),
            namespace: literal!("fleetgate-system"),
            placement: Placement::Local { address: literal!("127.0.0.1") },
            direct: false,
        }
    }
}
