//! Plain settings of the connection manager and its router. What is unset stays as fleetgate has it.

use core::net::IpAddr;

use envoy_types::pb::envoy::config::core::v3::http1_protocol_options::HeaderKeyFormat;
use envoy_types::pb::envoy::config::core::v3::http1_protocol_options::header_key_format::{HeaderFormat, ProperCaseWords};
use envoy_types::pb::envoy::config::core::v3::{CidrRange, Http2ProtocolOptions, TypedExtensionConfig};
use envoy_types::pb::envoy::extensions::filters::http::router::v3::Router;
use envoy_types::pb::envoy::extensions::filters::network::http_connection_manager::v3::http_connection_manager::{
    InternalAddressConfig, SetCurrentClientCertDetails, StripPortMode,
};
use envoy_types::pb::envoy::extensions::filters::network::http_connection_manager::v3::{
    HttpConnectionManager, RequestIdExtension,
};
use envoy_types::pb::envoy::extensions::http::header_formatters::preserve_case::v3::PreserveCaseFormatterConfig;
use envoy_types::pb::envoy::extensions::request_id::uuid::v3::UuidRequestIdConfig;
use envoy_types::util::pack_any;

use super::ListenerFeature;
use crate::envoy::{boolean, go_duration, uint32};
use crate::features::values::{at_most_one_of, check_line};
use crate::model::options::connection_manager::{Cidr, ConnectionSettings, ServerHeader};
use crate::model::options::http_listener::RouterOptions;
use crate::model::options::shared::Upgrade;
use crate::resolve::RuleCx;

impl ListenerFeature for ConnectionSettings {
    fn check(&self, cx: &mut RuleCx<'_, '_>, field: &str) {
        check_line(cx, format!("{field}.via"), &self.via);
        check_line(cx, format!("{field}.serverName"), &self.server_name);
        let host = self.default_host_for_http10.as_deref().unwrap_or_default();
        check_line(cx, format!("{field}.defaultHostForHttp10"), host);
        at_most_one_of(
            cx,
            field,
            ["properCaseHeaderKeyFormat", "preserveCaseHeaderKeyFormat"],
            header_formats(self),
        );
        let ranges = self.internal_address_config.iter().flat_map(|config| &config.cidr_ranges);
        for (index, _) in ranges.enumerate().filter(|(_, range)| !is_range(range)) {
            let field = format!("{field}.internalAddressConfig.cidrRanges[{index}]");
            cx.refuse(field, "is no range of addresses", "give an IP address, and a length that fits it");
        }
    }

    fn on_connection_manager(&self, manager: &mut HttpConnectionManager) {
        limits(self, manager);
        protocols(self, manager);
        clients(self, manager);
        messages(self, manager);
    }
}

impl ListenerFeature for RouterOptions {
    fn on_router(&self, router: &mut Router) {
        router.suppress_envoy_headers = self.suppress_envoy_headers;
        router.dynamic_stats = boolean(self.dynamic_stats);
    }
}

fn is_range(range: &Cidr) -> bool {
    let length = range.prefix_len.unwrap_or_default().0;
    range.address_prefix.parse::<IpAddr>().is_ok_and(|address| address.is_ipv6() || length <= 32)
}

fn limits(own: &ConnectionSettings, manager: &mut HttpConnectionManager) {
    manager.stream_idle_timeout = go_duration(own.stream_idle_timeout).or(manager.stream_idle_timeout);
    manager.request_timeout = go_duration(own.request_timeout);
    manager.request_headers_timeout = go_duration(own.request_headers_timeout);
    manager.drain_timeout = go_duration(own.drain_timeout);
    manager.delayed_close_timeout = go_duration(own.delayed_close_timeout);
    manager.max_request_headers_kb = uint32(own.max_request_headers_kb);
    let common = manager.common_http_protocol_options.get_or_insert_default();
    common.idle_timeout = go_duration(own.idle_timeout);
    common.max_connection_duration = go_duration(own.max_connection_duration);
    common.max_stream_duration = go_duration(own.max_stream_duration);
    common.max_headers_count = uint32(own.max_headers_count);
    common.max_requests_per_connection = uint32(own.max_requests_per_connection);
    common.headers_with_underscores_action = own.headers_with_underscores_action as i32;
}

