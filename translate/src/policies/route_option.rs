//! RouteOption: options for all rules of an HTTPRoute, for one by its name, or for those that refer to it.
//!
//! All that apply to a rule are merged, field by field: those that the rule refers to first, in its order, then those that
//! aim at it or its route (k8sgateway 1.18).

use std::collections::BTreeSet;
use std::sync::Arc;

use proto::{ArcStr, Kind, ResourceKey, literal};

use super::Aimed;
use super::options::OptionsBlock;
use crate::cx::Cx;
use crate::features::{self, FeatureIr};
use crate::model::options::FIELD;
use crate::model::{HttpRoute, Options, Reference, RouteOption, Rule};
use crate::resolve::RuleCx;

impl OptionsBlock for Options {
    const TARGET: Kind = Kind::HTTP_ROUTE;
    const SECTION: &'static str = "rule";

    fn sections(route: &ResourceKey, cx: &mut Cx<'_>) -> Vec<ArcStr> {
        let Some(Ok(route)) = cx.decode::<HttpRoute>(route) else { return Vec::new() };
        route.spec.rules.into_iter().flatten().filter_map(|rule| rule.name).collect()
    }

    fn check(&self, cx: &mut RuleCx<'_, '_>) {
        features::of_options(cx, FIELD, self);
    }
}

/// The RouteOptions of a route.
pub(crate) struct RouteOptions {
    /// Those that aim at it or at one of its rules, in the order of their precedence.
    aimed: Vec<Aimed<RouteOption>>,
    /// Those that have a say on one of its rules.
    pub(crate) used: BTreeSet<ResourceKey>,
}

impl RouteOptions {
    /// Those that aim at a route.
    pub(crate) fn of(route: &ResourceKey, cx: &mut Cx<'_>) -> RouteOptions {
        RouteOptions { aimed: super::of::<RouteOption>(route, cx), used: BTreeSet::new() }
    }

    /// What they come to for a rule, with those that its filters refer to.
    pub(crate) fn of_rule(&mut self, cx: &mut RuleCx<'_, '_>, field: &str, rule: &Rule) -> Vec<FeatureIr> {
        let mut all: Vec<(ResourceKey, Arc<RouteOption>)> = Vec::new();
        for (index, filter) in rule.filters.iter().enumerate() {
            if let Some(reference) = filter.route_option().filter(|_| !cx.is_grpc()) {
                all.extend(referred(cx, format!("{field}.filters[{index}].extensionRef"), reference));
            }
        }
        let is_for = |aimed: &&Aimed<RouteOption>| aimed.section.is_none() || aimed.section == rule.name;
        let aimed = self.aimed.iter().filter(is_for);
        all.extend(aimed.map(|aimed| (aimed.key.clone(), Arc::clone(&aimed.policy))));
        self.used.extend(all.iter().map(|(key, _)| key.clone()));
        let mut merged = Vec::new();
        for (place, (key, option)) in all.iter().enumerate() {
            let before = all[..place].iter().map(|(_, before)| &before.spec.options.known);
            let options = before.fold(option.spec.options.known.clone(), |own, first| own.beside(first));
            // What is wrong with it is told in its own status; the rule is served without it.
            let own = cx.for_object(key, |cx| features::of_options(cx, FIELD, &options));
            merged = features::merged(merged, own);
        }
        merged
    }
}

/// The RouteOption that a filter of a rule refers to.
fn referred(
    cx: &mut RuleCx<'_, '_>,
    field: String,
    reference: &Reference,
) -> Option<(ResourceKey, Arc<RouteOption>)> {
    let route = cx.route();
    let key = route.sibling(Kind::ROUTE_OPTION, route.namespace.clone(), reference.name.clone());
    let option = cx.cx().object::<RouteOption>(&key);
    if option.is_none() {
        let problem = format!("RouteOption {} does not exist", key.namespaced_name());
        let remedy = "create it, or remove the filter";
        cx.unresolved(literal!("BackendNotFound"), field.clone(), problem, remedy);
        cx.refuse(field, "the filter has no effect that could be kept", remedy);
    }
    option.map(|option| (key, option))
}
