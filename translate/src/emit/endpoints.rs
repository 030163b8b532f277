//! Endpoints of a backend.

use envoy_types::pb::envoy::config::core::v3::{Address, Pipe, address};
use envoy_types::pb::envoy::config::endpoint::v3::lb_endpoint::HostIdentifier;
use envoy_types::pb::envoy::config::endpoint::v3::{
    ClusterLoadAssignment, Endpoint, LbEndpoint, LocalityLbEndpoints,
};
use envoy_types::pb::google::protobuf::UInt32Value;
use proto::{ArcStr, ResourceKey, XdsKey, XdsKind};

use super::cluster::transport;
use super::{put, socket_address};
use crate::backends;
use crate::cx::{Cx, Output};
use crate::ir::{BackendIr, NodeKey, UpstreamClusterKey, Value, names};

pub(crate) fn compute(gateway: &ResourceKey, key: &UpstreamClusterKey, cx: &mut Cx<'_>) -> Output {
    let mut output = Output::of(Value::Absent);
    let Some(Value::Backend(backend)) = cx.node(NodeKey::Backend(key.backend.clone())) else { return output };
    let BackendIr::Usable { policy, endpoints, .. } = backend.as_ref() else { return output };
    let name = names::cluster(&gateway.cluster, key, policy.as_ref());
    let message = assignment(&name, backends::endpoints(&key.backend, endpoints, cx));
    output.puts.push(put(XdsKey::new(gateway.clone(), XdsKind::Endpoints, name), &message));
    output
}

/// The endpoints of a cluster.
pub(super) fn assignment(cluster: &ArcStr, endpoints: Vec<backends::Endpoint>) -> ClusterLoadAssignment {
    let endpoint = |backends::Endpoint { address, port, weight, server_name }| LbEndpoint {
        host_identifier: Some(HostIdentifier::Endpoint(Endpoint {
            address: Some(if port == 0 { pipe(&address) } else { socket_address(&address, port) }),
            ..Endpoint::default()
        })),
        load_balancing_weight: weight.map(|value| UInt32Value { value }),
        metadata: server_name.as_deref().map(transport::metadata),
        ..LbEndpoint::default()
    };
    let lb_endpoints: Vec<_> = endpoints.into_iter().map(endpoint).collect();
    let endpoints = if lb_endpoints.is_empty() {
        Vec::new()
    } else {
        vec![LocalityLbEndpoints { lb_endpoints, ..LocalityLbEndpoints::default() }]
    };
    // An empty assignment is sent too: the cluster is ready and answers 503.
    ClusterLoadAssignment { cluster_name: cluster.to_string(), endpoints, ..ClusterLoadAssignment::default() }
}

fn pipe(path: &str) -> Address {
    Address { address: Some(address::Address::Pipe(Pipe { path: path.to_owned(), mode: 0 })) }
}
