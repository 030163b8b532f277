//! `options` of an HttpListenerOption.

use super::connection_manager::ConnectionSettings;
use super::shared::{Bucket, Buffer, Csrf, Empty};
use super::{CONNECT, ENTERPRISE, PLUGINS, SECRETS};
use crate::model::{Base64, Fields, GoDuration, Within, api, api_enums, at_most_one};

api! {
    struct HttpListenerOptions {
        http_connection_manager_settings: Option<ConnectionSettings>,
        health_check: Option<HealthCheck>,
        buffer: Option<Buffer>,
        csrf: Option<Csrf>,
        http_local_ratelimit: Option<HttpRateLimit>,
        /// A limit on new connections.
        network_local_ratelimit: Option<Bucket>,
        connection_limit: Option<ConnectionLimit>,
        gzip: Option<Gzip>,
        /// gRPC-Web is translated to gRPC.
        grpc_web: Option<GrpcWeb>,
        grpc_json_transcoder: Option<Transcoder>,
        router: Option<RouterOptions>,
        header_validation_settings: Option<HeaderValidation>,
    }

    struct HealthCheck {
        /// The proxy answers it itself, for any host: 200, and 503 while it drains.
        path: String,
    }

    #[serde(default)]
    struct HttpRateLimit {
        /// For requests whose route and virtual host have no limit.
        default_limit: Option<Bucket>,
        /// Each connection has its own bucket, at all levels.
        local_rate_limit_per_downstream_connection: bool,
        /// Answers have x-ratelimit-limit, -remaining and -reset, at all levels.
        enable_x_ratelimit_headers: bool,
    }

    struct ConnectionLimit {
        max_active_connections: Within<1>,
        delay_before_close: Option<GoDuration>,
    }

    #[serde(default)]
    struct Gzip {
        memory_level: Option<Within<1, 9>>,
        /// Shorter answers are not compressed; 30 bytes if unset.
        content_length: Option<u32>,
        compression_level: CompressionLevel,
        compression_strategy: CompressionStrategy,
        content_type: Vec<String>,
        disable_on_etag_header: bool,
        remove_accept_encoding_header: bool,
        window_bits: Option<Within<9, 15>>,
    }

    #[serde(default)]
    struct GrpcWeb {
        disable: bool,
    }

    /// JSON is translated to gRPC.
    #[serde(default)]
    #[schemars(transform = at_most_one(&["protoDescriptor", "protoDescriptorBin"]))]
    struct Transcoder {
        /// A file of the proxy with a descriptor set.
        proto_descriptor: Option<String>,
        /// A descriptor set in base64.
        proto_descriptor_bin: Option<Base64>,
        services: Vec<String>,
        print_options: PrintOptions,
        /// The route is chosen by the path that came, not by that of the gRPC method.
        match_incoming_request_route: bool,
        ignored_query_parameters: Vec<String>,
        auto_mapping: bool,
        ignore_unknown_query_parameters: bool,
        convert_grpc_status: bool,
    }

    #[serde(default)]
    struct PrintOptions {
        add_whitespace: bool,
        always_print_primitive_fields: bool,
        always_print_enums_as_ints: bool,
        preserve_proto_field_names: bool,
    }

    #[serde(default)]
    struct RouterOptions {
        suppress_envoy_headers: bool,
        dynamic_stats: Option<bool>,
    }

    struct HeaderValidation {
        /// Holds anyway: all methods are served.
        disable_http1_method_validation: Option<Empty>,
    }
}

api_enums! {
    enum CompressionLevel { Default, Best, Speed }
    enum CompressionStrategy { Default, Filtered, Huffman, Rle }
}

impl Fields for HttpListenerOptions {
    const UNSUPPORTED: &'static [(&'static str, &'static str)] = &[
        (
            ENTERPRISE,
            "caching disableExtProc dlp extProc extauth leftmostXffAddress proxyLatency ratelimitServer \
             sanitizeClusterHeader statefulSession tap waf wasm",
        ),
        ("no HTTPRoute can name it as a backend", "dynamicForwardProxy"),
        ("only certificates are read of ConfigMaps", "grpcJsonTranscoder.protoDescriptorConfigMap"),
        ("Envoy has no OpenCensus any more", "httpConnectionManagerSettings.tracing.openCensusConfig"),
        (SECRETS, "httpConnectionManagerSettings.earlyHeaderManipulation.headersToAdd.headerSecretRef"),
        (CONNECT, "httpConnectionManagerSettings.upgrades.connect"),
        (PLUGINS, "extensions"),
    ];
}
