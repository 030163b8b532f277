//! A port of a Service.

use std::collections::BTreeSet;

use proto::{ArcStr, Kind, ResourceKey, literal};

use super::{Endpoint, to_gateways, unresolved};
use crate::cx::Cx;
use crate::env::Placement;
use crate::ir::{
    BackendIr, BackendKey, BackendKind, EndpointsIr, IndexKey, NodeKey, Rooted, Roots, UpstreamProtocol,
    UpstreamTls,
};
use crate::model::{EndpointSlice, Service, ServicePort};
use crate::policies::backend_tls;

pub(super) fn resolve(key: &ResourceKey, number: u16, cx: &mut Cx<'_>) -> BackendIr {
    let name = key.namespaced_name();
    let service = cx.object::<Service>(key);
    let ports = service.iter().flat_map(|service| &service.spec.ports);
    let mut numbered = ports.filter(|port| port.port == number);
    let port = numbered.clone().find(|port| port.is_tcp());
    let (Some(service), Some(port)) = (&service, port) else {
        let protocol = if numbered.next().is_some() { " of protocol TCP" } else { "" };
        let message = format!("Service {name} has no port {number}{protocol}");
        return unresolved(literal!("BackendNotFound"), message);
    };
    if service.spec.kind == "ExternalName" {
        return unresolved(literal!("UnsupportedValue"), format!("Service {name} is of type ExternalName"));
    }
    let Ok(protocol) = protocol(port) else {
        let said = port.app_protocol.as_deref().unwrap_or_default();
        let message = format!("Service {name}: appProtocol {said:?} of port {number} is not supported");
        return unresolved(literal!("UnsupportedProtocol"), message);
    };
    let (tls, policy) = backend_tls::of_port(cx, key, service, &port.name);
    let gateways = gateways(key, service, port, cx);
    BackendIr::Usable {
        endpoints: EndpointsIr::Slices { service: key.clone(), port_name: port.name.clone() },
        protocol,
        says_tls: says_tls(port),
        policy,
        tls,
        gateways,
    }
}

/// A port of protocol UDP. No appProtocol or policy has a say on it.
pub(super) fn resolve_udp(key: &ResourceKey, number: u16, cx: &mut Cx<'_>) -> BackendIr {
    let service = cx.object::<Service>(key).filter(|service| service.spec.kind != "ExternalName");
    let port = service
        .iter()
        .flat_map(|service| &service.spec.ports)
        .find(|port| port.port == number && port.is_udp());
    let (Some(service), Some(port)) = (&service, port) else {
        // Only a port that is there has a node.
        let message = format!("Service {} is of type ExternalName", key.namespaced_name());
        return unresolved(literal!("UnsupportedValue"), message);
    };
    BackendIr::Usable {
        endpoints: EndpointsIr::Slices { service: key.clone(), port_name: port.name.clone() },
        protocol: None,
        says_tls: false,
        policy: None,
        tls: UpstreamTls::Plain,
        gateways: gateways(key, service, port, cx),
    }
}

/// What a port's appProtocol says, if anything; an error if it is of Kubernetes and unknown.
fn protocol(port: &ServicePort) -> Result<Option<UpstreamProtocol>, ()> {
    match port.app_protocol.as_deref().unwrap_or_default() {
        "kubernetes.io/h2c" | "h2c" | "http2" | "grpc" => Ok(Some(UpstreamProtocol::Http2)),
        "kubernetes.io/ws" | "kubernetes.io/wss" => Ok(Some(UpstreamProtocol::Http1)),
        other if other.starts_with("kubernetes.io/") => Err(()),
        _ => Ok(None),
    }
}

/// True if a port's appProtocol is one in TLS.
fn says_tls(port: &ServicePort) -> bool {
    matches!(port.app_protocol.as_deref(), Some("kubernetes.io/wss" | "wss" | "https"))
}

/// The Gateways whose proxies are a Service's endpoints, as far as objects tell: in a cluster by the label that
/// proxies and their Service have (GEP-1762), on one machine by the addresses and ports of listeners.
fn gateways(
    key: &ResourceKey,
    service: &Service,
    port: &ServicePort,
    cx: &mut Cx<'_>,
) -> BTreeSet<ResourceKey> {
    if let Placement::Local { .. } = cx.env().placement {
        let endpoints = endpoints(key, &port.name, port.is_udp(), cx);
        return to_gateways::at(cx, &key.cluster, &endpoints, port.is_udp());
    }
    let named = service.gateways();
    named.map(|name| key.sibling(Kind::GATEWAY, key.namespace.clone(), name.clone())).collect()
}

/// Addresses with their ports.
type Addresses = BTreeSet<(ArcStr, u16)>;

/// A Service's endpoints, at the port of its port name.
pub(super) fn endpoints(
    service: &ResourceKey,
    port_name: &ArcStr,
    udp: bool,
    cx: &mut Cx<'_>,
) -> Vec<Endpoint> {
    let (mut ready, mut ending): (Addresses, Addresses) = Default::default();
    let slices: Vec<_> = cx.members(IndexKey::SlicesOf(service.clone())).collect();
    for slice in slices {
        if let Some(slice) = cx.object::<EndpointSlice>(slice) {
            collect(&slice, port_name, udp, &mut ready, &mut ending);
        }
    }
    // As kube-proxy does it (KEP-1669): better an endpoint that is about to end than none.
    let addresses = if ready.is_empty() { ending } else { ready };
    addresses.into_iter().map(|(address, port)| Endpoint::at(address, port)).collect()
}

/// Addresses of a slice, at the port of the Service's port name: those that are ready, and those that still serve
/// while they end.
fn collect(
    slice: &EndpointSlice,
    port_name: &ArcStr,
    udp: bool,
    ready: &mut Addresses,
    ending: &mut Addresses,
) {
    if slice.address_type == "FQDN" {
        return;
    }
    let mut ports = slice.ports.iter().filter(|port| port.carries(udp) && port.name == *port_name);
    let Some(port) = ports.find_map(|port| port.port) else { return };
    for endpoint in &slice.endpoints {
        let Some(address) = endpoint.addresses.first() else { continue };
        if endpoint.conditions.is_ready() {
            ready.insert((address.clone(), port));
        } else if endpoint.conditions.serves_to_the_end() {
            ending.insert((address.clone(), port));
        }
    }
}

impl Rooted for Service {
    fn root(&self, key: &ResourceKey, roots: &mut Roots) {
        for port in &self.spec.ports {
            let udp = port.is_udp().then_some(BackendKind::UdpService { port: port.port });
            let kinds = udp.into_iter().chain([BackendKind::Service { port: port.port }]);
            roots.nodes.extend(kinds.map(|kind| NodeKey::Backend(BackendKey::of(key.clone(), kind))));
        }
    }
}

impl Rooted for EndpointSlice {
    fn root(&self, key: &ResourceKey, roots: &mut Roots) {
        let service =
            self.service().map(|name| key.sibling(Kind::SERVICE, key.namespace.clone(), name.clone()));
        roots.entries.extend(service.map(|service| (IndexKey::SlicesOf(service), key.clone())));
    }
}
