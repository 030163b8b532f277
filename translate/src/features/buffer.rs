//! Requests are read whole: `buffer` of a listener, and `bufferPerRoute` for exceptions from it. A route does not bring
//! the filter along, for it would hold back the requests of all others.

use envoy_types::pb::envoy::config::route::v3::{Route, VirtualHost};
use envoy_types::pb::envoy::extensions::filters::http::buffer::v3 as envoy;
use envoy_types::pb::envoy::extensions::filters::http::buffer::v3::buffer_per_route::Override;
use envoy_types::pb::google::protobuf::Any;
use envoy_types::util::pack_any;

use super::values::one_of;
use super::{Configured, EmitAt, Feature, ListenerFeature, Stage};
use crate::envoy::uint32;
use crate::ir::Limits;
use crate::model::Options;
use crate::model::options::shared::Buffer;
use crate::resolve::RuleCx;

const NAME: &str = "envoy.filters.http.buffer";

pub(crate) struct Buffering;

impl Feature for Buffering {
    /// `None` for no buffering.
    type Ir = Option<Buffer>;

    fn of_options(cx: &mut RuleCx<'_, '_>, field: &str, options: &Options) -> Option<Self::Ir> {
        let written = options.buffer_per_route.as_ref()?;
        let choices = [(written.disabled == Some(true)).then_some(None), written.buffer.clone().map(Some)];
        one_of(cx, &format!("{field}.bufferPerRoute"), ["disabled: true", "buffer"], choices)
    }

    fn on_virtual_host(ir: &Self::Ir, host: &mut VirtualHost, _: Limits) {
        host.typed_per_filter_config.insert(NAME.to_owned(), exception(ir.as_ref()));
    }

    fn on_route(ir: &Self::Ir, route: &mut Route, _: &EmitAt<'_>) {
        route.typed_per_filter_config.insert(NAME.to_owned(), exception(ir.as_ref()));
    }
}

impl ListenerFeature for Buffer {
    fn http_filter(&self) -> Option<Configured> {
        Some(((Stage::Buffer, NAME), pack_any(limit(self))))
    }
}

fn exception(buffer: Option<&Buffer>) -> Any {
    let choice = buffer.map(limit).map_or(Override::Disabled(true), Override::Buffer);
    pack_any(envoy::BufferPerRoute { r#override: Some(choice) })
}

fn limit(buffer: &Buffer) -> envoy::Buffer {
    envoy::Buffer { max_request_bytes: uint32(Some(buffer.max_request_bytes)) }
}
