//! What a port does with all its connections and requests: features of ListenerOptions and HttpListenerOptions.
//!
//! They are neither merged nor kept, so most are just their option's type. One that follows references has a type of its
//! own. To add one: implement [`ListenerFeature`], and give it a line in the reader of its kind.

mod access_log;
mod collector;
mod connection_limits;
mod connection_manager;
mod early_headers;
mod grpc;
mod gzip;
mod health_check;
mod log_filter;
mod proxy_protocol;
mod sockets;
mod tracing;

use envoy_types::pb::envoy::config::listener::v3::{FilterChain, Listener};
use envoy_types::pb::envoy::extensions::filters::http::router::v3::Router;
use envoy_types::pb::envoy::extensions::filters::network::http_connection_manager::v3::http_filter::ConfigType;
use envoy_types::pb::envoy::extensions::filters::network::http_connection_manager::v3::{
    HttpConnectionManager, HttpFilter,
};
use envoy_types::pb::envoy::extensions::filters::network::tcp_proxy::v3::TcpProxy;
use envoy_types::pb::google::protobuf::Any;

use super::Configured;
use crate::ir::Limits;
use crate::model::options::FIELD;
use crate::model::options::http_listener::HttpListenerOptions;
use crate::model::options::listener::ListenerOptions;
use crate::resolve::RuleCx;

/// One thing that a port does. The hooks after `check` are pure.
pub(crate) trait ListenerFeature {
    /// Tells what is wrong with it at a field; then it is left out.
    fn check(&self, _cx: &mut RuleCx<'_, '_>, _field: &str) {}

    /// Writes the listener, which has its filter chains.
    fn on_listener(&self, _listener: &mut Listener) {}

    /// Writes a filter chain that ends in a connection manager.
    fn on_http_chain(&self, _chain: &mut FilterChain) {}

    /// Writes a connection manager. Its filters so far are those that run before a route is chosen.
    fn on_connection_manager(&self, _manager: &mut HttpConnectionManager) {}

    /// Writes the last of its filters.
    fn on_router(&self, _router: &mut Router) {}

    /// Writes what serves a TCPRoute or TLSRoute.
    fn on_tcp_proxy(&self, _proxy: &mut TcpProxy) {}

    /// A filter beside the listener: it comes, changes and goes without closing a connection.
    fn http_filter(&self) -> Option<Configured> {
        None
    }

    /// How rate limits of routes and virtual hosts count.
    fn limits(&self) -> Option<Limits> {
        None
    }
}

/// Those of a port, in the order in which they write.
pub(crate) type ListenerFeatures = Vec<Box<dyn ListenerFeature>>;

/// The features of a ListenerOption. `cx` is of that object.
pub(crate) fn of_listener(cx: &mut RuleCx<'_, '_>, options: &ListenerOptions) -> ListenerFeatures {
    let mut all = Reader { cx, features: Vec::new() };
    for (name, logs, of_listener) in [
        ("accessLoggingService", &options.access_logging_service, false),
        ("listenerAccessLoggingService", &options.listener_access_logging_service, true),
    ] {
        for (index, log) in logs.iter().flat_map(|logs| &logs.access_log).enumerate() {
            all.read(&format!("{name}.accessLog[{index}]"), |cx, field| {
                access_log::read(cx, field, log, of_listener)
            });
        }
    }
    all.take("proxyProtocol", options.proxy_protocol.clone());
    all.take("socketOptions", Some(options.socket_options.clone()));
    all.take(
        "perConnectionBufferLimitBytes",
        options.per_connection_buffer_limit_bytes.map(sockets::BufferLimit),
    );
    all.take("connectionBalanceConfig", options.connection_balance_config.clone());
    all.take("tcpStats", options.tcp_stats.then_some(sockets::TcpStats));
    all.features
}

/// The features of an HttpListenerOption for the Gateway of a name. `cx` is of that object.
pub(crate) fn of_http_listener(
    cx: &mut RuleCx<'_, '_>,
    options: &HttpListenerOptions,
    gateway: &str,
) -> ListenerFeatures {
    let mut all = Reader { cx, features: Vec::new() };
    if let Some(settings) = &options.http_connection_manager_settings {
        all.take("httpConnectionManagerSettings", Some(settings.clone()));
        all.read("httpConnectionManagerSettings.earlyHeaderManipulation", |cx, field| {
            early_headers::read(cx, field, settings.early_header_manipulation.as_ref()?)
        });
        all.read("httpConnectionManagerSettings.tracing", |cx, field| {
            tracing::read(cx, field, settings.tracing.as_ref()?, gateway)
        });
    }
    all.take("healthCheck", options.health_check.clone());
    all.take("buffer", options.buffer.clone());
    all.take("csrf", options.csrf.clone());
    all.take("httpLocalRatelimit", options.http_local_ratelimit.clone());
    all.take("connectionLimit", options.connection_limit.clone());
    all.take("networkLocalRatelimit", options.network_local_ratelimit.clone().map(connection_limits::Rate));
    all.take("gzip", options.gzip.clone());
    all.take("grpcWeb", options.grpc_web.clone());
    all.take("grpcJsonTranscoder", options.grpc_json_transcoder.clone());
    all.take("router", options.router.clone());
    all.features
}

/// Collects the features that have no fault.
struct Reader<'r, 'a, 'b> {
    cx: &'r mut RuleCx<'a, 'b>,
    features: ListenerFeatures,
}

impl Reader<'_, '_, '_> {
    fn take(&mut self, name: &str, feature: Option<impl ListenerFeature + 'static>) {
        self.read(name, |_, _| feature);
    }

    fn read<F: ListenerFeature + 'static>(
        &mut self,
        name: &str,
        read: impl FnOnce(&mut RuleCx<'_, '_>, &str) -> Option<F>,
    ) {
        let (field, problems) = (format!("{FIELD}.{name}"), self.cx.problems.len());
        let Some(feature) = read(self.cx, &field) else { return };
        feature.check(self.cx, &field);
        if self.cx.problems.len() == problems {
            self.features.push(Box::new(feature));
        }
    }
}

/// A filter in the connection manager itself.
fn own_filter(name: &str, config: Any) -> HttpFilter {
    HttpFilter {
        name: name.to_owned(),
        config_type: Some(ConfigType::TypedConfig(config)),
        ..HttpFilter::default()
    }
}
