//! A port of UDP: a listener and a cluster that never change, and endpoints that are those of all backends of its
//! route (`docs/adr/0039-one-cluster-a-port-of-udp.md`).

use std::collections::BTreeMap;

use envoy_types::pb::envoy::config::cluster::v3::Cluster;
use envoy_types::pb::envoy::config::cluster::v3::cluster::LbPolicy;
use envoy_types::pb::envoy::config::core::v3::address::Address as AddressKind;
use envoy_types::pb::envoy::config::core::v3::socket_address::Protocol;
use envoy_types::pb::envoy::config::core::v3::{Address, UdpSocketConfig};
use envoy_types::pb::envoy::config::listener::v3::listener_filter::ConfigType;
use envoy_types::pb::envoy::config::listener::v3::{
    AdditionalAddress, Listener, ListenerFilter, UdpListenerConfig,
};
use envoy_types::pb::envoy::extensions::filters::udp::udp_proxy::v3::udp_proxy_config::RouteSpecifier;
use envoy_types::pb::envoy::extensions::filters::udp::udp_proxy::v3::{Route, UdpProxyConfig};
use envoy_types::pb::google::protobuf::{UInt32Value, UInt64Value};
use envoy_types::pb::xds::core::v3::TypedExtensionConfig;
use envoy_types::pb::xds::r#type::matcher::v3::Matcher;
use envoy_types::pb::xds::r#type::matcher::v3::matcher::{OnMatch, on_match};
use envoy_types::util::pack_any;
use proto::{ArcStr, ResourceKey, XdsKey, XdsKind, literal};

use super::{cluster, endpoints, put, socket_address};
use crate::backends::{self, Endpoint};
use crate::cx::{Cx, Output};
use crate::ir::{BackendIr, IndexKey, L4Backend, ListenerIr, NodeKey, Value, names};

/// Clients at a time. Each has a socket until it has been silent for a minute, and senders are easily forged.
const SESSIONS: u32 = 16_384;
/// Bytes of a datagram: a jumbo frame. Envoy's 1500 would drop large answers of DNS.
const LARGEST: u64 = 9000;
/// Where the share of a backend without endpoints goes: the discard port (RFC 863).
const DISCARD: (ArcStr, u16) = (literal!("127.0.0.1"), 9);
/// What the weights of all endpoints come to, roughly.
const WHOLE: u64 = 1_000_000;

pub(crate) fn compute(gateway: &ResourceKey, port: u16, cx: &mut Cx<'_>) -> Output {
    let mut output = Output::of(Value::Absent);
    let Some(Value::Gateway(ir)) = cx.node(NodeKey::Gateway(gateway.clone())) else { return output };
    let name = ArcStr::from(names::udp(port));
    let Some(serving) = ir.listeners.iter().find(|one| one.serves_as.as_ref() == Some(&name)) else {
        return output;
    };
    let Some(listener) = listener(&name, &ir.bound, ir.bound_port(port)) else { return output };
    let backends = of_oldest_route(serving, cx);
    let key = |kind| XdsKey::new(gateway.clone(), kind, name.clone());
    output.puts = vec![
        put(key(XdsKind::Cluster), &sessions(&name)),
        put(key(XdsKind::Endpoints), &endpoints::assignment(&name, weighted(gateway, backends, cx))),
        put(key(XdsKind::Listener), &listener),
        put(key(XdsKind::ScopedListener), &listener),
    ];
    output
}

fn of_oldest_route<'a>(listener: &ListenerIr, cx: &mut Cx<'a>) -> &'a [L4Backend] {
    let attached = cx.members(IndexKey::AttachedTo(listener.owner.clone(), listener.name.clone()));
    let routes = attached.filter_map(|key| match cx.node(NodeKey::Route(key.clone())) {
        Some(Value::L4Route(route)) => Some(route),
        _ => None,
    });
    routes.min_by_key(|route| &route.created).map_or(&[], |route| &route.terminated)
}

