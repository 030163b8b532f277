//! A backend as an Envoy cluster; its endpoints come by EDS, unless Envoy has to look up their names. A Service is
//! written as an Upstream that says nothing.

mod balancing;
mod connections;
mod health;
mod protocol;
pub(super) mod transport;

use envoy_types::pb::envoy::config::cluster::v3::Cluster;
use envoy_types::pb::envoy::config::cluster::v3::cluster::common_lb_config::ConsistentHashingLbConfig;
use envoy_types::pb::envoy::config::cluster::v3::cluster::{
    ClusterDiscoveryType, CustomClusterType, DiscoveryType, DnsLookupFamily as OlderFamily, EdsClusterConfig,
    LbPolicy,
};
use envoy_types::pb::envoy::config::endpoint::v3::ClusterLoadAssignment;
use envoy_types::pb::envoy::extensions::clusters::common::dns::v3::DnsLookupFamily;
use envoy_types::pb::envoy::extensions::clusters::dns::v3::DnsCluster;
use envoy_types::pb::google::protobuf::Duration;
use envoy_types::util::pack_any;
use proto::{ArcStr, ResourceKey, XdsKey, XdsKind};

use super::{ads, duration, endpoints, put};
use crate::backends::tls::{self, Identity};
use crate::backends::{self, settings};
use crate::cx::{Cx, Output};
use crate::ir::{
    BackendIr, BackendKind, EndpointsIr, NodeKey, UpstreamClusterKey, UpstreamProtocol, UpstreamTls, Value,
    names,
};
use crate::model::upstream::{Period, Upstream, UpstreamSpec};

const CONNECT_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(5);

pub(crate) fn compute(gateway: &ResourceKey, key: &UpstreamClusterKey, cx: &mut Cx<'_>) -> Output {
    let mut output = Output::of(Value::Absent);
    let Some(Value::Backend(backend)) = cx.node(NodeKey::Backend(key.backend.clone())) else { return output };
    let BackendIr::Usable { policy, tls, endpoints: place, .. } = backend.as_ref() else { return output };
    let name = names::cluster(&gateway.cluster, key, policy.as_ref());
    let upstream = (key.backend.kind == BackendKind::Upstream)
        .then(|| cx.object::<Upstream>(&key.backend.object))
        .flatten();
    let nothing = UpstreamSpec::default();
    let spec = upstream.as_ref().map_or(&nothing, |upstream| &upstream.spec.known);
    let tls = match tls {
        _ if key.protocol == UpstreamProtocol::Passthrough => None,
        UpstreamTls::Closed => return output,
        by_policy => tls::of(gateway, &key.backend, spec, by_policy, cx),
    };
    let mut message = plain(&name);
    connections::write(&mut message, spec, &settings::of(gateway, cx));
    protocol::write(&mut message, spec, key.protocol);
    transport::write(&mut message, gateway, spec, tls.as_ref(), key.protocol, cx);
    health::write(&mut message, spec, &key.backend.object.name, tls.as_ref());
    if let Some(config) = &spec.load_balancer_config {
        balancing::write(&mut message, config);
    }
    if *place == EndpointsIr::Names {
        look_up(
            &mut message,
            spec,
            endpoints::assignment(&name, backends::endpoints(&key.backend, place, cx)),
        );
    } else {
        output.demands.push(NodeKey::Endpoints(gateway.clone(), key.clone()));
    }
    output.puts.push(put(XdsKey::new(gateway.clone(), XdsKind::Cluster, name), &message));
    if let Some(Identity::Secret(secret)) = tls.and_then(|tls| tls.identity) {
        output.demands.push(NodeKey::Secret(gateway.clone(), secret));
    }
    output
}

/// A cluster of which nothing is said.
pub(super) fn plain(name: &ArcStr) -> Cluster {
    Cluster {
        name: name.to_string(),
        cluster_discovery_type: Some(ClusterDiscoveryType::Type(DiscoveryType::Eds.into())),
        eds_cluster_config: Some(EdsClusterConfig { eds_config: Some(ads()), ..EdsClusterConfig::default() }),
        connect_timeout: Some(duration(CONNECT_TIMEOUT)),
        lb_policy: LbPolicy::LeastRequest.into(),
        circuit_breakers: Some(connections::unlimited()),
        ..Cluster::default()
    }
}

/// Has Envoy look up the names of a cluster's endpoints, and all addresses that they have.
fn look_up(cluster: &mut Cluster, spec: &UpstreamSpec, hosts: ClusterLoadAssignment) {
    let dns = DnsCluster {
        respect_dns_ttl: spec.respect_dns_ttl.unwrap_or_else(|| spec.dns_refresh_rate.is_none()),
        dns_refresh_rate: period(spec.dns_refresh_rate),
        dns_lookup_family: DnsLookupFamily::V4Preferred.into(),
        ..DnsCluster::default()
    };
    cluster.eds_cluster_config = None;
    cluster.load_assignment = Some(hosts);
    if spec.load_balancer_config.as_ref().is_some_and(|config| config.use_hostname_for_hashing) {
        return hash_by_name(cluster, &dns);
    }
    cluster.cluster_discovery_type = Some(ClusterDiscoveryType::ClusterType(CustomClusterType {
        name: "envoy.clusters.dns".to_owned(),
        typed_config: Some(pack_any(dns)),
    }));
}

/// Envoy does that only for the older form of a DNS cluster.
#[allow(deprecated)]
fn hash_by_name(cluster: &mut Cluster, dns: &DnsCluster) {
    cluster.cluster_discovery_type = Some(ClusterDiscoveryType::Type(DiscoveryType::StrictDns.into()));
    cluster.dns_lookup_family = OlderFamily::V4Preferred.into();
    (cluster.respect_dns_ttl, cluster.dns_refresh_rate) = (dns.respect_dns_ttl, dns.dns_refresh_rate);
    cluster.common_lb_config.get_or_insert_default().consistent_hashing_lb_config =
        Some(ConsistentHashingLbConfig { use_hostname_for_hashing: true, hash_balance_factor: None });
}

fn period(period: Option<Period>) -> Option<Duration> {
    period.map(|period| duration(period.0.0))
}
