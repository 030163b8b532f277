//! The roof: computes nodes, and says what objects root.

mod roots;

use engine::Graph;
use proto::{Fault, ResourceKey, XdsKey, XdsKind};

use crate::cx::{Cx, GatewayApi, IndexEntry, Output};
use crate::env::Env;
use crate::ir::{IndexKey, NodeKey, Value, names};
use crate::model::{self, Decoded};
use crate::{attach, backends, emit, policies};

impl Graph for GatewayApi {
    type Env = Env;
    type Object = Decoded;
    type Node = NodeKey;
    type Value = Value;
    type Index = IndexKey;

    const LEVELS: usize = 6;

    fn level(node: &NodeKey) -> usize {
        node.level()
    }

    fn stage(node: &NodeKey) -> &'static str {
        node.stage()
    }

    fn decode(key: &ResourceKey, json: &[u8]) -> Result<Decoded, Fault> {
        model::decode(key, json)
    }

    fn roots(key: &ResourceKey, decoded: &Decoded) -> (Vec<IndexEntry>, Vec<NodeKey>) {
        roots::roots(key, decoded)
    }

    fn compute(node: &NodeKey, cx: &mut Cx<'_>) -> Output {
        compute(node, cx)
    }

    fn subject(node: &NodeKey) -> ResourceKey {
        node.subject()
    }

    fn reporter(object: &ResourceKey) -> Option<NodeKey> {
        roots::reporter(object)
    }

    fn node_of(piece: &XdsKey) -> Option<NodeKey> {
        node_of(piece)
    }
}

/// Computes a node. Pure: all it reads comes through `cx`.
fn compute(key: &NodeKey, cx: &mut Cx<'_>) -> Output {
    match key {
        NodeKey::Class(class) => attach::class::compute(class, cx),
        NodeKey::Backend(backend) => backends::compute(backend, cx),
        NodeKey::Gateway(gateway) => attach::gateway::compute(gateway, cx),
        NodeKey::Parent(gateway) => attach::views::parent(gateway, cx),
        NodeKey::Port(gateway, port) => attach::views::port(gateway, *port, cx),
        NodeKey::ClientCertificate(gateway) => attach::views::client_certificate(gateway, cx),
        NodeKey::Route(route) if attach::l4_route::takes(&route.kind) => attach::l4_route::compute(route, cx),
        NodeKey::Route(route) => emit::http_route::compute(route, cx),
        NodeKey::VirtualHost(gateway, table, domain) => {
            emit::virtual_host::compute(gateway, table, domain, cx)
        }
        NodeKey::RouteTable(gateway, table) => emit::route_table::compute(gateway, table, cx),
        NodeKey::Listener(gateway, port) => emit::listener::compute(gateway, *port, cx),
        NodeKey::UdpListener(gateway, port) => emit::udp::compute(gateway, *port, cx),
        NodeKey::Secret(gateway, secret) => emit::secret::compute(gateway, secret, cx),
        NodeKey::UpstreamCluster(gateway, cluster) => emit::cluster::compute(gateway, cluster, cx),
        NodeKey::Endpoints(gateway, cluster) => emit::endpoints::compute(gateway, cluster, cx),
        NodeKey::GatewayStatus(gateway) => attach::gateway_status::compute(gateway, cx),
        NodeKey::ListenerSetStatus(set) => attach::listener_set_status::compute(set, cx),
        NodeKey::BackendStatus(object) => backends::status::compute(object, cx),
        NodeKey::PolicyStatus(policy) => policies::compute(policy, cx),
    }
}

/// The node that a piece came from, where its key says so.
fn node_of(key: &XdsKey) -> Option<NodeKey> {
    let scope = key.scope.clone();
    if let Some(port) = names::udp_port(&key.name) {
        return Some(NodeKey::UdpListener(scope, port));
    }
    match key.kind {
        XdsKind::Routes => match emit::route::object_of(&scope, &key.route) {
            Some(object) => Some(NodeKey::Route(object)),
            None => names::serving_port(&key.name).map(|port| NodeKey::Listener(scope, port)),
        },
        XdsKind::VirtualHost => Some(NodeKey::VirtualHost(scope, key.name.clone(), key.domain.clone())),
        XdsKind::RouteTable => Some(NodeKey::RouteTable(scope, key.name.clone())),
        XdsKind::Listener | XdsKind::ScopedListener | XdsKind::HttpFilters => {
            names::listener_port(&key.name).map(|port| NodeKey::Listener(scope, port))
        }
        XdsKind::Secret => {
            emit::secret::secret_of(&scope, &key.name).map(|secret| NodeKey::Secret(scope, secret))
        }
        XdsKind::Cluster => {
            names::cluster_key(&scope, &key.name).map(|cluster| NodeKey::UpstreamCluster(scope, cluster))
        }
        XdsKind::Endpoints => {
            names::cluster_key(&scope, &key.name).map(|cluster| NodeKey::Endpoints(scope, cluster))
        }
    }
}
