//! gRPC for clients that do not speak it: gRPC-Web, and JSON.

use envoy_types::pb::envoy::extensions::filters::http::grpc_json_transcoder::v3::GrpcJsonTranscoder;
use envoy_types::pb::envoy::extensions::filters::http::grpc_json_transcoder::v3::grpc_json_transcoder::{
    DescriptorSet, PrintOptions,
};
use envoy_types::pb::envoy::extensions::filters::http::grpc_web::v3 as envoy;
use envoy_types::pb::envoy::extensions::filters::network::http_connection_manager::v3::HttpConnectionManager;
use envoy_types::pb::google::protobuf::Any;
use envoy_types::util::pack_any;

use super::{ListenerFeature, own_filter};
use crate::features::values::one_of;
use crate::features::{Configured, Stage};
use crate::model::options::http_listener::{GrpcWeb, Transcoder};
use crate::resolve::RuleCx;

const TRANSCODER: &str = "envoy.filters.http.grpc_json_transcoder";

impl ListenerFeature for GrpcWeb {
    fn http_filter(&self) -> Option<Configured> {
        (!self.disable).then(|| ((Stage::Grpc, "envoy.filters.http.grpc_web"), pack_any(envoy::GrpcWeb {})))
    }
}

impl ListenerFeature for Transcoder {
    fn check(&self, cx: &mut RuleCx<'_, '_>, field: &str) {
        one_of(cx, field, ["protoDescriptor", "protoDescriptorBin"], descriptors(self));
        if self.services.is_empty() {
            cx.refuse(format!("{field}.services"), "is empty", "name the services, with their packages");
        }
    }

    /// Where the new path chooses the route, it must be there before tables are walked and the route's guards run.
    fn on_connection_manager(&self, manager: &mut HttpConnectionManager) {
        if !self.match_incoming_request_route {
            manager.http_filters.push(own_filter(TRANSCODER, transcoder(self)));
        }
    }

    fn http_filter(&self) -> Option<Configured> {
        self.match_incoming_request_route.then(|| ((Stage::Grpc, TRANSCODER), transcoder(self)))
    }
}

fn descriptors(own: &Transcoder) -> [Option<DescriptorSet>; 2] {
    [
        own.proto_descriptor.clone().map(DescriptorSet::ProtoDescriptor),
        own.proto_descriptor_bin.clone().map(|bytes| DescriptorSet::ProtoDescriptorBin(bytes.0)),
    ]
}

fn transcoder(own: &Transcoder) -> Any {
    pack_any(GrpcJsonTranscoder {
        descriptor_set: descriptors(own).into_iter().flatten().next(),
        services: own.services.clone(),
        print_options: Some(PrintOptions {
            add_whitespace: own.print_options.add_whitespace,
            always_print_primitive_fields: own.print_options.always_print_primitive_fields,
            always_print_enums_as_ints: own.print_options.always_print_enums_as_ints,
            preserve_proto_field_names: own.print_options.preserve_proto_field_names,
            ..PrintOptions::default()
        }),
        match_incoming_request_route: own.match_incoming_request_route,
        ignored_query_parameters: own.ignored_query_parameters.clone(),
        auto_mapping: own.auto_mapping,
        ignore_unknown_query_parameters: own.ignore_unknown_query_parameters,
        convert_grpc_status: own.convert_grpc_status,
        ..GrpcJsonTranscoder::default()
    })
}
