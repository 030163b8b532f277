//! A cluster's connections: their limits, and how they are opened and kept.

use envoy_types::pb::envoy::config::cluster::v3::circuit_breakers::Thresholds;
use envoy_types::pb::envoy::config::cluster::v3::cluster::PreconnectPolicy;
use envoy_types::pb::envoy::config::cluster::v3::{CircuitBreakers, Cluster, UpstreamConnectionOptions};
use envoy_types::pb::envoy::config::core::v3::TcpKeepalive;
use envoy_types::pb::google::protobuf::{DoubleValue, UInt32Value};
use serde_json::Number;

use super::period;
use crate::envoy::uint32;
use crate::model::Settings;
use crate::model::upstream::{self, Period, UpstreamSpec};

pub(super) fn write(cluster: &mut Cluster, spec: &UpstreamSpec, settings: &Settings) {
    let of_all = settings.spec.known.gloo.circuit_breakers.as_ref();
    if let Some(limits) = spec.circuit_breakers.as_ref().or(of_all) {
        cluster.circuit_breakers = Some(breakers(limits));
    }
    let config = &spec.connection_config;
    cluster.connect_timeout = period(config.connect_timeout).or(cluster.connect_timeout);
    cluster.per_connection_buffer_limit_bytes = uint32(config.per_connection_buffer_limit_bytes);
    cluster.upstream_connection_options =
        config.tcp_keepalive.as_ref().map(|keepalive| UpstreamConnectionOptions {
            tcp_keepalive: Some(TcpKeepalive {
                keepalive_probes: uint32(keepalive.keepalive_probes.filter(|probes| probes.0 > 0)),
                keepalive_time: seconds(keepalive.keepalive_time),
                keepalive_interval: seconds(keepalive.keepalive_interval),
            }),
            ..UpstreamConnectionOptions::default()
        });
    let ratio = |ratio: &Option<Number>| ratio.as_ref()?.as_f64().map(|value| DoubleValue { value });
    cluster.preconnect_policy = spec.preconnect_policy.as_ref().map(|policy| PreconnectPolicy {
        per_upstream_preconnect_ratio: ratio(&policy.per_upstream_preconnect_ratio),
        predictive_preconnect_ratio: ratio(&policy.predictive_preconnect_ratio),
        ..PreconnectPolicy::default()
    });
}

/// Envoy's own limits (1024 connections, 3 retries) bite long before a backend is at its limit.
pub(super) fn unlimited() -> CircuitBreakers {
    let any = Some(u32::MAX);
    breakers(&upstream::CircuitBreakers {
        max_connections: any,
        max_pending_requests: any,
        max_requests: any,
        max_retries: any,
        track_remaining: false,
    })
}

fn breakers(limits: &upstream::CircuitBreakers) -> CircuitBreakers {
    let thresholds = Thresholds {
        max_connections: uint32(limits.max_connections),
        max_pending_requests: uint32(limits.max_pending_requests),
        max_requests: uint32(limits.max_requests),
        max_retries: uint32(limits.max_retries),
        track_remaining: limits.track_remaining,
        ..Thresholds::default()
    };
    CircuitBreakers { thresholds: vec![thresholds], ..CircuitBreakers::default() }
}

/// Rounded up.
fn seconds(period: Option<Period>) -> Option<UInt32Value> {
    uint32(u32::try_from(period?.0.0.as_millis().div_ceil(1000)).ok())
}
