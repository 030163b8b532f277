//! A route as the child of others: where it is served with which rules, and its status for each parent.

use std::collections::{BTreeMap, BTreeSet};

use proto::{ArcStr, Fault, Kind, ParentStatus, ResourceKey, literal};

use super::ancestry::Ancestry;
use super::descent::{self, Way};
use super::{DEEPEST, WIDEST, field};
use crate::attach::health::Health;
use crate::attach::parent::{self, Attempt};
use crate::attach::rule::RuleIr;
use crate::attach::rules::Rules;
use crate::attach::{Problem, fault};
use crate::cx::Cx;
use crate::ir::ConditionValue;
use crate::model::{HttpRoute, ParentRef};

const PARENTS: &str = "spec.parentRefs";

/// What comes of a route by delegation.
#[derive(Default)]
pub(crate) struct Delegated {
    /// For each route at the top: where that is attached, and this one's rules as they are served there.
    pub(crate) served: Vec<(Vec<Attempt>, Vec<RuleIr>)>,
    pub(crate) parents: Vec<ParentStatus>,
    pub(crate) faults: Vec<Fault>,
}

/// How a route is reached through one parent.
#[derive(Default)]
struct Reached {
    ways: Vec<Way>,
    /// One of those that serve it.
    gateway: Option<ResourceKey>,
    is_cut: bool,
}

/// Resolves a route, whose own rules are `content`, under all that delegate to it.
pub(crate) fn resolve(key: &ResourceKey, route: &HttpRoute, content: &Rules, cx: &mut Cx<'_>) -> Delegated {
    let ancestry = Ancestry::of(key, route, cx);
    let mut delegated = Delegated { faults: not_delegating(key, route, &ancestry), ..Delegated::default() };
    let mut parents: BTreeMap<ResourceKey, Reached> = BTreeMap::new();
    let mut is_cut = ancestry.is_cut;
    for (top, ancestor) in &ancestry.routes {
        let spec = &ancestor.route.0.spec;
        let mut attempts = parent::attempts(top, &spec.parent_refs, &spec.hostnames, cx, &mut Vec::new());
        attempts.retain(|attempt| attempt.accepted.holds);
        let Some(first) = attempts.first() else { continue };
        let ways = descent::ways(top, key, &ancestry, cx);
        is_cut |= ways.is_none();
        let mut rules = Vec::new();
        for way in ways.into_iter().flatten() {
            rules.extend(content.rules.iter().map(|rule| way.inheritance.applied(route, rule)));
            let reached = parents.entry(way.through.last().unwrap_or(top).clone()).or_default();
            reached.gateway.get_or_insert_with(|| first.gateway.clone());
            reached.ways.push(way);
        }
        rules.retain(|rule| !rule.matches.is_empty());
        if !rules.is_empty() {
            delegated.served.push((attempts, rules));
        }
    }
    for parent in ancestry.parents_of(key).filter(|_| is_cut) {
        parents.entry(parent.clone()).or_default().is_cut = true;
    }
    let child = Child { key, route, content, ancestry: &ancestry };
    // A status has room for 32 entries, and those for Gateways come first.
    let of_gateways = route.spec.parent_refs.iter().filter(|parent| parent.route(key).is_none()).count();
    for (parent, reached) in parents.into_iter().take(32_usize.saturating_sub(of_gateways)) {
        delegated.parents.push(child.status(&parent, reached, &mut delegated.faults));
    }
    delegated.faults.sort();
    delegated.faults.dedup();
    delegated
}

/// Faults of parentRefs to routes that do not delegate to this one.
fn not_delegating(key: &ResourceKey, route: &HttpRoute, ancestry: &Ancestry) -> Vec<Fault> {
    let named = route.spec.parent_refs.iter().enumerate();
    let in_vain = named.filter_map(|(index, reference)| {
        let parent =
            reference.route(key).filter(|parent| ancestry.parents_of(key).all(|other| other != parent))?;
        let problem =
            format!("there is no HTTPRoute {} that delegates to this one", parent.namespaced_name());
        Some(fault(
            key,
            format!("{PARENTS}[{index}]"),
            problem,
            "add a backendRef there, or correct the reference",
        ))
    });
    in_vain.collect()
}

struct Child<'a> {
    key: &'a ResourceKey,
    route: &'a HttpRoute,
    content: &'a Rules,
    ancestry: &'a Ancestry,
}

