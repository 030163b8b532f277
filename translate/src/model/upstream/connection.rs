//! Connections to an Upstream's hosts, and their limits.

use serde_json::Number;

use super::Period;
use crate::model::{GoDuration, Within, api, api_enums};

api! {
    /// Limits of each proxy. One that is not set is Envoy's: 1024, and 3 retries.
    struct CircuitBreakers {
        max_connections: Option<u32>,
        max_pending_requests: Option<u32>,
        max_requests: Option<u32>,
        max_retries: Option<u32>,
        /// Show in metrics how much is left of each.
        #[serde(default)]
        track_remaining: bool,
    }

    #[serde(default)]
    struct ConnectionConfig {
        /// 0 for any number.
        max_requests_per_connection: Option<u32>,
        /// 5s by default.
        connect_timeout: Option<Period>,
        tcp_keepalive: Option<Keepalive>,
        per_connection_buffer_limit_bytes: Option<u32>,
        common_http_protocol_options: HttpOptions,
        http1_protocol_options: Http1Options,
    }

    /// Durations are rounded up to seconds. What is not set is the kernel's.
    struct Keepalive {
        keepalive_probes: Option<Within<0, 127>>,
        keepalive_time: Option<Period>,
        keepalive_interval: Option<Period>,
    }

    #[serde(default)]
    struct HttpOptions {
        /// A connection without requests is closed after it; 0s for never.
        idle_timeout: Option<GoDuration>,
        max_headers_count: Option<Within<1>>,
        max_stream_duration: Option<GoDuration>,
        headers_with_underscores_action: Underscores,
    }

    #[serde(default)]
    struct Http1Options {
        enable_trailers: bool,
        /// Write names of headers as Content-Type.
        proper_case_header_key_format: bool,
        /// Write names of headers as they came.
        preserve_case_header_key_format: bool,
        override_stream_error_on_invalid_http_message: Option<bool>,
    }

    /// Connections that are held for each one in use.
    struct Preconnect {
        #[schemars(range(min = 1, max = 3))]
        per_upstream_preconnect_ratio: Option<Number>,
        #[schemars(range(min = 1, max = 3))]
        predictive_preconnect_ratio: Option<Number>,
    }
}

api_enums! {
    enum Underscores { Allow, RejectRequest, DropHeader }
    enum ProtocolSelection { UseConfiguredProtocol, UseDownstreamProtocol }
    enum ProxyProtocolVersion { V1, V2 }
}
