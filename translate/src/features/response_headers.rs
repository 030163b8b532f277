//! Changes of a response's headers: ResponseHeaderModifier, on rules and on backends; `headerManipulation`.

use envoy_types::pb::envoy::config::route::v3::weighted_cluster::ClusterWeight;
use envoy_types::pb::envoy::config::route::v3::{Route, VirtualHost};

use super::header_names::Message;
use super::headers::{self, Headers};
use super::{At, EmitAt, Feature, FilterType};
use crate::ir::Limits;
use crate::model::Options;
use crate::resolve::RuleCx;

const FILTER: FilterType = FilterType::new("ResponseHeaderModifier", "responseHeaderModifier", |filter| {
    filter.response_header_modifier.is_some()
})
.for_grpc();

pub(crate) struct ResponseHeaders;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Ir(Headers);

impl Feature for ResponseHeaders {
    type Ir = Ir;

    const FILTER: Option<FilterType> = Some(FILTER);
    const CHANGES_HEADERS: bool = true;

    fn of_rule(cx: &mut RuleCx<'_, '_>, at: &At<'_>) -> Option<Ir> {
        let (field, filter) = at.all(&FILTER, |filter| filter.response_header_modifier.as_ref()).next()?;
        Some(Ir(headers::of_filter(cx, &field, filter, Message::Response)))
    }

    fn of_options(cx: &mut RuleCx<'_, '_>, field: &str, options: &Options) -> Option<Ir> {
        let manipulation = options.header_manipulation.as_ref()?;
        let field = format!("{field}.headerManipulation");
        let add = (format!("{field}.responseHeadersToAdd"), &manipulation.response_headers_to_add[..]);
        let remove =
            (format!("{field}.responseHeadersToRemove"), &manipulation.response_headers_to_remove[..]);
        headers::of_options(cx, add, remove, Message::Response).map(Ir)
    }

    fn on_virtual_host(Ir(headers): &Ir, host: &mut VirtualHost, _: Limits) {
        headers.write(&mut host.response_headers_to_add, &mut host.response_headers_to_remove);
    }

    fn on_route(Ir(headers): &Ir, route: &mut Route, _: &EmitAt<'_>) {
        headers.write(&mut route.response_headers_to_add, &mut route.response_headers_to_remove);
    }

    fn on_backend(Ir(headers): &Ir, backend: &mut ClusterWeight) -> bool {
        headers.write(&mut backend.response_headers_to_add, &mut backend.response_headers_to_remove);
        true
    }
}
