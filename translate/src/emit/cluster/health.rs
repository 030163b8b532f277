//! Health checks and outlier detection of a cluster.

use envoy_types::pb::envoy::config::cluster::v3::{Cluster, OutlierDetection};
use envoy_types::pb::envoy::config::core::v3::header_value_option::HeaderAppendAction;
use envoy_types::pb::envoy::config::core::v3::health_check::{
    GrpcHealthCheck, HealthChecker, HttpHealthCheck, Payload, TcpHealthCheck, TlsOptions, payload,
};
use envoy_types::pb::envoy::config::core::v3::{HeaderValue, HeaderValueOption, HealthCheck};
use envoy_types::pb::envoy::r#type::matcher::v3::StringMatcher;
use envoy_types::pb::envoy::r#type::matcher::v3::string_matcher::MatchPattern;
use envoy_types::pb::envoy::r#type::v3::{CodecClientType, Int64Range};

use super::period;
use crate::backends::tls::Tls;
use crate::envoy::{boolean, go_duration, uint32};
use crate::model::upstream::{self, CheckHeader, Host, HttpCheck, UpstreamSpec};

/// `name` is that of the Upstream.
pub(super) fn write(cluster: &mut Cluster, spec: &UpstreamSpec, name: &str, tls: Option<&Tls>) {
    // Envoy would ask for the cluster's name, whose slashes servers refuse.
    let host = spec.static_hosts().iter().find_map(Host::name).unwrap_or(name);
    cluster.health_checks = spec.health_checks.iter().map(|given| check(given, host, tls)).collect();
    cluster.outlier_detection = spec.outlier_detection.as_ref().map(outliers);
    cluster.ignore_health_on_host_removal = spec.ignore_health_on_host_removal;
}

fn check(given: &upstream::HealthCheck, host: &str, tls: Option<&Tls>) -> HealthCheck {
    // A check may speak another HTTP than requests do.
    let own_alpn = given.http_health_check.as_ref().filter(|_| tls.is_some_and(|tls| tls.alpn.is_empty()));
    let alpn = own_alpn.map(|http| if http.use_http2 { "h2" } else { "http/1.1" });
    HealthCheck {
        timeout: period(Some(given.timeout)),
        interval: period(Some(given.interval)),
        unhealthy_threshold: uint32(Some(given.unhealthy_threshold)),
        healthy_threshold: uint32(Some(given.healthy_threshold)),
        initial_jitter: go_duration(given.initial_jitter),
        interval_jitter: go_duration(given.interval_jitter),
        interval_jitter_percent: given.interval_jitter_percent.unwrap_or_default(),
        reuse_connection: boolean(given.reuse_connection),
        no_traffic_interval: period(given.no_traffic_interval),
        unhealthy_interval: period(given.unhealthy_interval),
        unhealthy_edge_interval: period(given.unhealthy_edge_interval),
        healthy_edge_interval: period(given.healthy_edge_interval),
        tls_options: alpn.map(|alpn| TlsOptions { alpn_protocols: vec![alpn.to_owned()] }),
        health_checker: checker(given, host),
        ..HealthCheck::default()
    }
}

fn checker(given: &upstream::HealthCheck, host: &str) -> Option<HealthChecker> {
    if let Some(tcp) = &given.tcp_health_check {
        let bytes =
            |given: &upstream::Payload| Payload { payload: Some(payload::Payload::Text(given.text.clone())) };
        return Some(HealthChecker::TcpHealthCheck(TcpHealthCheck {
            send: tcp.send.as_ref().map(bytes),
            receive: tcp.receive.iter().map(bytes).collect(),
            proxy_protocol_config: None,
        }));
    }
    if let Some(grpc) = &given.grpc_health_check {
        return Some(HealthChecker::GrpcHealthCheck(GrpcHealthCheck {
            service_name: grpc.service_name.clone(),
            authority: grpc.authority.as_deref().unwrap_or(host).to_owned(),
            initial_metadata: grpc.initial_metadata.iter().map(header).collect(),
        }));
    }
    given.http_health_check.as_ref().map(|given| HealthChecker::HttpHealthCheck(http(given, host)))
}

fn http(given: &HttpCheck, host: &str) -> HttpHealthCheck {
    let begins =
        |name| StringMatcher { match_pattern: Some(MatchPattern::Prefix(name)), ..StringMatcher::default() };
    let statuses =
        given.expected_statuses.iter().map(|range| Int64Range { start: range.start.0, end: range.end.0 });
    HttpHealthCheck {
        host: given.host.as_deref().unwrap_or(host).to_owned(),
        path: given.path.clone(),
        method: given.method as i32,
        service_name_matcher: given.service_name.clone().filter(|name| !name.is_empty()).map(begins),
        request_headers_to_add: given.request_headers_to_add.iter().map(header).collect(),
        request_headers_to_remove: given.request_headers_to_remove.clone(),
        expected_statuses: statuses.collect(),
        codec_client_type: if given.use_http2 { CodecClientType::Http2 } else { CodecClientType::Http1 }
            .into(),
        ..HttpHealthCheck::default()
    }
}

/// Its value is plain text: formatters could send the proxy's environment to a host.
fn header(CheckHeader { header, append }: &CheckHeader) -> HeaderValueOption {
    let action = match append {
        Some(false) => HeaderAppendAction::OverwriteIfExistsOrAdd,
        _ => HeaderAppendAction::AppendIfExistsOrAdd,
    };
    let (key, value) = (header.key.clone(), header.value.replace('%', "%%"));
    HeaderValueOption {
        header: Some(HeaderValue { key, value, ..HeaderValue::default() }),
        append_action: action.into(),
        ..HeaderValueOption::default()
    }
}

fn outliers(given: &upstream::OutlierDetection) -> OutlierDetection {
    OutlierDetection {
        interval: period(given.interval),
        base_ejection_time: period(given.base_ejection_time),
        split_external_local_origin_errors: given.split_external_local_origin_errors,
        consecutive_5xx: uint32(given.consecutive_5xx),
        max_ejection_percent: uint32(given.max_ejection_percent),
        enforcing_consecutive_5xx: uint32(given.enforcing_consecutive_5xx),
        enforcing_success_rate: uint32(given.enforcing_success_rate),
        success_rate_minimum_hosts: uint32(given.success_rate_minimum_hosts),
        success_rate_request_volume: uint32(given.success_rate_request_volume),
        success_rate_stdev_factor: uint32(given.success_rate_stdev_factor),
        consecutive_gateway_failure: uint32(given.consecutive_gateway_failure),
        enforcing_consecutive_gateway_failure: uint32(given.enforcing_consecutive_gateway_failure),
        consecutive_local_origin_failure: uint32(given.consecutive_local_origin_failure),
        enforcing_consecutive_local_origin_failure: uint32(given.enforcing_consecutive_local_origin_failure),
        enforcing_local_origin_success_rate: uint32(given.enforcing_local_origin_success_rate),
        ..OutlierDetection::default()
    }
}
