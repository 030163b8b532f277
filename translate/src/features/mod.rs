//! What a rule can do with requests besides sending them to backends, one file each.
//!
//! A feature has data of its own, in which a part is there only if something says it. It reads them from a rule (a
//! filter of the Gateway API, or fields), from an options block, or both, reports what is wrong, and says what comes
//! of two levels that both have it. The `on_*` hooks write Envoy's messages; they are pure. To add one: write its
//! file, declare it here, put it into the `features!` list, add golden cases. One that writes headers asks
//! `header_names` whether it may. What a whole port does is in `listener/`.

mod buffer;
mod chain;
mod cors;
mod csrf;
mod direct_response;
mod faults;
mod filters;
mod hashing;
pub(crate) mod header_names;
mod headers;
mod listener;
mod mirror;
mod rate_limit;
mod redirect;
mod request_headers;
mod response_headers;
mod retry;
mod session_persistence;
mod telemetry;
#[cfg(test)]
mod tests;
mod timeouts;
mod upgrades;
mod url_rewrite;
mod values;

use envoy_types::pb::envoy::config::route::v3::weighted_cluster::ClusterWeight;
use envoy_types::pb::envoy::config::route::v3::{Route, VirtualHost};

pub(crate) use chain::{ChainFilter, Configured, Stage};
pub(crate) use filters::{FilterType, check as check_filters};
pub(crate) use header_names::is_token;
pub(crate) use listener::{ListenerFeature, ListenerFeatures, of_http_listener, of_listener};

use crate::ir::{Context, Limits};
use crate::model::options::virtual_host::VirtualHostOptions;
use crate::model::{Filter, Match, Options, Rule};
use crate::resolve::RuleCx;

/// Where a feature stands: a rule, or one of its backends.
pub(crate) struct At<'a> {
    /// Path of the object that has the `filters`, e.g. `spec.rules[0]`.
    pub(crate) field: String,
    pub(crate) filters: &'a [Filter],
    /// The rule; its own fields (timeouts, retry) count only if `backend` is false.
    pub(crate) rule: &'a Rule,
    pub(crate) backend: bool,
}

impl At<'_> {
    /// The filters of a type, each with its settings and their path.
    fn all<'s, T: 's>(
        &'s self,
        of: &'static FilterType,
        settings: impl Fn(&'s Filter) -> Option<&'s T> + 's,
    ) -> impl Iterator<Item = (String, &'s T)> + 's {
        let all = self.filters.iter().enumerate().filter(|(_, filter)| of.is(filter));
        all.filter_map(move |(index, filter)| {
            let field = || format!("{}.filters[{index}].{}", self.field, of.settings);
            settings(filter).map(|settings| (field(), settings))
        })
    }

    fn has(&self, of: &FilterType) -> bool {
        self.filters.iter().any(|filter| of.is(filter))
    }
}

/// What an encoded route depends on besides its rule.
pub(crate) struct EmitAt<'a> {
    pub(crate) matched: &'a Match,
    pub(crate) context: Context,
}

/// One thing that can be done with requests.
pub(crate) trait Feature {
    /// What it is to do, as plain data.
    type Ir: Clone + std::fmt::Debug + PartialEq + Eq;

    /// The filter of the Gateway API that it reads.
    const FILTER: Option<FilterType> = None;

    /// The filter of Envoy's that it needs.
    const IN_CHAIN: Option<ChainFilter> = None;

    /// True if it changes headers of requests or responses, the host included.
    const CHANGES_HEADERS: bool = false;

    /// True if a rule's own filter counts before options that apply to the rule; otherwise they do.
    const COUNTS_BEFORE_OPTIONS: bool = false;

    /// Reads a rule or one of its backends. Faults go to `cx`, and then the rule is not served.
    fn of_rule(_cx: &mut RuleCx<'_, '_>, _at: &At<'_>) -> Option<Self::Ir> {
        None
    }

    /// Reads an options block at a field. Faults go to `cx`, and then the feature is left out.
    fn of_options(_cx: &mut RuleCx<'_, '_>, _field: &str, _options: &Options) -> Option<Self::Ir> {
        None
    }

