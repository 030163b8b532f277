//! Limits on connections: how many come, and how many there are. Each filter chain counts its own.

use envoy_types::pb::envoy::config::listener::v3::filter::ConfigType;
use envoy_types::pb::envoy::config::listener::v3::{Filter, FilterChain};
use envoy_types::pb::envoy::extensions::filters::network::connection_limit::v3 as envoy;
use envoy_types::pb::envoy::extensions::filters::network::local_ratelimit::v3::LocalRateLimit;
use envoy_types::pb::google::protobuf::{Any, UInt64Value};
use envoy_types::util::pack_any;

use super::ListenerFeature;
use crate::envoy::go_duration;
use crate::features::rate_limit::{check_bucket, token_bucket};
use crate::model::options::http_listener::ConnectionLimit;
use crate::model::options::shared::Bucket;
use crate::resolve::RuleCx;

pub(super) struct Rate(pub(super) Bucket);

impl ListenerFeature for Rate {
    fn check(&self, cx: &mut RuleCx<'_, '_>, field: &str) {
        check_bucket(cx, field, &self.0);
    }

    fn on_http_chain(&self, chain: &mut FilterChain) {
        let limit = LocalRateLimit {
            stat_prefix: "network_local_ratelimit".to_owned(),
            token_bucket: Some(token_bucket(&self.0)),
            ..LocalRateLimit::default()
        };
        put_first(chain, "envoy.filters.network.local_ratelimit", pack_any(limit));
    }
}

impl ListenerFeature for ConnectionLimit {
    fn on_http_chain(&self, chain: &mut FilterChain) {
        let limit = envoy::ConnectionLimit {
            stat_prefix: "connection_limit".to_owned(),
            max_connections: Some(UInt64Value { value: self.max_active_connections.0.into() }),
            delay: go_duration(self.delay_before_close),
            runtime_enabled: None,
        };
        put_first(chain, "envoy.filters.network.connection_limit", pack_any(limit));
    }
}

fn put_first(chain: &mut FilterChain, name: &str, config: Any) {
    chain
        .filters
        .insert(0, Filter { name: name.to_owned(), config_type: Some(ConfigType::TypedConfig(config)) });
}
