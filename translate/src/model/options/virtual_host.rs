//! `options` of a VirtualHostOption.

use super::route::Options;
use super::shared::{BufferPerRoute, CorsOptions, Csrf, HeaderManipulation, RateLimit, RetryOptions};
use super::{ENTERPRISE, PLUGINS, SECRETS, TRANSFORMATIONS};
use crate::model::{Fields, api, api_enums};

api! {
    struct VirtualHostOptions {
        retries: Option<Box<RetryOptions>>,
        header_manipulation: Option<Box<HeaderManipulation>>,
        cors: Option<Box<CorsOptions>>,
        cors_policy_merge_settings: Option<CorsMerging>,
        csrf: Option<Box<Csrf>>,
        buffer_per_route: Option<BufferPerRoute>,
        ratelimit: Option<Box<RateLimit>>,
        /// Backends get x-envoy-attempt-count.
        include_request_attempt_count: Option<bool>,
        /// Clients get x-envoy-attempt-count.
        include_attempt_count_in_response: Option<bool>,
        stats: Option<Stats>,
    }

    #[serde(default)]
    struct CorsMerging {
        /// UNION: routes with a policy of their own expose the headers of the virtual host too.
        expose_headers: Merging,
    }

    #[serde(default)]
    struct Stats {
        virtual_clusters: Vec<VirtualCluster>,
    }

    /// Requests that are counted apart.
    struct VirtualCluster {
        name: String,
        /// A regular expression for path and query.
        pattern: String,
        method: Option<String>,
    }
}

api_enums! {
    enum Merging { Default, Union }
}

impl Fields for VirtualHostOptions {
    const UNSUPPORTED: &'static [(&'static str, &'static str)] = &[
        (
            ENTERPRISE,
            "dlp extProc extauth jwt jwtStaged rateLimitConfigs rateLimitEarlyConfigs rateLimitRegularConfigs \
             ratelimit.rateLimits ratelimitBasic ratelimitEarly ratelimitRegular rbac waf",
        ),
        (TRANSFORMATIONS, "stagedTransformations transformations"),
        (SECRETS, "headerManipulation.requestHeadersToAdd.headerSecretRef"),
        (PLUGINS, "extensions"),
    ];
}

impl VirtualHostOptions {
    /// These, with the fields of a later block that they do not have.
    pub(crate) fn or(&self, later: &Self) -> Self {
        macro_rules! either {
            ($($field:ident)*) => { Self { $($field: self.$field.as_ref().or(later.$field.as_ref()).cloned(),)* } };
        }
        either!(
            retries header_manipulation cors cors_policy_merge_settings csrf buffer_per_route ratelimit
            include_request_attempt_count include_attempt_count_in_response stats
        )
    }

    /// Those that routes have too.
    pub(crate) fn shared(&self) -> Options {
        let Self { retries, header_manipulation, cors, csrf, buffer_per_route, ratelimit, .. } = self.clone();
        Options {
            retries,
            header_manipulation,
            cors,
            csrf,
            buffer_per_route,
            ratelimit,
            ..Options::default()
        }
    }

    /// True if routes expose the virtual host's headers beside their own.
    pub(crate) fn unites_exposed_headers(&self) -> bool {
        self.cors_policy_merge_settings
            .as_ref()
            .is_some_and(|merging| merging.expose_headers == Merging::Union)
    }
}