    /// Reads the options of virtual hosts, in the same way: by default those that routes have too.
    fn of_virtual_host(
        cx: &mut RuleCx<'_, '_>,
        field: &str,
        options: &VirtualHostOptions,
    ) -> Option<Self::Ir> {
        Self::of_options(cx, field, &options.shared())
    }

    /// Takes from a more general level what the more specific one does not say: nothing, if it counts whole.
    fn merge(_specific: &mut Self::Ir, _general: &Self::Ir) {}

    /// False if a route does without the filter of Envoy's.
    fn needs_filter(_ir: &Self::Ir, _context: Context) -> bool {
        true
    }

    /// What else must lead to a rule so that its requests can be made, tried before the match itself.
    fn also_matched(_ir: &Self::Ir, _matched: &Match) -> Vec<Match> {
        Vec::new()
    }

    /// Writes a virtual host: what holds for its routes unless they say otherwise.
    fn on_virtual_host(_ir: &Self::Ir, _host: &mut VirtualHost, _limits: Limits) {}

    /// Writes a route.
    fn on_route(_ir: &Self::Ir, _route: &mut Route, _at: &EmitAt<'_>) {}

    /// Writes one backend of several. False if Envoy can do that only on a route: the backend then gets a
    /// route of its own.
    fn on_backend(_ir: &Self::Ir, _backend: &mut ClusterWeight) -> bool {
        false
    }
}

macro_rules! features {
    ($($module:ident :: $feature:ident),* $(,)?) => {
        /// A feature with what it is to do. In boxes: many routes have none, and most one or two.
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub(crate) enum FeatureIr {
            $($feature(Box<<$module::$feature as Feature>::Ir>),)*
        }

        /// Places in the list.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        enum Place {
            $($feature,)*
        }

        const FILTERS: &[Option<FilterType>] = &[$(<$module::$feature as Feature>::FILTER,)*];
        const IN_CHAIN: &[Option<ChainFilter>] = &[$(<$module::$feature as Feature>::IN_CHAIN,)*];

        impl FeatureIr {
            fn place(&self) -> Place {
                match self {
                    $(FeatureIr::$feature(_) => Place::$feature,)*
                }
            }

            fn merge(&mut self, general: &FeatureIr) {
                match (self, general) {
                    $((FeatureIr::$feature(own), FeatureIr::$feature(general)) => {
                        <$module::$feature as Feature>::merge(own, general);
                    })*
                    _ => {}
                }
            }

            /// True if it changes headers; see [`Feature::CHANGES_HEADERS`].
            pub(crate) fn changes_headers(&self) -> bool {
                match self {
                    $(FeatureIr::$feature(_) => <$module::$feature as Feature>::CHANGES_HEADERS,)*
                }
            }

            fn counts_before_options(&self) -> bool {
                match self {
                    $(FeatureIr::$feature(_) => <$module::$feature as Feature>::COUNTS_BEFORE_OPTIONS,)*
                }
            }

            /// Name of the filter of Envoy's that a route with it needs.
            pub(crate) fn filter(&self, context: Context) -> Option<&'static str> {
                let (filter, needed) = match self {
                    $(FeatureIr::$feature(ir) => (
                        <$module::$feature as Feature>::IN_CHAIN?,
                        <$module::$feature as Feature>::needs_filter(ir, context),
                    ),)*
                };
                needed.then_some(filter.name)
            }

            /// Matches to be tried before the one given; see [`Feature::also_matched`].
            pub(crate) fn also_matched(&self, matched: &Match) -> Vec<Match> {
                match self {
                    $(FeatureIr::$feature(ir) => <$module::$feature as Feature>::also_matched(ir, matched),)*
                }
            }

            /// Writes a virtual host.
            pub(crate) fn on_virtual_host(&self, host: &mut VirtualHost, limits: Limits) {
                match self {
                    $(FeatureIr::$feature(ir) => <$module::$feature as Feature>::on_virtual_host(ir, host, limits),)*
                }
            }

            /// Writes a route.
            pub(crate) fn on_route(&self, route: &mut Route, at: &EmitAt<'_>) {
                match self {
                    $(FeatureIr::$feature(ir) => <$module::$feature as Feature>::on_route(ir, route, at),)*
                }
            }

            /// Writes one backend of several; see [`Feature::on_backend`].
            pub(crate) fn on_backend(&self, backend: &mut ClusterWeight) -> bool {
                match self {
                    $(FeatureIr::$feature(ir) => <$module::$feature as Feature>::on_backend(ir, backend),)*
                }
            }
        }