/// The endpoints of all backends; those of each share its weight.
fn weighted(gateway: &ResourceKey, backends: &[L4Backend], cx: &mut Cx<'_>) -> Vec<Endpoint> {
    let total: u64 = backends.iter().map(|backend| u64::from(backend.weight)).sum();
    let mut weights: BTreeMap<(ArcStr, u16), u64> = BTreeMap::new();
    for backend in backends {
        let places =
            places(gateway, backend, cx).filter(|all| !all.is_empty()).unwrap_or_else(|| vec![DISCARD]);
        let each = (u64::from(backend.weight) * WHOLE / total / places.len() as u64).max(1);
        for place in places {
            *weights.entry(place).or_default() += each;
        }
    }
    if weights.len() == 1 {
        weights.remove(&DISCARD);
    }
    let endpoint = |((address, port), weight)| Endpoint {
        weight: u32::try_from(weight).ok(),
        ..Endpoint::at(address, port)
    };
    weights.into_iter().map(endpoint).collect()
}

fn places(gateway: &ResourceKey, backend: &L4Backend, cx: &mut Cx<'_>) -> Option<Vec<(ArcStr, u16)>> {
    let key = names::cluster_key(gateway, backend.cluster.as_ref()?)?.backend;
    let Value::Backend(ir) = cx.node(NodeKey::Backend(key.clone()))? else { return None };
    let BackendIr::Usable { endpoints, .. } = ir.as_ref() else { return None };
    Some(backends::endpoints(&key, endpoints, cx).into_iter().map(|one| (one.address, one.port)).collect())
}

fn sessions(name: &ArcStr) -> Cluster {
    let mut cluster = Cluster { lb_policy: LbPolicy::RoundRobin.into(), ..cluster::plain(name) };
    for limits in cluster.circuit_breakers.iter_mut().flat_map(|breakers| &mut breakers.thresholds) {
        limits.max_connections = Some(UInt32Value { value: SESSIONS });
    }
    cluster
}

fn listener(name: &ArcStr, addresses: &[ArcStr], port: u16) -> Option<Listener> {
    let (first, others) = addresses.split_first()?;
    let socket =
        UdpSocketConfig { max_rx_datagram_size: Some(UInt64Value { value: LARGEST }), ..Default::default() };
    let route = TypedExtensionConfig {
        name: "route".to_owned(),
        typed_config: Some(pack_any(Route { cluster: name.to_string() })),
    };
    let always = OnMatch { on_match: Some(on_match::OnMatch::Action(route)), ..OnMatch::default() };
    let proxy = UdpProxyConfig {
        stat_prefix: name.replace('/', "_"),
        route_specifier: Some(RouteSpecifier::Matcher(Matcher {
            on_no_match: Some(always.into()),
            ..Matcher::default()
        })),
        upstream_socket_config: Some(socket),
        ..UdpProxyConfig::default()
    };
    let additional =
        |other: &ArcStr| AdditionalAddress { address: Some(address(other, port)), ..Default::default() };
    Some(Listener {
        name: name.to_string(),
        address: Some(address(first, port)),
        additional_addresses: others.iter().map(additional).collect(),
        udp_listener_config: Some(UdpListenerConfig {
            downstream_socket_config: Some(socket),
            ..Default::default()
        }),
        listener_filters: vec![ListenerFilter {
            name: "envoy.filters.udp_listener.udp_proxy".to_owned(),
            config_type: Some(ConfigType::TypedConfig(pack_any(proxy))),
            ..ListenerFilter::default()
        }],
        ..Listener::default()
    })
}

fn address(ip: &str, port: u16) -> Address {
    let mut address = socket_address(ip, port);
    if let Some(AddressKind::SocketAddress(socket)) = &mut address.address {
        socket.protocol = Protocol::Udp.into();
    }
    address
}
