//! The HTTP that a cluster is spoken to in.

use envoy_types::pb::envoy::config::cluster::v3::Cluster;
use envoy_types::pb::envoy::config::core::v3::http1_protocol_options::HeaderKeyFormat;
use envoy_types::pb::envoy::config::core::v3::http1_protocol_options::header_key_format::{
    HeaderFormat, ProperCaseWords,
};
use envoy_types::pb::envoy::config::core::v3::{
    Http1ProtocolOptions, Http2ProtocolOptions, HttpProtocolOptions as CommonOptions, TypedExtensionConfig,
};
use envoy_types::pb::envoy::extensions::http::header_formatters::preserve_case::v3::PreserveCaseFormatterConfig;
use envoy_types::pb::envoy::extensions::upstreams::http::v3::HttpProtocolOptions;
use envoy_types::pb::envoy::extensions::upstreams::http::v3::http_protocol_options::explicit_http_config::ProtocolConfig;
use envoy_types::pb::envoy::extensions::upstreams::http::v3::http_protocol_options::{
    ExplicitHttpConfig, UpstreamProtocolOptions, UseDownstreamHttpConfig,
};
use envoy_types::util::pack_any;
use prost::Name;

use crate::envoy::{boolean, go_duration, uint32};
use crate::ir::UpstreamProtocol;
use crate::model::upstream::{ConnectionConfig, Http1Options, ProtocolSelection, UpstreamSpec};

pub(super) fn write(cluster: &mut Cluster, spec: &UpstreamSpec, protocol: UpstreamProtocol) {
    let http1 = http1(&spec.connection_config.http1_protocol_options);
    let only = |config| {
        UpstreamProtocolOptions::ExplicitHttpConfig(ExplicitHttpConfig { protocol_config: Some(config) })
    };
    let is_http = matches!(protocol, UpstreamProtocol::Http1 | UpstreamProtocol::Http2);
    let chosen = match (spec.protocol_selection, protocol) {
        // A cluster of bytes may still have a health check in gRPC.
        _ if !is_http && !spec.use_http2 => return,
        (ProtocolSelection::UseDownstreamProtocol, _) => {
            UpstreamProtocolOptions::UseDownstreamProtocolConfig(UseDownstreamHttpConfig {
                http_protocol_options: Some(http1),
                http2_protocol_options: Some(http2(spec)),
                http3_protocol_options: None,
            })
        }
        (_, UpstreamProtocol::Http1) => only(ProtocolConfig::HttpProtocolOptions(http1)),
        _ => only(ProtocolConfig::Http2ProtocolOptions(http2(spec))),
    };
    let options = HttpProtocolOptions {
        common_http_protocol_options: common(&spec.connection_config),
        upstream_protocol_options: Some(chosen),
        ..HttpProtocolOptions::default()
    };
    cluster.typed_extension_protocol_options.insert(HttpProtocolOptions::full_name(), pack_any(options));
}

fn common(config: &ConnectionConfig) -> Option<CommonOptions> {
    let given = &config.common_http_protocol_options;
    let options = CommonOptions {
        idle_timeout: go_duration(given.idle_timeout),
        max_headers_count: uint32(given.max_headers_count),
        max_stream_duration: go_duration(given.max_stream_duration),
        headers_with_underscores_action: given.headers_with_underscores_action as i32,
        max_requests_per_connection: uint32(config.max_requests_per_connection.filter(|most| *most > 0)),
        ..CommonOptions::default()
    };
    (options != CommonOptions::default()).then_some(options)
}

fn http1(given: &Http1Options) -> Http1ProtocolOptions {
    let proper =
        given.proper_case_header_key_format.then_some(HeaderFormat::ProperCaseWords(ProperCaseWords {}));
    let preserved = given.preserve_case_header_key_format.then(|| {
        HeaderFormat::StatefulFormatter(TypedExtensionConfig {
            name: "preserve_case".to_owned(),
            typed_config: Some(pack_any(PreserveCaseFormatterConfig::default())),
        })
    });
    Http1ProtocolOptions {
        enable_trailers: given.enable_trailers,
        header_key_format: proper.or(preserved).map(|format| HeaderKeyFormat { header_format: Some(format) }),
        override_stream_error_on_invalid_http_message: boolean(
            given.override_stream_error_on_invalid_http_message,
        ),
        ..Http1ProtocolOptions::default()
    }
}

fn http2(spec: &UpstreamSpec) -> Http2ProtocolOptions {
    Http2ProtocolOptions {
        initial_stream_window_size: uint32(spec.initial_stream_window_size),
        initial_connection_window_size: uint32(spec.initial_connection_window_size),
        max_concurrent_streams: uint32(spec.max_concurrent_streams),
        override_stream_error_on_invalid_http_message: boolean(
            spec.override_stream_error_on_invalid_http_message,
        ),
        ..Http2ProtocolOptions::default()
    }
}
