//! Delegation: a rule hands the requests that it matches to other HTTPRoutes.
//!
//! A parent does not gather its children. Each child finds the routes above it ([`ancestry`]), follows the ways from
//! their Gateways down to itself ([`descent`]), and serves its own rules there
//! (`docs/adr/0040-children-find-their-parents.md`).

mod ancestry;
mod child;
mod descent;
mod inheritance;
mod matches;

use proto::{Kind, ResourceKey, literal};

pub(crate) use child::{Delegated, resolve};

use super::RuleCx;
use crate::ir::{IndexKey, Rooted, Roots};
use crate::model::{ALL_NAMES, BackendRef, Children, Delegating, HttpRoute};

/// Levels of routes below one that is attached to a Gateway.
const DEEPEST: usize = 32;
/// Rules above a route that lead to it; and matches on all ways to it from one attached route, which multiply.
const WIDEST: usize = 1024;

impl Rooted for Delegating {
    fn root(&self, key: &ResourceKey, roots: &mut Roots) {
        let index = |children| match children {
            Children::Named(child) => IndexKey::DelegatingTo(child),
            Children::AllOf(namespace) => {
                IndexKey::DelegatingTo(key.sibling(Kind::HTTP_ROUTE, namespace, ALL_NAMES))
            }
            Children::Labelled { value, .. } => IndexKey::DelegatingToLabel(key.cluster.clone(), value),
        };
        roots.entries.extend(self.0.delegations(key).map(|(_, _, children)| (index(children), key.clone())));
    }
}

/// True if a backendRef delegates; then what is wrong with its form is told.
pub(super) fn delegates(cx: &mut RuleCx<'_, '_>, backend: &BackendRef, field: &str) -> bool {
    let delegates = Children::of(cx.route(), backend).is_some();
    if delegates && !backend.filters.is_empty() {
        let problem = "a reference that delegates has no filters";
        cx.refuse_combination(format!("{field}.filters"), problem, "move them to the rule");
    }
    delegates
}

/// Tells of children that a route names, and that get nothing from it.
pub(super) fn check_children(cx: &mut RuleCx<'_, '_>, key: &ResourceKey, route: &HttpRoute) {
    for (rule, number, children) in route.delegations(key) {
        let Children::Named(child) = children else { continue };
        let (not_found, not_permitted) = (literal!("BackendNotFound"), literal!("RefNotPermitted"));
        let (reason, problem, remedy) = match cx.cx().decode::<HttpRoute>(&child) {
            _ if child == *key => {
                (not_permitted, "is this route: cyclic reference detected", "remove the reference")
            }
            None => (not_found, "does not exist", "create it or correct the reference"),
            Some(Err(_)) => (not_found, "cannot be read", "correct it"),
            Some(Ok(found)) if found.takes_parent(&child, key) => continue,
            Some(Ok(_)) => (not_permitted, "names other parents", "add this route to its spec.parentRefs"),
        };
        let problem = format!("HTTPRoute {} {problem}", child.namespaced_name());
        cx.unresolved(reason, field(rule, number), problem, remedy);
    }
}

fn field(rule: usize, number: usize) -> String {
    format!("spec.rules[{rule}].backendRefs[{number}]")
}
