//! An UpstreamGroup among the backends of a rule stands for its destinations, which share its weight.

use proto::{ArcStr, Fault, Kind, ResourceKey, literal};

use super::{Problem, RuleCx, fault, grant};
use crate::cx::Cx;
use crate::model::upstream::Destination;
use crate::model::{BackendRef, Reference, UpstreamGroup};

/// Destinations of a group.
const MOST: usize = 64;
/// What the weights of a rule with a group are raised to together, so that they can be divided.
const WHOLE: u32 = 1_000_000;

/// A weight above zero, and a cluster; without one that share fails.
pub(crate) type Share = (u32, Option<ArcStr>);

/// What the weights of a rule's backends are multiplied by.
pub(crate) fn scale(backends: &[BackendRef]) -> u32 {
    if !backends.iter().any(BackendRef::is_group) {
        return 1;
    }
    let total = backends.iter().map(|backend| backend.weight.unwrap_or(1)).fold(0, u32::saturating_add);
    (WHOLE / total.max(1)).max(1)
}

/// Where the requests of a backendRef of any kind go, which has this weight.
pub(crate) fn shares(
    cx: &mut RuleCx<'_, '_>,
    backend: &BackendRef,
    field: &str,
    weight: u32,
) -> impl Iterator<Item = Share> + use<> {
    let reference = backend.reference();
    let (one, many) = match backend.is_group().then(|| of_group(cx, &reference, field, weight)) {
        None => (Some((weight, cx.cluster_of(&reference, field))), Vec::new()),
        Some(Ok(shares)) => (None, shares),
        Some(Err(problem)) => {
            cx.problems.push(problem);
            (Some((weight, None)), Vec::new())
        }
    };
    one.into_iter().chain(many).filter(|(weight, _)| *weight > 0)
}

fn of_group(
    cx: &mut RuleCx<'_, '_>,
    reference: &Reference,
    field: &str,
    weight: u32,
) -> Result<Vec<Share>, Problem> {
    let route = cx.route().clone();
    let namespace = reference.namespace.as_ref().unwrap_or(&route.namespace);
    let key = route.sibling(Kind::UPSTREAM_GROUP, namespace.clone(), reference.name.clone());
    grant::require(cx.cx(), &route, field, &key)?;
    let unresolved = |reason, problem: String, remedy| {
        let problem = format!("UpstreamGroup {}{problem}", key.namespaced_name());
        Problem::Reference(reason, fault(&route, field, problem, remedy))
    };
    let group = cx.cx().object::<UpstreamGroup>(&key).ok_or_else(|| {
        unresolved(
            literal!("BackendNotFound"),
            " does not exist".to_owned(),
            "create it or correct the reference",
        )
    })?;
    let all = destinations(&key, &group).map_err(|wrong| {
        unresolved(
            literal!("UnsupportedValue"),
            format!(": {}: {}", wrong.field, wrong.problem),
            "correct it",
        )
    })?;
    let total: u64 = all.iter().map(|(share, _)| u64::from(*share)).sum();
    let part =
        |share| u32::try_from((u64::from(weight) * u64::from(share)).div_ceil(total)).unwrap_or(weight);
    Ok(all.iter().map(|(share, to)| (part(*share), cx.cluster_for(&key, to, field, cx.speak()))).collect())
}

/// What is wrong with a group, for its own status.
pub(crate) fn problems(key: &ResourceKey, cx: &mut Cx<'_>) -> Vec<Problem> {
    let Some(group) = cx.object::<UpstreamGroup>(key) else { return Vec::new() };
    let all = match destinations(key, &group) {
        Ok(all) => all,
        Err(fault) => return vec![Problem::Value(literal!("UnsupportedValue"), fault)],
    };
    let mut cx = RuleCx::new(cx, key);
    for (index, (_, to)) in all.iter().enumerate() {
        cx.cluster_of(to, &format!("spec.destinations[{index}].destination"));
    }
    cx.problems
}

/// With their weights, of which one is above zero.
fn destinations(key: &ResourceKey, group: &UpstreamGroup) -> Result<Vec<(u32, Reference)>, Fault> {
    if let Some(fault) = group.spec.faults(key, "spec").into_iter().next() {
        return Err(fault);
    }
    let mut all = Vec::new();
    for (index, one) in group.spec.known.destinations.iter().enumerate() {
        let reference = reference(key, &one.destination).ok_or_else(|| {
            let field = format!("spec.destinations[{index}].destination");
            fault(key, field, "has neither or both of upstream and kube", "set one of them")
        })?;
        all.push((one.weight.map_or(1, u32::from), reference));
    }
    if all.len() > MOST || all.iter().all(|(weight, _)| *weight == 0) {
        let problem = format!("has none with a weight above 0, or more than {MOST}");
        return Err(fault(key, "spec.destinations", problem, "correct the list"));
    }
    Ok(all)
}

fn reference(group: &ResourceKey, destination: &Destination) -> Option<Reference> {
    let (to, port) = match (&destination.upstream, &destination.kube) {
        (Some(upstream), None) => (upstream.key(Kind::UPSTREAM, group), None),
        (None, Some(kube)) => (kube.service.key(Kind::SERVICE, group), Some(kube.port.port())),
        _ => return None,
    };
    Some(Reference { namespace: Some(to.namespace.clone()), port, ..Reference::of(&to.kind, &to.name) })
}
