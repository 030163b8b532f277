//! Policies: objects that say how others are served (GEP-713). A kind of policy is one file: what it may aim at, how those
//! with one target are merged, and what is said of each. What all kinds have in common is here.

pub(crate) mod backend_tls;
pub(crate) mod listener_option;
mod listeners;
mod options;
pub(crate) mod route_option;
mod status;
pub(crate) mod virtual_host_option;

use std::sync::Arc;

use engine::Model;
use proto::{ArcStr, Fault, Kind, ResourceKey};

use crate::cx::{Cx, GatewayApi, Output};
use crate::ir::{ConditionValue, IndexKey, Roots, Value};
use crate::model::{
    BackendTlsPolicy, HttpListenerOption, ListenerOption, RouteOption, TargetRef, VirtualHostOption,
};

/// A kind of policy.
pub(crate) trait Policy: Model<GatewayApi> {
    /// The kind of objects that it may aim at, in its own namespace.
    const TARGET: Kind;
    /// What `sectionName` names of them, e.g. `port`.
    const SECTION: &'static str;

    /// True if the first with a target has the whole say, and the others are in conflict with it.
    const ONE_A_TARGET: bool = true;

    fn target_refs(&self) -> &[TargetRef];

    /// When it was created: of two with one target the older one comes first.
    fn created(&self) -> &ArcStr;

    /// The names of an object's sections.
    fn sections(object: &ResourceKey, cx: &mut Cx<'_>) -> Vec<ArcStr>;

    /// Why it has no effect on a Gateway that it aims at.
    fn overruled(&self, _key: &ResourceKey, _gateway: &ResourceKey, _cx: &mut Cx<'_>) -> Option<Fault> {
        None
    }

    /// Its conditions `Accepted` and `ResolvedRefs`, by what it says itself.
    fn verdicts(
        &self,
        key: &ResourceKey,
        cx: &mut Cx<'_>,
        faults: &mut Vec<Fault>,
    ) -> (ConditionValue, ConditionValue);
}

/// A policy, as one of its references aims at an object.
pub(crate) struct Aimed<P> {
    pub(crate) key: ResourceKey,
    pub(crate) policy: Arc<P>,
    /// `None`: at the whole of it.
    pub(crate) section: Option<ArcStr>,
}

/// All policies of a kind that aim at an object, in the order of their precedence: a section before the whole, then the
/// oldest, then the first by name.
pub(crate) fn of<P: Policy>(object: &ResourceKey, cx: &mut Cx<'_>) -> Vec<Aimed<P>> {
    let mut all = Vec::new();
    let keys: Vec<_> = cx.members(IndexKey::PoliciesOf(P::KIND, object.clone())).collect();
    for key in keys {
        let Some(policy) = cx.object::<P>(key) else { continue };
        let aims = policy.target_refs().iter().filter(|aim| target::<P>(key, aim).as_ref() == Some(object));
        all.extend(aims.map(|aim| Aimed {
            key: key.clone(),
            policy: Arc::clone(&policy),
            section: aim.section_name.clone(),
        }));
    }
    all.sort_by(|a, b| rank(a).cmp(&rank(b)));
    all
}

fn rank<P: Policy>(aimed: &Aimed<P>) -> (bool, &ArcStr, &ResourceKey) {
    (aimed.section.is_none(), aimed.policy.created(), &aimed.key)
}

/// What a reference of a policy names; `None` if it may not aim there.
fn target<P: Policy>(policy: &ResourceKey, aim: &TargetRef) -> Option<ResourceKey> {
    let is_right =
        P::TARGET.group() == aim.group && P::TARGET.kind() == aim.kind && !is_elsewhere(policy, aim);
    is_right.then(|| policy.sibling(P::TARGET, policy.namespace.clone(), aim.name.clone()))
}

fn is_elsewhere(policy: &ResourceKey, aim: &TargetRef) -> bool {
    aim.namespace.as_ref().is_some_and(|namespace| !namespace.is_empty() && *namespace != policy.namespace)
}

/// Has a policy found by what it aims at.
pub(crate) fn root<P: Policy>(policy: &P, key: &ResourceKey, roots: &mut Roots) {
    let targets = policy.target_refs().iter().filter_map(|aim| target::<P>(key, aim));
    roots.entries.extend(targets.map(|target| (IndexKey::PoliciesOf(P::KIND, target), key.clone())));
}

/// The status of a policy, of any kind.
pub(crate) fn compute(key: &ResourceKey, cx: &mut Cx<'_>) -> Output {
    match &key.kind {
        kind if *kind == BackendTlsPolicy::KIND => status::compute::<BackendTlsPolicy>(key, cx),
        kind if *kind == RouteOption::KIND => status::compute::<RouteOption>(key, cx),
        kind if *kind == VirtualHostOption::KIND => status::compute::<VirtualHostOption>(key, cx),
        kind if *kind == ListenerOption::KIND => status::compute::<ListenerOption>(key, cx),
        kind if *kind == HttpListenerOption::KIND => status::compute::<HttpListenerOption>(key, cx),
        _ => Output::of(Value::Absent),
    }
}
