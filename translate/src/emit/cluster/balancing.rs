//! How the endpoints of a cluster share its requests.

use envoy_types::pb::envoy::config::cluster::v3::Cluster;
use envoy_types::pb::envoy::config::cluster::v3::cluster::{
    CommonLbConfig, LbConfig, LbPolicy, LeastRequestLbConfig, RingHashLbConfig, RoundRobinLbConfig,
    SlowStartConfig,
};
use envoy_types::pb::envoy::config::core::v3::RuntimeDouble;
use envoy_types::pb::envoy::r#type::v3::Percent;
use envoy_types::pb::google::protobuf::UInt64Value;
use serde_json::Number;

use super::period;
use crate::envoy::{go_duration, uint32};
use crate::model::upstream::{LoadBalancerConfig, SlowStart};
use crate::model::{self, Int64};

pub(super) fn write(cluster: &mut Cluster, config: &LoadBalancerConfig) {
    cluster.common_lb_config = Some(CommonLbConfig {
        healthy_panic_threshold: config.healthy_panic_threshold.map(percent),
        update_merge_window: go_duration(config.update_merge_window),
        close_connections_on_host_set_change: config.close_connections_on_host_set_change,
        ..CommonLbConfig::default()
    });
    let (policy, settings) = match config {
        LoadBalancerConfig { round_robin: Some(way), .. } => {
            let settings =
                RoundRobinLbConfig { slow_start_config: way.slow_start_config.as_ref().map(slow_start) };
            (LbPolicy::RoundRobin, Some(LbConfig::RoundRobinLbConfig(settings)))
        }
        LoadBalancerConfig { least_request: Some(way), .. } => {
            let settings = LeastRequestLbConfig {
                choice_count: uint32(way.choice_count),
                slow_start_config: way.slow_start_config.as_ref().map(slow_start),
                active_request_bias: None,
            };
            (LbPolicy::LeastRequest, Some(LbConfig::LeastRequestLbConfig(settings)))
        }
        LoadBalancerConfig { ring_hash: Some(way), .. } => {
            let size = |size: Int64| UInt64Value { value: size.0.unsigned_abs() };
            let settings = RingHashLbConfig {
                minimum_ring_size: way.ring_hash_config.minimum_ring_size.map(size),
                maximum_ring_size: way.ring_hash_config.maximum_ring_size.map(size),
                ..RingHashLbConfig::default()
            };
            (LbPolicy::RingHash, Some(LbConfig::RingHashLbConfig(settings)))
        }
        LoadBalancerConfig { maglev: Some(_), .. } => (LbPolicy::Maglev, None),
        LoadBalancerConfig { random: Some(_), .. } => (LbPolicy::Random, None),
        _ => return,
    };
    (cluster.lb_policy, cluster.lb_config) = (policy.into(), settings);
}

fn slow_start(given: &SlowStart) -> SlowStartConfig {
    let aggression = |default_value| RuntimeDouble {
        default_value,
        runtime_key: "upstream.slow_start.aggression".to_owned(),
    };
    SlowStartConfig {
        slow_start_window: period(given.slow_start_window),
        aggression: given.aggression.as_ref().and_then(Number::as_f64).map(aggression),
        min_weight_percent: given.min_weight_percent.map(percent),
    }
}

fn percent(share: model::Percent) -> Percent {
    Percent { value: f64::from(share.millionths) / 10_000.0 }
}
