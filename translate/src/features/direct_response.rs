//! A rule that answers by itself: a filter that refers to a DirectResponse.

use envoy_types::pb::envoy::config::route::v3::route::Action;
use envoy_types::pb::envoy::config::route::v3::{DirectResponseAction, Route};
use proto::{ArcStr, Kind, literal};

use super::{At, EmitAt, Feature, redirect};
use crate::envoy::inline;
use crate::ir::Rooted;
use crate::model::{DirectResponse, Reference};
use crate::resolve::RuleCx;

/// Bytes of a body: Envoy refuses a route table with a longer one.
const LONGEST: usize = 4096;

pub(crate) struct Answering;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Ir {
    status: u32,
    body: ArcStr,
}

impl Feature for Answering {
    type Ir = Ir;

    fn of_rule(cx: &mut RuleCx<'_, '_>, at: &At<'_>) -> Option<Ir> {
        let filters = at.filters.iter().enumerate();
        let mut all = filters.filter_map(|(index, filter)| Some((index, filter.direct_response()?)));
        let (index, reference) = all.next().filter(|_| !cx.is_grpc())?;
        let field = format!("{}.filters[{index}].extensionRef", at.field);
        if at.backend {
            // The backend is served all the same, as by k8sgateway 1.18.
            let problem = "a DirectResponse has no effect on a backend";
            cx.unresolved(literal!("InvalidKind"), field, problem, "remove it, or give it a rule of its own");
            return None;
        }
        let rivals = [
            (all.next().is_some(), "another DirectResponse"),
            (at.has(&redirect::FILTER), "a RequestRedirect"),
            (!at.rule.backend_refs.is_empty(), "backendRefs"),
        ];
        if let Some((_, rival)) = rivals.into_iter().find(|(is_there, _)| *is_there) {
            cx.refuse_combination(
                field,
                &format!("a DirectResponse stands beside {rival}"),
                "remove one of them",
            );
            return None;
        }
        referred(cx, field, reference)
    }

    fn on_route(ir: &Ir, route: &mut Route, _: &EmitAt<'_>) {
        let body = (!ir.body.is_empty()).then(|| inline(&ir.body));
        route.action = Some(Action::DirectResponse(DirectResponseAction {
            status: ir.status,
            body,
            ..Default::default()
        }));
    }
}

/// Without it the rule answers 500, as any that has no backends.
fn referred(cx: &mut RuleCx<'_, '_>, field: String, reference: &Reference) -> Option<Ir> {
    let key = cx.route().sibling(Kind::DIRECT_RESPONSE, cx.route().namespace.clone(), reference.name.clone());
    let name = key.namespaced_name();
    let Some(response) = cx.cx().object::<DirectResponse>(&key) else {
        let problem = format!("DirectResponse {name} does not exist, or cannot be read");
        cx.unresolved(literal!("BackendNotFound"), field, problem, "create it or correct the reference");
        return None;
    };
    let (status, body) = (response.spec.status, ArcStr::from(&response.spec.body));
    if !(200..=599).contains(&status) {
        cx.refuse(&field, format!("spec.status of DirectResponse {name} is {status}"), "use 200 to 599");
    }
    if body.len() > LONGEST {
        cx.refuse(
            field,
            format!("spec.body of DirectResponse {name} has more than {LONGEST} bytes"),
            "shorten it",
        );
    }
    Some(Ir { status, body })
}

impl Rooted for DirectResponse {}
