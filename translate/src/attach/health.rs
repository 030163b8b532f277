//! What the problems of a route mean for its conditions.

use proto::{Condition, Fault, JsonText, ObjectStatus, ParentStatus, Report, ResourceKey, literal};

use super::parent::Attempt;
use super::{Problem, sentence};
use crate::cx::{Cx, Output};
use crate::ir::ConditionValue;
use crate::model::ParentRef;

/// Conditions that hold for all parents of a route.
pub(crate) struct Health {
    accepted: Option<ConditionValue>,
    resolved: ConditionValue,
    partially_invalid: Option<ConditionValue>,
}

impl Health {
    /// Of a route with so many rules, so many of which do nothing but fail.
    pub(crate) fn of(problems: &[Problem], refused_rules: usize, rules: usize) -> Self {
        let mut health = Health {
            accepted: None,
            resolved: ConditionValue::yes(literal!("ResolvedRefs"), literal!("all references resolve")),
            partially_invalid: None,
        };
        for problem in problems {
            match problem {
                Problem::Reference(reason, fault) if health.resolved.holds => {
                    health.resolved = ConditionValue::no(reason.clone(), sentence(fault));
                }
                Problem::Value(reason, fault)
                    if health.accepted.is_none() && health.partially_invalid.is_none() =>
                {
                    if refused_rules == rules {
                        health.accepted = Some(ConditionValue::no(reason.clone(), sentence(fault)));
                    } else {
                        health.partially_invalid =
                            Some(ConditionValue::yes(literal!("UnsupportedValue"), sentence(fault)));
                    }
                }
                _ => {}
            }
        }
        health
    }

    /// False if no parent can accept the route for what it has.
    pub(crate) fn accepts(&self) -> bool {
        self.accepted.is_none()
    }

    /// The conditions for one parent.
    pub(crate) fn parent_status(&self, attempt: &Attempt) -> ParentStatus {
        self.status(&attempt.parent, Some(attempt.gateway.clone()), &attempt.accepted)
    }

    /// The conditions for a parent of any kind, which has its own verdict on the route.
    pub(crate) fn status(
        &self,
        parent: &ParentRef,
        gateway: Option<ResourceKey>,
        verdict: &ConditionValue,
    ) -> ParentStatus {
        let accepted = self.accepted.as_ref().filter(|_| verdict.holds).unwrap_or(verdict);
        let mut conditions =
            vec![accepted.condition(literal!("Accepted")), self.resolved.condition(literal!("ResolvedRefs"))];
        if let Some(partially) = self.partially_invalid.as_ref().filter(|_| accepted.holds) {
            conditions.push(partially.condition(literal!("PartiallyInvalid")));
        }
        ParentStatus { parent_ref: JsonText::of(parent), gateway, conditions }
    }
}

/// Adds the status of a route.
pub(crate) fn with_report(
    mut output: Output,
    key: &ResourceKey,
    mut status: ObjectStatus,
    cx: &mut Cx<'_>,
) -> Output {
    status.observed_generation = cx.generation(key);
    output.report = Some(Box::new(Report { key: key.clone(), status: Some(status) }));
    output
}

/// The status of a route that does not decode.
pub(crate) fn invalid(fault: Fault) -> ObjectStatus {
    let conditions = vec![Condition::new(literal!("Accepted"), false, literal!("Invalid"), sentence(&fault))];
    ObjectStatus { conditions, faults: vec![fault], ..ObjectStatus::default() }
}
