//! A policy's status: one entry for each Gateway that it has effect for.

use std::collections::BTreeMap;

use proto::{Fault, JsonText, Kind, ObjectStatus, ParentStatus, Report, ResourceKey, literal};
use serde_json::json;

use super::{Policy, is_elsewhere, target};
use crate::cx::{Cx, Output};
use crate::ir::{ConditionValue, IndexKey, NodeKey, Value};
use crate::model::TargetRef;
use crate::resolve::{fault, sentence};

pub(super) fn compute<P: Policy>(key: &ResourceKey, cx: &mut Cx<'_>) -> Output {
    let mut output = Output::of(Value::Absent);
    let Some(policy) = cx.object::<P>(key) else { return output };
    let mut faults = Vec::new();
    let (mut accepted, resolved) = policy.verdicts(key, cx, &mut faults);
    if accepted.holds
        && P::ONE_A_TARGET
        && let Some(fault) = conflict(key, policy.as_ref(), cx)
    {
        accepted = ConditionValue::no(literal!("Conflicted"), sentence(&fault));
        faults.push(fault);
    }
    let Aims { mut gateways, nowhere } = aims(key, policy.as_ref(), cx, &mut faults);
    for (gateway, verdict) in gateways.iter_mut().filter(|(_, verdict)| verdict.is_none()) {
        if let Some(fault) = policy.overruled(key, gateway, cx) {
            *verdict = Some(ConditionValue::no(literal!("Conflicted"), sentence(&fault)));
            faults.push(fault);
        }
    }
    let conditions = |missing: Option<ConditionValue>| {
        let accepted = missing.unwrap_or_else(|| accepted.clone());
        vec![accepted.condition(literal!("Accepted")), resolved.condition(literal!("ResolvedRefs"))]
    };
    let of_gateway = |(gateway, missing): (ResourceKey, Option<ConditionValue>)| ParentStatus {
        parent_ref: JsonText::of(&json!({
            "group": gateway.kind.group(),
            "kind": gateway.kind.kind(),
            "namespace": gateway.namespace.as_str(),
            "name": gateway.name.as_str(),
        })),
        gateway: Some(gateway),
        conditions: conditions(missing),
    };
    let of_target = |(target, missing): (JsonText, ConditionValue)| ParentStatus {
        parent_ref: target,
        gateway: None,
        conditions: conditions(Some(missing)),
    };
    let ancestors = gateways.into_iter().map(of_gateway).chain(nowhere.into_iter().map(of_target)).collect();
    let status = ObjectStatus {
        observed_generation: cx.generation(key),
        ancestors,
        faults,
        ..ObjectStatus::default()
    };
    output.report = Some(Box::new(Report { key: key.clone(), status: Some(status) }));
    output
}

/// Where a policy has effect, or should.
#[derive(Default)]
struct Aims {
    /// Gateways that use its targets; with a verdict where a target is not there.
    gateways: BTreeMap<ResourceKey, Option<ConditionValue>>,
    /// Targets that are not there and that no Gateway uses: they stand for themselves.
    nowhere: Vec<(JsonText, ConditionValue)>,
}

fn aims<P: Policy>(key: &ResourceKey, policy: &P, cx: &mut Cx<'_>, faults: &mut Vec<Fault>) -> Aims {
    let mut aims = Aims::default();
    for (index, aim) in policy.target_refs().iter().enumerate() {
        let missing = missing::<P>(key, index, aim, cx).map(|fault| {
            let verdict = ConditionValue::no(literal!("TargetNotFound"), sentence(&fault));
            faults.push(fault);
            verdict
        });
        let gateways: Vec<ResourceKey> =
            target::<P>(key, aim).map(|target| gateways_of(target, cx)).unwrap_or_default();
        if let Some(verdict) = missing.clone().filter(|_| gateways.is_empty()) {
            let reference = json!({
                "group": aim.group.as_str(),
                "kind": aim.kind.as_str(),
                "namespace": key.namespace.as_str(),
                "name": aim.name.as_str(),
            });
            aims.nowhere.push((JsonText::of(&reference), verdict));
        }
        for gateway in gateways {
            let known = aims.gateways.entry(gateway).or_default();
            *known = known.take().or_else(|| missing.clone());
        }
    }
    // Those for whom it is used itself, whatever it aims at.
    for gateway in cx.members(IndexKey::GatewaysOf(key.clone())) {
        aims.gateways.entry(gateway.clone()).or_default();
    }
    aims
}

/// The Gateways of ours that use a target, or are it.
fn gateways_of(target: ResourceKey, cx: &mut Cx<'_>) -> Vec<ResourceKey> {
    match target.kind == Kind::GATEWAY {
        true => cx.node(NodeKey::Parent(target.clone())).map(|_| target).into_iter().collect(),
        false => cx.members(IndexKey::GatewaysOf(target)).cloned().collect(),
    }
}

/// What is wrong with a target that is not there.
fn missing<P: Policy>(policy: &ResourceKey, index: usize, aim: &TargetRef, cx: &mut Cx<'_>) -> Option<Fault> {
    let (field, kind) = (format!("spec.targetRefs[{index}]"), P::TARGET);
    let (group, kind) = (kind.group(), kind.kind());
    if is_elsewhere(policy, aim) {
        let remedy = format!("move the policy into the namespace of the {kind}");
        return Some(fault(policy, format!("{field}.namespace"), "is not that of the policy", remedy));
    }
    let Some(object) = target::<P>(policy, aim) else {
        let problem = format!("{} {} is no {kind}", aim.kind, aim.name);
        let article = if kind.starts_with("HTTP") { "an" } else { "a" };
        let remedy = format!("target {article} {kind}: group \"{group}\", kind {kind}");
        return Some(fault(policy, field, problem, remedy));
    };
    let name = object.namespaced_name();
    if !cx.exists(&object) {
        let problem = format!("{kind} {name} does not exist");
        return Some(fault(policy, field, problem, "create it or correct the reference"));
    }
    let (section, part) = (aim.section_name.as_ref()?, P::SECTION);
    let mut names = P::sections(&object, cx);
    if names.contains(section) {
        return None;
    }
    names.retain(|name| !name.is_empty());
    let remedy = match names.is_empty() {
        true => format!("remove sectionName: the {part}s of the {kind} have no names"),
        false => format!("use one of {}, or remove it for all {part}s", names.join(", ")),
    };
    let problem = format!("{kind} {name} has no {part} named {section}");
    Some(fault(policy, format!("{field}.sectionName"), problem, remedy))
}

/// Another policy with the same target has precedence (GEP-713).
fn conflict<P: Policy>(key: &ResourceKey, policy: &P, cx: &mut Cx<'_>) -> Option<Fault> {
    let mut conflict = None;
    for aim in policy.target_refs() {
        let Some(target) = target::<P>(key, aim) else { continue };
        let all = super::of::<P>(&target, cx);
        let first = all.into_iter().find(|aimed| aimed.section == aim.section_name);
        if let Some(first) = first.filter(|first| first.key != *key) {
            conflict.get_or_insert_with(|| {
                let problem =
                    format!("policy {} is older and has the same target", first.key.namespaced_name());
                fault(key, "spec.targetRefs", problem, "remove one of the two policies")
            });
        }
    }
    conflict
}
