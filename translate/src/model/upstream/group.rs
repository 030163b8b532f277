//! UpstreamGroup of k8sgateway 1.18: backends with weights, which many routes can share.

use serde::Deserialize;

use super::ObjectRef;
use crate::model::{Block, Fields, Within, api};

/// `gloo.solo.io/v1`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub(crate) struct UpstreamGroup {
    #[serde(default)]
    pub(crate) spec: Block<UpstreamGroupSpec>,
}

api! {
    #[serde(default)]
    struct UpstreamGroupSpec {
        #[schemars(length(max = 64))]
        destinations: Vec<WeightedDestination>,
    }

    struct WeightedDestination {
        destination: Destination,
        /// Its share; 1 by default.
        weight: Option<Within<0, 1_000_000>>,
    }

    /// One of the two.
    struct Destination {
        upstream: Option<ObjectRef>,
        kube: Option<ServiceDestination>,
    }

    struct ServiceDestination {
        #[serde(rename = "ref")]
        service: ObjectRef,
        port: Within<1, 65_535>,
    }
}

impl Fields for UpstreamGroupSpec {
    const UNSUPPORTED: &'static [(&'static str, &'static str)] = &[
        ("filters of a route's backendRefs do that", "destinations.options"),
        (
            "a destination is a whole Upstream, or a port of a Service",
            "destinations.destination.consul destinations.destination.subset destinations.destination.destinationSpec",
        ),
    ];
}