fn protocols(own: &ConnectionSettings, manager: &mut HttpConnectionManager) {
    manager.codec_type = own.codec_type as i32;
    manager.proxy_100_continue = own.proxy100_continue;
    for upgrade in &mut manager.upgrade_configs {
        upgrade.enabled = boolean(Upgrade::websockets(&own.upgrades));
    }
    let http1 = manager.http_protocol_options.get_or_insert_default();
    http1.accept_http_10 = own.accept_http10.unwrap_or(http1.accept_http_10);
    if let Some(host) = &own.default_host_for_http10 {
        http1.default_host_for_http_10.clone_from(host);
    }
    http1.allow_chunked_length = own.allow_chunked_length;
    http1.enable_trailers = own.enable_trailers;
    let format = header_formats(own).into_iter().find(Option::is_some);
    http1.header_key_format = format.map(|header_format| HeaderKeyFormat { header_format });
    manager.http2_protocol_options = own.http2_protocol_options.as_ref().map(|http2| Http2ProtocolOptions {
        max_concurrent_streams: uint32(http2.max_concurrent_streams),
        initial_stream_window_size: uint32(http2.initial_stream_window_size),
        initial_connection_window_size: uint32(http2.initial_connection_window_size),
        override_stream_error_on_invalid_http_message: boolean(
            http2.override_stream_error_on_invalid_http_message,
        ),
        ..Http2ProtocolOptions::default()
    });
}

fn header_formats(own: &ConnectionSettings) -> [Option<HeaderFormat>; 2] {
    let preserving = || TypedExtensionConfig {
        name: "preserve_case".to_owned(),
        typed_config: Some(pack_any(PreserveCaseFormatterConfig::default())),
    };
    [
        own.proper_case_header_key_format.then_some(HeaderFormat::ProperCaseWords(ProperCaseWords {})),
        own.preserve_case_header_key_format.then(preserving).map(HeaderFormat::StatefulFormatter),
    ]
}

/// Who a client is, and what backends are told of that.
fn clients(own: &ConnectionSettings, manager: &mut HttpConnectionManager) {
    manager.use_remote_address = boolean(own.use_remote_address).or(manager.use_remote_address);
    manager.xff_num_trusted_hops = own.xff_num_trusted_hops;
    manager.skip_xff_append = own.skip_xff_append;
    manager.append_x_forwarded_port = own.append_x_forwarded_port;
    let range = |one: &Cidr| CidrRange {
        address_prefix: one.address_prefix.clone(),
        prefix_len: uint32(one.prefix_len),
    };
    manager.internal_address_config =
        own.internal_address_config.as_ref().map(|config| InternalAddressConfig {
            unix_sockets: config.unix_sockets,
            cidr_ranges: config.cidr_ranges.iter().map(range).collect(),
        });
    manager.forward_client_cert_details = own.forward_client_cert_details as i32;
    manager.set_current_client_cert_details =
        own.set_current_client_cert_details.as_ref().map(|details| SetCurrentClientCertDetails {
            subject: boolean(details.subject),
            cert: details.cert,
            chain: details.chain,
            dns: details.dns,
            uri: details.uri,
            ..SetCurrentClientCertDetails::default()
        });
}

/// What is changed in each request and response.
fn messages(own: &ConnectionSettings, manager: &mut HttpConnectionManager) {
    manager.via.clone_from(&own.via);
    manager.server_name.clone_from(&own.server_name);
    let by_name = (!own.server_name.is_empty()).then_some(ServerHeader::Overwrite);
    if let Some(transformation) = own.server_header_transformation.or(by_name) {
        manager.server_header_transformation = transformation as i32;
    }
    manager.generate_request_id = boolean(own.generate_request_id);
    manager.preserve_external_request_id = own.preserve_external_request_id;
    manager.request_id_extension = own.uuid_request_id_config.as_ref().map(|ids| RequestIdExtension {
        typed_config: Some(pack_any(UuidRequestIdConfig {
            pack_trace_reason: boolean(ids.pack_trace_reason),
            use_request_id_for_trace_sampling: boolean(ids.use_request_id_for_trace_sampling),
        })),
    });
    manager.strip_port_mode = own.strip_any_host_port.then_some(StripPortMode::StripAnyHostPort(true));
    manager.normalize_path = boolean(own.normalize_path).or(manager.normalize_path);
    manager.merge_slashes = own.merge_slashes;
    manager.path_with_escaped_slashes_action = own.path_with_escaped_slashes_action as i32;
}
