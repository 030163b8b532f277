//! `options` of a RouteOption. Large ones are in boxes: there may be an object for each route.

use std::collections::BTreeMap;

use serde_json::{Map, Value};

use super::shared::{
    BufferPerRoute, CorsOptions, Csrf, HeaderManipulation, Pattern, RateLimit, RetryOptions,
    TracePercentages, Upgrade, UpstreamRef,
};
use super::{CONNECT, ENTERPRISE, PLUGINS, SECRETS, TRANSFORMATIONS};
use crate::model::{Fields, GoDuration, Percent, Within, api, at_most_one};

/// Fields that say where the host comes from.
pub(crate) const HOST_REWRITES: [&str; 4] =
    ["hostRewrite", "autoHostRewrite", "hostRewritePathRegex", "hostRewriteHeader"];

api! {
    #[schemars(transform = at_most_one(&HOST_REWRITES))]
    struct Options {
        /// Of the whole request, all tries included; 0s for none.
        timeout: Option<GoDuration>,
        /// The longest that nothing moves.
        idle_timeout: Option<GoDuration>,
        max_stream_duration: Option<Box<StreamDuration>>,
        retries: Option<Box<RetryOptions>>,
        header_manipulation: Option<Box<HeaderManipulation>>,
        cors: Option<Box<CorsOptions>>,
        csrf: Option<Box<Csrf>>,
        faults: Option<Box<Faults>>,
        buffer_per_route: Option<BufferPerRoute>,
        ratelimit: Option<Box<RateLimit>>,
        /// Replaces the prefix that matched.
        prefix_rewrite: Option<String>,
        regex_rewrite: Option<Box<RegexRewrite>>,
        host_rewrite: Option<String>,
        /// The host becomes the DNS name of the Upstream's host.
        auto_host_rewrite: Option<bool>,
        /// The host is made of the path.
        host_rewrite_path_regex: Option<Box<RegexRewrite>>,
        /// The host is taken from this header.
        host_rewrite_header: Option<String>,
        /// A host that is rewritten goes into x-forwarded-host.
        append_x_forwarded_host: Option<bool>,
        shadowing: Option<Box<Shadowing>>,
        lb_hash: Option<Box<LbHash>>,
        tracing: Option<Box<RouteTracing>>,
        upgrades: Option<Vec<Upgrade>>,
        /// Metadata of Envoy's route, by namespace; logs and headers can name them.
        envoy_metadata: Option<BTreeMap<String, Map<String, Value>>>,
    }

    struct StreamDuration {
        max_stream_duration: Option<GoDuration>,
        /// The header grpc-timeout counts, up to this; 0s for any.
        grpc_timeout_header_max: Option<GoDuration>,
        /// Taken off what that header says.
        grpc_timeout_header_offset: Option<GoDuration>,
    }

    struct Faults {
        abort: Option<Abort>,
        delay: Option<Delay>,
    }

    struct Abort {
        #[serde(default)]
        percentage: Percent,
        http_status: Within<200, 599>,
    }

    struct Delay {
        #[serde(default)]
        percentage: Percent,
        fixed_delay: GoDuration,
    }

    struct RegexRewrite {
        pattern: Pattern,
        #[serde(default)]
        substitution: String,
    }

    /// Copies of requests for another backend.
    struct Shadowing {
        upstream: UpstreamRef,
        #[serde(default)]
        percentage: Percent,
    }

    /// What Upstreams with ringHash or maglev choose a host by.
    #[serde(default)]
    struct LbHash {
        hash_policies: Vec<HashPolicy>,
    }

    #[serde(default)]
    struct HashPolicy {
        header: Option<String>,
        cookie: Option<HashCookie>,
        source_ip: Option<bool>,
        /// Later policies do not count if this one gives a hash.
        terminal: bool,
    }

    #[serde(default)]
    struct HashCookie {
        name: String,
        /// With it, a client without the cookie is given one.
        ttl: Option<GoDuration>,
        path: String,
    }

    /// Counts where an HttpListenerOption has tracing.
    #[serde(default)]
    struct RouteTracing {
        /// Name of the route's spans.
        route_descriptor: String,
        trace_percentages: Option<TracePercentages>,
        propagate: Option<bool>,
    }
}

impl Fields for Options {
    const UNSUPPORTED: &'static [(&'static str, &'static str)] = &[
        (
            ENTERPRISE,
            "ai dlp extProc extauth jwt jwtProvidersStaged jwtStaged rateLimitConfigs rateLimitEarlyConfigs \
             rateLimitRegularConfigs ratelimit.includeVhRateLimits ratelimit.rateLimits ratelimitBasic \
             ratelimitEarly ratelimitRegular rbac waf",
        ),
        (TRANSFORMATIONS, "stagedTransformations transformations"),
        (SECRETS, "headerManipulation.requestHeadersToAdd.headerSecretRef"),
        (CONNECT, "upgrades.connect"),
        (PLUGINS, "extensions"),
    ];
}

impl Options {
    /// What of this block counts beside another that comes first: the fields that the other one does not have.
    pub(crate) fn beside(self, first: &Options) -> Options {
        macro_rules! left {
            ($($field:ident)*) => { Options { $($field: self.$field.filter(|_| first.$field.is_none()),)* } };
        }
        left!(
            timeout idle_timeout max_stream_duration retries header_manipulation cors csrf faults buffer_per_route
            ratelimit prefix_rewrite regex_rewrite host_rewrite auto_host_rewrite host_rewrite_path_regex
            host_rewrite_header append_x_forwarded_host shadowing lb_hash tracing upgrades envoy_metadata
        )
    }
}
