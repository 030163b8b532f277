//! Local rate limits of requests, at all levels. A request takes a token of the most specific bucket alone.

use std::time::Duration;

use envoy_types::pb::envoy::config::core::v3::RuntimeFractionalPercent;
use envoy_types::pb::envoy::config::route::v3::{Route, VirtualHost};
use envoy_types::pb::envoy::extensions::filters::http::local_ratelimit::v3::LocalRateLimit as Filter;
use envoy_types::pb::envoy::r#type::v3::TokenBucket;
use envoy_types::pb::google::protobuf::Any;
use envoy_types::util::pack_any;

use super::values::{ALL, percent};
use super::{ChainFilter, Configured, EmitAt, Feature, ListenerFeature, Stage};
use crate::envoy::{duration, uint32};
use crate::ir::Limits;
use crate::model::Options;
use crate::model::options::http_listener::HttpRateLimit;
use crate::model::options::shared::Bucket;
use crate::resolve::RuleCx;

const NAME: &str = "envoy.filters.http.local_ratelimit";
/// Envoy fills no bucket more often.
const SHORTEST: Duration = Duration::from_millis(50);
const BY_DEFAULT: Duration = Duration::from_secs(1);

pub(crate) struct LocalRateLimit;

impl Feature for LocalRateLimit {
    type Ir = Bucket;

    const IN_CHAIN: Option<ChainFilter> =
        Some(ChainFilter { stage: Stage::RateLimit, name: NAME, config: || pack_any(unlimited()) });

    fn of_options(cx: &mut RuleCx<'_, '_>, field: &str, options: &Options) -> Option<Bucket> {
        let bucket = options.ratelimit.as_ref()?.local_ratelimit.clone()?;
        check_bucket(cx, &format!("{field}.ratelimit.localRatelimit"), &bucket);
        Some(bucket)
    }

    fn on_virtual_host(bucket: &Bucket, host: &mut VirtualHost, limits: Limits) {
        host.typed_per_filter_config.insert(NAME.to_owned(), limited(bucket, limits));
    }

    fn on_route(bucket: &Bucket, route: &mut Route, at: &EmitAt<'_>) {
        route.typed_per_filter_config.insert(NAME.to_owned(), limited(bucket, at.context.limits));
    }
}

impl ListenerFeature for HttpRateLimit {
    fn check(&self, cx: &mut RuleCx<'_, '_>, field: &str) {
        if let Some(bucket) = &self.default_limit {
            check_bucket(cx, &format!("{field}.defaultLimit"), bucket);
        }
    }

    fn limits(&self) -> Option<Limits> {
        let per_connection = self.local_rate_limit_per_downstream_connection;
        Some(Limits { per_connection, in_headers: self.enable_x_ratelimit_headers })
    }

    fn http_filter(&self) -> Option<Configured> {
        Some(((Stage::RateLimit, NAME), limited(self.default_limit.as_ref()?, self.limits()?)))
    }
}

pub(super) fn check_bucket(cx: &mut RuleCx<'_, '_>, field: &str, bucket: &Bucket) {
    if bucket.fill_interval.is_some_and(|interval| interval.0 < SHORTEST) {
        let remedy = "make it longer, and tokensPerFill larger";
        cx.refuse(format!("{field}.fillInterval"), "is less than 50ms", remedy);
    }
}

pub(super) fn token_bucket(bucket: &Bucket) -> TokenBucket {
    TokenBucket {
        max_tokens: bucket.max_tokens.0,
        tokens_per_fill: uint32(bucket.tokens_per_fill),
        fill_interval: Some(duration(bucket.fill_interval.map_or(BY_DEFAULT, Into::into))),
    }
}

fn unlimited() -> Filter {
    Filter { stat_prefix: "http_local_ratelimit".to_owned(), ..Filter::default() }
}

fn limited(bucket: &Bucket, limits: Limits) -> Any {
    let all =
        Some(RuntimeFractionalPercent { default_value: Some(percent(ALL)), runtime_key: String::new() });
    pack_any(Filter {
        token_bucket: Some(token_bucket(bucket)),
        filter_enabled: all.clone(),
        filter_enforced: all,
        local_rate_limit_per_downstream_connection: limits.per_connection,
        // OFF, or DRAFT_VERSION_03.
        enable_x_ratelimit_headers: limits.in_headers.into(),
        ..unlimited()
    })
}