        /// All features of a rule or backend, in the order of the list.
        pub(crate) fn of_rule(cx: &mut RuleCx<'_, '_>, at: &At<'_>) -> Vec<FeatureIr> {
            let mut features = Vec::new();
            $(if let Some(ir) = <$module::$feature as Feature>::of_rule(cx, at) {
                features.push(FeatureIr::$feature(Box::new(ir)));
            })*
            features
        }

        /// All features of an options block at a field, in the order of the list. `cx` is of the object that has the
        /// block: faults are that object's, references start there. What has a fault is left out.
        pub(crate) fn of_options(cx: &mut RuleCx<'_, '_>, field: &str, options: &Options) -> Vec<FeatureIr> {
            let mut features = Vec::new();
            $(features.extend(
                faultless(cx, |cx| <$module::$feature as Feature>::of_options(cx, field, options))
                    .map(FeatureIr::$feature),
            );)*
            features
        }

        /// The same of the options of virtual hosts.
        pub(crate) fn of_virtual_host(
            cx: &mut RuleCx<'_, '_>,
            field: &str,
            options: &VirtualHostOptions,
        ) -> Vec<FeatureIr> {
            let mut features = Vec::new();
            $(features.extend(
                faultless(cx, |cx| <$module::$feature as Feature>::of_virtual_host(cx, field, options))
                    .map(FeatureIr::$feature),
            );)*
            features
        }
    };
}

fn faultless<T>(
    cx: &mut RuleCx<'_, '_>,
    read: impl FnOnce(&mut RuleCx<'_, '_>) -> Option<T>,
) -> Option<Box<T>> {
    let refusals = cx.refusals();
    read(cx).filter(|_| cx.refusals() == refusals).map(Box::new)
}

// Answers and redirects replace the route's action, so they come first; the others write what is left.
features! {
    direct_response::Answering,
    redirect::RequestRedirect,
    cors::CorsPolicy,
    request_headers::RequestHeaders,
    response_headers::ResponseHeaders,
    mirror::RequestMirror,
    retry::RetryPolicy,
    session_persistence::SessionPersistence,
    timeouts::RouteTimeouts,
    url_rewrite::UrlRewriting,
    buffer::Buffering,
    cors::ExposedHeaders,
    csrf::CsrfPolicy,
    faults::FaultInjection,
    hashing::Hashing,
    rate_limit::LocalRateLimit,
    telemetry::AttemptCounts,
    telemetry::RouteMetadata,
    telemetry::Spans,
    telemetry::VirtualClusters,
    upgrades::WebSockets,
}

/// The features of two levels as one list. Where both have one, the specific level counts, and takes from the general
/// one what it does not say itself.
pub(crate) fn merged(mut specific: Vec<FeatureIr>, general: Vec<FeatureIr>) -> Vec<FeatureIr> {
    for feature in general {
        match specific.iter_mut().find(|own| own.place() == feature.place()) {
            Some(own) => own.merge(&feature),
            None => specific.push(feature),
        }
    }
    specific.sort_by_key(FeatureIr::place);
    specific
}

/// What a rule comes to with options that apply to it (k8sgateway 1.18: they count before its own filters, but for
/// URLRewrite).
pub(crate) fn with_options(of_rule: Vec<FeatureIr>, options: Vec<FeatureIr>) -> Vec<FeatureIr> {
    let (first, last) = of_rule.into_iter().partition(FeatureIr::counts_before_options);
    merged(merged(first, options), last)
}

/// All filters of Envoy's that features may need.
pub(crate) fn chain() -> impl Iterator<Item = &'static ChainFilter> {
    IN_CHAIN.iter().flatten()
}

/// True if some of them are written by [`Limits`].
pub(crate) fn need_limits(features: &[FeatureIr]) -> bool {
    features.iter().any(|feature| feature.place() == Place::LocalRateLimit)
}

/// What holds for routes without a retry policy of their own: a request that no backend has seen anything of is tried
/// again this often.
pub(crate) fn retries_by_default(attempts: u32) -> FeatureIr {
    FeatureIr::RetryPolicy(Box::new(retry::Ir::of_nothing_sent(attempts)))
}
