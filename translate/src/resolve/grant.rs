//! ReferenceGrants: may this object refer to that one.

use proto::{Kind, Name, ResourceKey, literal};

use super::{Problem, fault};
use crate::cx::Cx;
use crate::ir::{IndexKey, Rooted, Roots};
use crate::model::ReferenceGrant;

/// True if `from` may refer to `to`: within a namespace always, across namespaces if a ReferenceGrant in
/// the namespace of `to` says so. Never across clusters: a grant speaks of namespaces of its own.
pub(crate) fn permits(cx: &mut Cx<'_>, from: &ResourceKey, to: &ResourceKey) -> bool {
    if from.cluster != to.cluster {
        return false;
    }
    if from.namespace == to.namespace {
        return true;
    }
    // k8sgateway's users keep them beside the control plane, where only those write who can read all anyway.
    if from.namespace == cx.env().namespace && [Kind::UPSTREAM, Kind::UPSTREAM_GROUP].contains(&from.kind) {
        return true;
    }
    let grants: Vec<_> = cx.members(IndexKey::GrantsIn(to.cluster.clone(), to.namespace.clone())).collect();
    // No early exit: which grants are read must not depend on their order.
    let mut permitted = false;
    for key in grants {
        permitted |= cx.object::<ReferenceGrant>(key).is_some_and(|grant| grants_one(&grant, from, to));
    }
    permitted
}

/// The same, with a fault of the `field` that refers if it may not.
pub(crate) fn require(
    cx: &mut Cx<'_>,
    from: &ResourceKey,
    field: &str,
    to: &ResourceKey,
) -> Result<(), Problem> {
    if permits(cx, from, to) {
        return Ok(());
    }
    let problem = format!("no ReferenceGrant in namespace {} allows it", to.namespace);
    let (own, other) = (from.kind.kind(), to.kind.kind());
    let remedy = format!("add a ReferenceGrant from kind {own} of this namespace to kind {other} there");
    Err(Problem::Reference(literal!("RefNotPermitted"), fault(from, field, problem, remedy)))
}

fn grants_one(grant: &ReferenceGrant, from: &ResourceKey, to: &ResourceKey) -> bool {
    let is = |kind: &Kind, group: &str, name: &str| kind.group() == group && kind.kind() == name;
    grant.spec.from.iter().any(|f| is(&from.kind, &f.group, &f.kind) && f.namespace == from.namespace)
        && grant.spec.to.iter().any(|t| {
            is(&to.kind, &t.group, &t.kind) && t.name.as_ref().is_none_or(|name: &Name| *name == to.name)
        })
}

impl Rooted for ReferenceGrant {
    fn root(&self, key: &ResourceKey, roots: &mut Roots) {
        let index = IndexKey::GrantsIn(key.cluster.clone(), key.namespace.clone());
        roots.entries.push((index, key.clone()));
    }
}
