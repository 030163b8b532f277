//! Changes of a request's headers: RequestHeaderModifier, on rules and on backends; `headerManipulation`.

use envoy_types::pb::envoy::config::route::v3::route::Action;
use envoy_types::pb::envoy::config::route::v3::route_action::HostRewriteSpecifier;
use envoy_types::pb::envoy::config::route::v3::weighted_cluster::{ClusterWeight, cluster_weight};
use envoy_types::pb::envoy::config::route::v3::{Route, VirtualHost};
use proto::ArcStr;

use super::header_names::{Message, host_refusal};
use super::headers::{self, Headers};
use super::{At, EmitAt, Feature, FilterType};
use crate::ir::Limits;
use crate::model::Options;
use crate::resolve::RuleCx;

const FILTER: FilterType = FilterType::new("RequestHeaderModifier", "requestHeaderModifier", |filter| {
    filter.request_header_modifier.is_some()
})
.for_grpc();

pub(crate) struct RequestHeaders;

/// Envoy keeps the host apart from the other headers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Ir {
    headers: Headers,
    host: Option<ArcStr>,
}

impl Feature for RequestHeaders {
    type Ir = Ir;

    const FILTER: Option<FilterType> = Some(FILTER);
    const CHANGES_HEADERS: bool = true;

    fn of_rule(cx: &mut RuleCx<'_, '_>, at: &At<'_>) -> Option<Ir> {
        let (field, filter) = at.all(&FILTER, |filter| filter.request_header_modifier.as_ref()).next()?;
        let mut headers = headers::of_filter(cx, &field, filter, Message::Request);
        headers.drop("host");
        let is_host = |name: &str| name.eq_ignore_ascii_case("host");
        let host = filter.set.iter().position(|header| is_host(&header.name)).map(|index| {
            let value = &filter.set[index].value;
            headers::good(cx, format!("{field}.set[{index}].value"), host_refusal(value));
            value.clone()
        });
        Some(Ir { headers, host })
    }

    fn of_options(cx: &mut RuleCx<'_, '_>, field: &str, options: &Options) -> Option<Ir> {
        let manipulation = options.header_manipulation.as_ref()?;
        let field = format!("{field}.headerManipulation");
        let add = (format!("{field}.requestHeadersToAdd"), &manipulation.request_headers_to_add[..]);
        let remove = (format!("{field}.requestHeadersToRemove"), &manipulation.request_headers_to_remove[..]);
        let mut headers = headers::of_options(cx, add, remove, Message::Request)?;
        if headers.drop("host") {
            cx.refuse(field, "writes the host, which is no header to Envoy", "use hostRewrite");
        }
        Some(Ir { headers, host: None })
    }

    fn on_virtual_host(ir: &Ir, host: &mut VirtualHost, _: Limits) {
        ir.headers.write(&mut host.request_headers_to_add, &mut host.request_headers_to_remove);
    }

    fn on_route(ir: &Ir, route: &mut Route, _: &EmitAt<'_>) {
        ir.headers.write(&mut route.request_headers_to_add, &mut route.request_headers_to_remove);
        if let (Some(host), Some(Action::Route(action))) = (&ir.host, &mut route.action) {
            action.host_rewrite_specifier = Some(HostRewriteSpecifier::HostRewriteLiteral(host.to_string()));
        }
    }

    fn on_backend(ir: &Ir, backend: &mut ClusterWeight) -> bool {
        ir.headers.write(&mut backend.request_headers_to_add, &mut backend.request_headers_to_remove);
        if let Some(host) = &ir.host {
            backend.host_rewrite_specifier =
                Some(cluster_weight::HostRewriteSpecifier::HostRewriteLiteral(host.to_string()));
        }
        true
    }
}
