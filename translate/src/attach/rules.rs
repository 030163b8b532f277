//! What a route of requests does, wherever it is served. No Gateway is read here, and nothing is kept
//! (`docs/adr/0020-rules-are-not-kept.md`): whoever needs the rules of a route, its own or another's, resolves them.

use std::collections::BTreeSet;

use proto::{Fault, Kind, ResourceKey};

use super::health::Health;
use super::rule::{self, RuleIr};
use super::{Problem, RuleCx, delegation, grpc};
use crate::cx::Cx;
use crate::ir::UpstreamClusterKey;
use crate::model::{GrpcRoute, HttpRoute, Rule};
use crate::policies::route_option::RouteOptions;

/// The rules of a route, ready to be written.
pub(crate) struct Rules {
    pub(crate) rules: Vec<RuleIr>,
    pub(crate) problems: Vec<Problem>,
    /// Where its requests go.
    pub(crate) clusters: BTreeSet<UpstreamClusterKey>,
    /// RouteOptions that have a say on them.
    pub(crate) options: BTreeSet<ResourceKey>,
}

/// A route in the form that all kinds are served in; `None` if there is none.
pub(crate) fn decode(key: &ResourceKey, cx: &mut Cx<'_>) -> Option<Result<HttpRoute, Fault>> {
    if key.kind == Kind::GRPC_ROUTE {
        return cx.decode::<GrpcRoute>(key).map(|route| route.map(grpc::as_http));
    }
    cx.decode(key)
}

/// Resolves the rules of a route.
pub(crate) fn resolve(key: &ResourceKey, route: &HttpRoute, cx: &mut Cx<'_>) -> Rules {
    let default_rules = [Rule::default()];
    let written = route.spec.rules.as_deref().filter(|rules| !rules.is_empty()).unwrap_or(&default_rules);
    let mut options = RouteOptions::of(key, cx);
    let mut rule_cx = RuleCx::new(cx, key);
    let rules = written.iter().enumerate();
    let rules = rules.map(|(index, rule)| rule::resolve(index, rule, &mut options, &mut rule_cx)).collect();
    delegation::check_children(&mut rule_cx, key, route);
    Rules { rules, problems: rule_cx.problems, clusters: rule_cx.clusters, options: options.used }
}

impl Rules {
    /// What their problems mean for the route's conditions.
    pub(crate) fn health(&self) -> Health {
        let refused = self.rules.iter().filter(|rule| rule.refused || rule.matches.is_empty()).count();
        Health::of(&self.problems, refused, self.rules.len())
    }
}