impl Child<'_> {
    fn status(&self, parent: &ResourceKey, reached: Reached, faults: &mut Vec<Fault>) -> ParentStatus {
        let mut problems = self.cycles(&reached.ways);
        let rules = self.content.rules.len();
        let mut lost = rules;
        if let Some((reason, fault)) = self.refusal(parent, &reached) {
            problems.push(Problem::Value(reason, fault));
        } else if !reached.ways.is_empty() {
            lost = self.lost_rules(parent, &reached.ways, &mut problems);
        }
        if reached.is_cut {
            let problem = format!(
                "it is delegated to through more than {DEEPEST} levels, or in more than {WIDEST} ways"
            );
            let fault = fault(
                self.key,
                PARENTS,
                problem,
                "make the tree of routes flatter, and name the parents here",
            );
            problems.push(Problem::Value(literal!("UnsupportedValue"), fault));
        }
        faults.extend(problems.iter().map(|problem| problem.fault().clone()));
        problems.extend(self.content.problems.iter().cloned());
        let written =
            self.route.spec.parent_refs.iter().find(|one| one.route(self.key).as_ref() == Some(parent));
        let reference = written.cloned().unwrap_or_else(|| ParentRef {
            group: Kind::HTTP_ROUTE.group().into(),
            kind: Kind::HTTP_ROUTE.kind().into(),
            namespace: Some(parent.namespace.clone()),
            name: parent.name.clone(),
            section_name: None,
            port: None,
        });
        let accepted =
            ConditionValue::yes(literal!("Accepted"), literal!("the parent delegates to the route"));
        Health::of(&problems, lost, rules).status(&reference, reached.gateway, &accepted)
    }

    /// Why nothing of it is served under a parent, whatever its rules are.
    fn refusal(&self, parent: &ResourceKey, reached: &Reached) -> Option<(ArcStr, Fault)> {
        if !self.route.spec.hostnames.is_empty() {
            let problem = "a route that is delegated to has the hostnames of its parent";
            return Some((
                literal!("UnsupportedValue"),
                fault(self.key, "spec.hostnames", problem, "remove them"),
            ));
        }
        let refused = !reached.ways.is_empty() && reached.ways.iter().all(|way| way.inheritance.refused);
        refused.then(|| {
            let problem =
                format!("the rule of HTTPRoute {} that leads here answers 500", parent.namespaced_name());
            (
                literal!("IncompatibleFilters"),
                fault(self.key, PARENTS, problem, "see the status of that route"),
            )
        })
    }

    /// Tells of matches that no way delegates; returns how many rules serve nothing.
    fn lost_rules(&self, parent: &ResourceKey, ways: &[Way], problems: &mut Vec<Problem>) -> usize {
        let mut lost = 0;
        for (index, rule) in self.content.rules.iter().enumerate() {
            let is_outside =
                |own: &&_| ways.iter().all(|way| way.inheritance.narrowed(self.route, own).is_empty());
            let outside: Vec<_> = rule.matches.iter().map(|(_, own)| own).filter(is_outside).collect();
            lost += usize::from(rule.refused || outside.len() == rule.matches.len());
            let Some(first) = outside.first() else { continue };
            let (path, parent) = (&first.path.value, parent.namespaced_name());
            let problem =
                format!("the match of {path:?} takes requests that HTTPRoute {parent} does not delegate");
            let remedy =
                "stay below the parent's PathPrefix, and repeat its method, headers and query parameters";
            let fault = fault(self.key, format!("spec.rules[{index}].matches"), problem, remedy);
            problems.push(Problem::Value(literal!("UnsupportedValue"), fault));
        }
        lost
    }

    /// Its references to routes that its requests have come through.
    fn cycles(&self, ways: &[Way]) -> Vec<Problem> {
        let above: BTreeSet<&ResourceKey> = ways.iter().flat_map(|way| &way.through).collect();
        let cycles = self.route.delegations(self.key).filter_map(|(rule, number, children)| {
            let again = above.iter().find(|key| {
                let route = self.ancestry.routes.get(key).map(|ancestor| &ancestor.route.0);
                route.is_some_and(|route| children.include(key, route) && route.takes_parent(key, self.key))
            })?;
            let problem =
                format!("cyclic reference detected: HTTPRoute {} leads to this one", again.namespaced_name());
            let fault = fault(self.key, field(rule, number), problem, "remove one of the references");
            Some(Problem::Reference(literal!("RefNotPermitted"), fault))
        });
        cycles.collect()
    }
}
