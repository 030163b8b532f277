//! `httpConnectionManagerSettings` of an HttpListenerOption.

use super::shared::{HeaderToAdd, TracePercentages, Upgrade, UpstreamRef};
use crate::model::{GoDuration, Within, api, api_enums, at_most_one};

/// Fields that say where spans go.
pub(crate) const TRACERS: [&str; 3] = ["zipkinConfig", "datadogConfig", "openTelemetryConfig"];

api! {
    /// Settings of Envoy's HTTP connection manager, by their names there.
    #[serde(default)]
    struct ConnectionSettings {
        skip_xff_append: bool,
        via: String,
        xff_num_trusted_hops: u32,
        /// True if unset.
        use_remote_address: Option<bool>,
        generate_request_id: Option<bool>,
        preserve_external_request_id: bool,
        uuid_request_id_config: Option<RequestIds>,
        proxy100_continue: bool,
        /// 1h if unset.
        stream_idle_timeout: Option<GoDuration>,
        idle_timeout: Option<GoDuration>,
        request_timeout: Option<GoDuration>,
        request_headers_timeout: Option<GoDuration>,
        drain_timeout: Option<GoDuration>,
        delayed_close_timeout: Option<GoDuration>,
        max_connection_duration: Option<GoDuration>,
        max_stream_duration: Option<GoDuration>,
        max_request_headers_kb: Option<Within<1, 8192>>,
        max_headers_count: Option<Within<1>>,
        max_requests_per_connection: Option<u32>,
        server_name: String,
        /// If unset: OVERWRITE with a serverName, else PASS_THROUGH.
        server_header_transformation: Option<ServerHeader>,
        strip_any_host_port: bool,
        /// True if unset.
        accept_http10: Option<bool>,
        default_host_for_http10: Option<String>,
        allow_chunked_length: bool,
        enable_trailers: bool,
        proper_case_header_key_format: bool,
        preserve_case_header_key_format: bool,
        forward_client_cert_details: ClientCertForwarding,
        set_current_client_cert_details: Option<ClientCertDetails>,
        upgrades: Vec<Upgrade>,
        headers_with_underscores_action: Underscores,
        path_with_escaped_slashes_action: EscapedSlashes,
        codec_type: Codec,
        merge_slashes: bool,
        /// True if unset.
        normalize_path: Option<bool>,
        http2_protocol_options: Option<Http2Options>,
        internal_address_config: Option<InternalAddresses>,
        append_x_forwarded_port: bool,
        /// Done before a route is chosen.
        early_header_manipulation: Option<EarlyHeaders>,
        tracing: Option<Tracing>,
    }

    struct RequestIds {
        pack_trace_reason: Option<bool>,
        use_request_id_for_trace_sampling: Option<bool>,
    }

    #[serde(default)]
    struct ClientCertDetails {
        subject: Option<bool>,
        cert: bool,
        chain: bool,
        dns: bool,
        uri: bool,
    }

    struct Http2Options {
        max_concurrent_streams: Option<Within<1, 2_147_483_647>>,
        initial_stream_window_size: Option<Within<65_535, 2_147_483_647>>,
        initial_connection_window_size: Option<Within<65_535, 2_147_483_647>>,
        override_stream_error_on_invalid_http_message: Option<bool>,
    }

    #[serde(default)]
    struct InternalAddresses {
        unix_sockets: bool,
        cidr_ranges: Vec<Cidr>,
    }

    struct Cidr {
        address_prefix: String,
        prefix_len: Option<Within<0, 128>>,
    }

    #[serde(default)]
    struct EarlyHeaders {
        headers_to_add: Vec<HeaderToAdd>,
        headers_to_remove: Vec<String>,
    }

    #[serde(default)]
    #[schemars(transform = at_most_one(&TRACERS))]
    struct Tracing {
        request_headers_for_tags: Vec<String>,
        environment_variables_for_tags: Vec<EnvironmentTag>,
        literals_for_tags: Vec<LiteralTag>,
        verbose: bool,
        trace_percentages: TracePercentages,
        zipkin_config: Option<Zipkin>,
        datadog_config: Option<Datadog>,
        open_telemetry_config: Option<OpenTelemetry>,
    }

    struct EnvironmentTag {
        tag: String,
        name: String,
        #[serde(default)]
        default_value: String,
    }

    struct LiteralTag {
        tag: String,
        value: String,
    }

    #[serde(default)]
    struct Zipkin {
        collector_upstream_ref: Option<UpstreamRef>,
        /// An Upstream, as NAME_NAMESPACE.
        cluster_name: Option<String>,
        /// A path, such as /api/v2/spans.
        collector_endpoint: String,
        collector_endpoint_version: ZipkinVersion,
        trace_id128bit: bool,
        shared_span_context: Option<bool>,
    }

    #[serde(default)]
    struct Datadog {
        collector_upstream_ref: Option<UpstreamRef>,
        /// An Upstream, as NAME_NAMESPACE.
        cluster_name: Option<String>,
        service_name: String,
        collector_hostname: Option<String>,
        remote_config: RemoteConfig,
    }

    #[serde(default)]
    struct RemoteConfig {
        disabled: bool,
        polling_interval: Option<GoDuration>,
    }

    /// OTLP over gRPC; the service has the Gateway's name.
    struct OpenTelemetry {
        collector_upstream_ref: Option<UpstreamRef>,
        /// An Upstream, as NAME_NAMESPACE.
        cluster_name: Option<String>,
    }
}

api_enums! {
    enum ServerHeader { Overwrite, AppendIfAbsent, PassThrough }
    enum ClientCertForwarding { Sanitize, ForwardOnly, AppendForward, SanitizeSet, AlwaysForwardOnly }
    enum Underscores { Allow, RejectClientRequest, DropHeader }
    enum EscapedSlashes {
        ImplementationSpecificDefault, KeepUnchanged, RejectRequest, UnescapeAndRedirect, UnescapeAndForward,
    }
    enum Codec { Auto, Http1, Http2 }
    enum ZipkinVersion { HttpJson, HttpProto }
}
