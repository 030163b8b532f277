//! The list of filters of a rule or backend as a whole.

use super::{At, FILTERS};
use crate::model::Filter;
use crate::resolve::RuleCx;

/// A type of filter of the Gateway API.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FilterType {
    /// As `type` has it.
    name: &'static str,
    /// The field with its settings.
    pub(super) settings: &'static str,
    has_settings: fn(&Filter) -> bool,
    for_grpc: bool,
    repeats: bool,
}

impl FilterType {
    /// One that HTTPRoutes have, once a rule.
    pub(super) const fn new(
        name: &'static str,
        settings: &'static str,
        has_settings: fn(&Filter) -> bool,
    ) -> Self {
        FilterType { name, settings, has_settings, for_grpc: false, repeats: false }
    }

    /// GRPCRoutes have it, too.
    pub(super) const fn for_grpc(self) -> Self {
        FilterType { for_grpc: true, ..self }
    }

    /// A rule may have several.
    pub(super) const fn repeats(self) -> Self {
        FilterType { repeats: true, ..self }
    }

    pub(super) fn is(&self, filter: &Filter) -> bool {
        filter.kind == self.name
    }
}

/// Checks types and settings, and that none is there twice that must not.
pub(crate) fn check(cx: &mut RuleCx<'_, '_>, at: &At<'_>) {
    for (index, filter) in at.filters.iter().enumerate() {
        let field = format!("{}.filters[{index}]", at.field);
        let kind = filter.kind.as_str();
        let known = FILTERS.iter().flatten().find(|known| known.is(filter));
        match known.filter(|known| known.for_grpc || !cx.is_grpc()) {
            // What it says is for `policies::route_option`.
            None if filter.route_option().is_some() && !at.backend && !cx.is_grpc() => {}
            // What it says, and where it may stand, is for `direct_response`.
            None if filter.direct_response().is_some() && !cx.is_grpc() => {}
            None if kind == "ExtensionRef" => refuse_extension(cx, field, filter),
            None => {
                let problem = match known {
                    Some(_) => format!("a filter of type {kind} is not for gRPC"),
                    None => format!("{kind:?} is no type of filter"),
                };
                let remedy = format!("use one of {}", types(cx.is_grpc()).join(", "));
                cx.refuse(format!("{field}.type"), problem, &remedy);
            }
            Some(known) if !known.repeats && at.filters[..index].iter().any(|before| known.is(before)) => {
                cx.refuse_combination(field, "stands there twice", "merge the two filters");
            }
            Some(known) if !(known.has_settings)(filter) => {
                let problem = format!("a filter of type {kind} needs its settings");
                cx.refuse(field, problem, "add them or remove the filter");
            }
            Some(_) => {}
        }
    }
}

fn refuse_extension(cx: &mut RuleCx<'_, '_>, field: String, filter: &Filter) {
    let name = filter.extension_ref.as_ref().map(|reference| reference.name.clone()).unwrap_or_default();
    let problem = format!("extension {name:?} is of no kind that this version knows");
    cx.unresolved(proto::literal!("InvalidKind"), field.clone(), problem, "remove the filter");
    cx.refuse(field, "the filter has no effect that could be kept", "remove the filter");
}

/// The types that a route may have, by name.
fn types(grpc: bool) -> Vec<&'static str> {
    let all = FILTERS.iter().flatten().filter(|one| one.for_grpc || !grpc);
    let mut names: Vec<&str> = all.map(|one| one.name).collect();
    names.sort_unstable();
    names
}
