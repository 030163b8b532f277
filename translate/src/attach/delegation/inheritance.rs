//! What a rule hands down to the routes that it delegates to.

use super::matches;
use crate::attach::rule::{self, RuleIr};
use crate::features::{FeatureIr, merged};
use crate::model::{HttpRoute, Match};

pub(super) struct Inheritance {
    /// The requests that are delegated.
    pub(super) matches: Vec<Match>,
    /// Counts before what a child says.
    binding: Vec<FeatureIr>,
    /// Counts where a child says nothing.
    defaults: Vec<FeatureIr>,
    /// A rule above cannot be done. Its children must not be served without what it asks for.
    pub(super) refused: bool,
    to_gateway: bool,
}

impl Inheritance {
    /// Of a rule of a route, with what that has inherited itself.
    pub(super) fn of(route: &HttpRoute, rule: RuleIr, above: Option<&Inheritance>) -> Inheritance {
        let RuleIr { matches, features, refused, to_gateway, .. } = rule;
        let (defaults, binding) =
            features.into_iter().partition(|feature| route.lets_override(fields(feature)));
        let Some(above) = above else {
            let matches = matches.into_iter().map(|(_, matched)| matched).collect();
            return Inheritance { matches, binding, defaults, refused, to_gateway };
        };
        Inheritance {
            matches: matches.iter().flat_map(|(_, own)| above.narrowed(route, own)).collect(),
            binding: merged(above.binding.clone(), binding),
            defaults: merged(defaults, above.defaults.clone()),
            refused: refused || above.refused,
            to_gateway: to_gateway || above.to_gateway,
        }
    }

    /// A rule of a child, as it is served.
    pub(super) fn applied(&self, child: &HttpRoute, own: &RuleIr) -> RuleIr {
        let mut rule = own.clone();
        let matches = own.matches.iter().flat_map(|(_, own)| self.narrowed(child, own));
        rule.matches = matches.map(|matched| (rule::rank(&matched), matched)).collect();
        rule.features = merged(merged(self.binding.clone(), rule.features), self.defaults.clone());
        rule.refused |= self.refused;
        rule.to_gateway |= self.to_gateway;
        rule
    }

    /// What a match of a child comes to; nothing if it takes requests that are not delegated.
    pub(super) fn narrowed(&self, child: &HttpRoute, own: &Match) -> Vec<Match> {
        if !child.spec.hostnames.is_empty() {
            return Vec::new();
        }
        if child.inherits_matches() {
            return self.matches.iter().filter_map(|parent| matches::joined(parent, own)).collect();
        }
        let is_within = self.matches.iter().any(|parent| matches::is_within(parent, own));
        is_within.then(|| own.clone()).into_iter().collect()
    }
}

/// The fields of a RouteOption by which a parent names a feature that children may override.
fn fields(feature: &FeatureIr) -> &'static [&'static str] {
    match feature {
        FeatureIr::CorsPolicy(_) | FeatureIr::ExposedHeaders(_) => &["cors"],
        FeatureIr::RequestHeaders(_) | FeatureIr::ResponseHeaders(_) => &["headerManipulation"],
        FeatureIr::RequestMirror(_) => &["shadowing"],
        FeatureIr::RetryPolicy(_) => &["retries"],
        FeatureIr::RouteTimeouts(_) => &["timeout", "idleTimeout", "maxStreamDuration"],
        FeatureIr::UrlRewriting(_) => &["prefixRewrite", "regexRewrite", "hostRewrite", "hostRewriteType"],
        FeatureIr::Buffering(_) => &["bufferPerRoute"],
        FeatureIr::CsrfPolicy(_) => &["csrf"],
        FeatureIr::FaultInjection(_) => &["faults"],
        FeatureIr::Hashing(_) => &["lbHash"],
        FeatureIr::LocalRateLimit(_) => &["ratelimit"],
        FeatureIr::RouteMetadata(_) => &["envoyMetadata"],
        FeatureIr::Spans(_) => &["tracing"],
        FeatureIr::WebSockets(_) => &["upgrades"],
        // No RouteOption has these.
        FeatureIr::Answering(_)
        | FeatureIr::RequestRedirect(_)
        | FeatureIr::SessionPersistence(_)
        | FeatureIr::AttemptCounts(_)
        | FeatureIr::VirtualClusters(_) => &[],
    }
}
