//! The status of an Upstream, an UpstreamGroup or Settings: an entry for each Gateway that is known to use it, or else
//! one for the object itself.

use proto::{Condition, Fault, JsonText, Kind, ObjectStatus, ParentStatus, Report, ResourceKey, literal};
use serde_json::json;

use super::{settings, upstream};
use crate::cx::{Cx, Output};
use crate::ir::{IndexKey, NodeKey, Rooted, Value};
use crate::model::{Settings, UpstreamGroup};
use crate::resolve::{Problem, fault, group, sentence};

const SERVED: &str = "it can be served as it is";

pub(crate) fn compute(key: &ResourceKey, cx: &mut Cx<'_>) -> Output {
    let mut status = match &key.kind {
        kind if *kind == Kind::SETTINGS => of_settings(key, cx),
        kind if *kind == Kind::UPSTREAM_GROUP => status(key, SERVED, &group::problems(key, cx), cx),
        _ => {
            let unverified = "certificates of its hosts are not verified: spec.sslConfig names no authority";
            let message = if upstream::is_unverified(key, cx) { unverified } else { SERVED };
            status(key, message, &upstream::checked(key, cx).err().unwrap_or_default(), cx)
        }
    };
    status.observed_generation = cx.generation(key);
    let mut output = Output::of(Value::Absent);
    output.report = Some(Box::new(Report { key: key.clone(), status: Some(status) }));
    output
}

/// k8sgateway's chart writes many fields that mean nothing here. They are named, and are no reason to refuse it.
fn of_settings(key: &ResourceKey, cx: &mut Cx<'_>) -> ObjectStatus {
    let ours = settings::key(key, cx);
    if *key != ours {
        // Without conditions: it may be another installation's.
        let problem = format!("this installation reads only {}", ours.namespaced_name());
        let faults = vec![fault(key, "metadata", problem, "move it there, if it is meant for this one")];
        return ObjectStatus { faults, ..ObjectStatus::default() };
    }
    let spec = &settings::of(key, cx).spec;
    let faults = spec.faults(key, "spec");
    let (wrong, idle) = faults.split_at(spec.wrong.len().min(faults.len()));
    let message = match idle.iter().map(|fault| fault.field.as_str()).collect::<Vec<_>>().join(", ") {
        none if none.is_empty() => "the settings are in force".to_owned(),
        fields => format!("the settings are in force, but these have no effect: {fields}"),
    };
    let status = status(key, &message, &wrong.iter().cloned().map(refused).collect::<Vec<_>>(), cx);
    ObjectStatus { faults, ..status }
}

/// A value that cannot be done.
pub(super) fn refused(fault: Fault) -> Problem {
    Problem::Value(literal!("UnsupportedValue"), fault)
}

fn status(key: &ResourceKey, if_accepted: &str, problems: &[Problem], cx: &mut Cx<'_>) -> ObjectStatus {
    let (values, references): (Vec<_>, Vec<_>) =
        problems.iter().partition(|one| matches!(one, Problem::Value(..)));
    let conditions = vec![
        condition("Accepted", if_accepted, &values),
        condition("ResolvedRefs", "all references resolve", &references),
    ];
    let entry = |ancestor: &ResourceKey| ParentStatus {
        parent_ref: JsonText::of(&json!({
            "group": ancestor.kind.group(),
            "kind": ancestor.kind.kind(),
            "namespace": ancestor.namespace.as_str(),
            "name": ancestor.name.as_str(),
        })),
        gateway: (ancestor != key).then(|| ancestor.clone()),
        conditions: conditions.clone(),
    };
    let mut ancestors: Vec<_> = cx.members(IndexKey::GatewaysOf(key.clone())).map(entry).collect();
    if ancestors.is_empty() {
        ancestors.push(entry(key));
    }
    let faults = problems.iter().map(|problem| problem.fault().clone()).collect();
    ObjectStatus { ancestors, faults, ..ObjectStatus::default() }
}

fn condition(kind: &'static str, if_fine: &str, problems: &[&Problem]) -> Condition {
    let Some(Problem::Value(reason, _) | Problem::Reference(reason, _)) = problems.first() else {
        return Condition::new(kind, true, kind, if_fine);
    };
    let sentences: Vec<String> = problems.iter().map(|problem| sentence(problem.fault())).collect();
    Condition::new(kind, false, reason.clone(), sentences.join(". "))
}

impl Rooted for UpstreamGroup {
    const REPORTER: Option<fn(ResourceKey) -> NodeKey> = Some(NodeKey::BackendStatus);
}

impl Rooted for Settings {
    const REPORTER: Option<fn(ResourceKey) -> NodeKey> = Some(NodeKey::BackendStatus);
}
