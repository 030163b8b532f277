//! An access log, into a file or to a gRPC service.

use envoy_types::pb::envoy::config::accesslog::v3 as envoy;
use envoy_types::pb::envoy::config::accesslog::v3::access_log::ConfigType;
use envoy_types::pb::envoy::config::core::v3::substitution_format_string::Format;
use envoy_types::pb::envoy::config::core::v3::{ApiVersion, SubstitutionFormatString, TypedExtensionConfig};
use envoy_types::pb::envoy::config::listener::v3::Listener;
use envoy_types::pb::envoy::extensions::access_loggers::file::v3::FileAccessLog;
use envoy_types::pb::envoy::extensions::access_loggers::grpc::v3::{
    CommonGrpcAccessLogConfig, HttpGrpcAccessLogConfig, TcpGrpcAccessLogConfig,
};
use envoy_types::pb::envoy::extensions::filters::network::http_connection_manager::v3::HttpConnectionManager;
use envoy_types::pb::envoy::extensions::filters::network::tcp_proxy::v3::TcpProxy;
use envoy_types::pb::envoy::extensions::formatter::req_without_query::v3::ReqWithoutQuery;
use envoy_types::pb::google::protobuf::Any;
use envoy_types::util::pack_any;
use prost::Message;
use serde_json::Value;

use super::collector::Collector;
use super::{ListenerFeature, log_filter};
use crate::envoy::{inline, ordered};
use crate::features::values::{at_most_one_of, check_format, check_given, one_of};
use crate::model::options::access_log::{AccessLog, FileSink, GrpcSink};
use crate::resolve::RuleCx;
use crate::resolve::backend_ref::Speak;

/// `FileAccessLog.log_format`
const LOG_FORMAT: u32 = 5;
/// `SubstitutionFormatString.json_format`
const JSON_FORMAT: u32 = 2;

pub(super) struct Log {
    /// True if it is of all connections; otherwise of what routes take.
    of_listener: bool,
    requests: envoy::AccessLog,
    connections: envoy::AccessLog,
}

/// Name and configuration of a logger: for requests, and for connections.
type Sinks = [(&'static str, Any); 2];

pub(super) fn read(cx: &mut RuleCx<'_, '_>, field: &str, log: &AccessLog, of_listener: bool) -> Option<Log> {
    let filter =
        log.filter.as_ref().map(|filter| log_filter::read(cx, &format!("{field}.filter"), filter, 0));
    let sinks = [
        log.file_sink.as_ref().map(|sink| file(cx, &format!("{field}.fileSink"), sink)),
        log.grpc_service.as_ref().map(|sink| grpc(cx, &format!("{field}.grpcService"), sink)),
    ];
    let sinks = one_of(cx, field, ["fileSink", "grpcService"], sinks)??;
    let [requests, connections] = sinks.map(|(name, config)| envoy::AccessLog {
        name: format!("envoy.access_loggers.{name}"),
        filter: filter.clone(),
        config_type: Some(ConfigType::TypedConfig(config)),
    });
    Some(Log { of_listener, requests, connections })
}

impl ListenerFeature for Log {
    fn on_listener(&self, listener: &mut Listener) {
        listener.access_log.extend(self.of_listener.then(|| self.connections.clone()));
    }

    fn on_connection_manager(&self, manager: &mut HttpConnectionManager) {
        manager.access_log.extend((!self.of_listener).then(|| self.requests.clone()));
    }

    fn on_tcp_proxy(&self, proxy: &mut TcpProxy) {
        proxy.access_log.extend((!self.of_listener).then(|| self.connections.clone()));
    }
}

fn file(cx: &mut RuleCx<'_, '_>, field: &str, sink: &FileSink) -> Option<Sinks> {
    check_given(cx, format!("{field}.path"), &sink.path);
    let text = sink.string_format.as_ref().filter(|text| !text.is_empty()).map(|text| {
        check_format(cx, format!("{field}.stringFormat"), text);
        let format = Some(Format::TextFormatSource(inline(text)));
        SubstitutionFormatString { format, ..formatters(text) }.encode_to_vec()
    });
    let json = sink.json_format.as_ref().map(|fields| {
        let whole = Value::Object(fields.clone());
        check_json(cx, &format!("{field}.jsonFormat"), &whole);
        let format = ordered::field(JSON_FORMAT, ordered::structure(&ordered::of_json(fields)));
        [format, formatters(&whole.to_string()).encode_to_vec()].concat()
    });
    let mut config = pack_any(FileAccessLog { path: sink.path.clone(), access_log_format: None });
    if let Some(format) = at_most_one_of(cx, field, ["stringFormat", "jsonFormat"], [text, json]) {
        config.value.extend(ordered::field(LOG_FORMAT, format));
    }
    Some([("file", config.clone()), ("file", config)])
}

/// One command that k8sgateway has is not built into Envoy.
fn formatters(format: &str) -> SubstitutionFormatString {
    let extension = format.contains("%REQ_WITHOUT_QUERY").then(|| TypedExtensionConfig {
        name: "envoy.formatter.req_without_query".to_owned(),
        typed_config: Some(pack_any(ReqWithoutQuery {})),
    });
    SubstitutionFormatString { formatters: extension.into_iter().collect(), ..Default::default() }
}

fn check_json(cx: &mut RuleCx<'_, '_>, field: &str, value: &Value) {
    match value {
        Value::String(text) => check_format(cx, field.to_owned(), text),
        Value::Array(items) => items.iter().for_each(|item| check_json(cx, field, item)),
        Value::Object(all) => {
            all.iter().for_each(|(name, one)| check_json(cx, &format!("{field}.{name}"), one))
        }
        _ => {}
    }
}

fn grpc(cx: &mut RuleCx<'_, '_>, field: &str, sink: &GrpcSink) -> Option<Sinks> {
    check_given(cx, format!("{field}.logName"), &sink.log_name);
    let field = format!("{field}.staticClusterName");
    let common_config = Some(CommonGrpcAccessLogConfig {
        log_name: sink.log_name.clone(),
        grpc_service: Some(Collector::named(cx, &field, &sink.static_cluster_name, Speak::Grpc)?.grpc()),
        transport_api_version: ApiVersion::V3.into(),
        ..CommonGrpcAccessLogConfig::default()
    });
    let requests = HttpGrpcAccessLogConfig {
        common_config: common_config.clone(),
        additional_request_headers_to_log: sink.additional_request_headers_to_log.clone(),
        additional_response_headers_to_log: sink.additional_response_headers_to_log.clone(),
        additional_response_trailers_to_log: sink.additional_response_trailers_to_log.clone(),
    };
    Some([
        ("http_grpc", pack_any(requests)),
        ("tcp_grpc", pack_any(TcpGrpcAccessLogConfig { common_config })),
    ])
}
