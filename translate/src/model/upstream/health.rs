//! How a proxy learns that a host of an Upstream is ill: by asking it, or from its answers.

use super::Period;
use crate::model::{GoDuration, Int64, Within, api, api_enums};

api! {
    struct HealthCheck {
        /// A minute at most.
        timeout: Period,
        interval: Period,
        unhealthy_threshold: Within<1>,
        healthy_threshold: Within<1>,
        /// A minute at most.
        initial_jitter: Option<GoDuration>,
        interval_jitter: Option<GoDuration>,
        interval_jitter_percent: Option<u32>,
        reuse_connection: Option<bool>,
        /// The interval until the first request; 60s by default.
        no_traffic_interval: Option<Period>,
        unhealthy_interval: Option<Period>,
        unhealthy_edge_interval: Option<Period>,
        healthy_edge_interval: Option<Period>,
        http_health_check: Option<HttpCheck>,
        tcp_health_check: Option<TcpCheck>,
        /// Needs useHttp2.
        grpc_health_check: Option<GrpcCheck>,
    }

    #[serde(default)]
    struct HttpCheck {
        /// By default the first DNS name among the hosts, or else the name of the Upstream.
        host: Option<String>,
        path: String,
        /// What the header x-envoy-upstream-healthchecked-cluster of the answer begins with.
        service_name: Option<String>,
        request_headers_to_add: Vec<CheckHeader>,
        request_headers_to_remove: Vec<String>,
        use_http2: bool,
        /// 200 by default.
        expected_statuses: Vec<Statuses>,
        method: Method,
    }

    #[serde(default)]
    struct CheckHeader {
        header: KeyValue,
        /// True by default.
        append: Option<bool>,
    }

    struct KeyValue {
        key: String,
        value: String,
    }

    struct Statuses {
        start: Int64,
        /// The first that is not among them.
        end: Int64,
    }

    #[serde(default)]
    struct TcpCheck {
        /// Without it a connection is enough.
        send: Option<Payload>,
        /// Must be in the answer, in this order.
        receive: Vec<Payload>,
    }

    struct Payload {
        /// Bytes in hexadecimal digits.
        text: String,
    }

    #[serde(default)]
    struct GrpcCheck {
        service_name: String,
        authority: Option<String>,
        initial_metadata: Vec<CheckHeader>,
    }

    /// Fields and defaults are those of Envoy's outlier detection.
    #[serde(default)]
    struct OutlierDetection {
        consecutive_5xx: Option<u32>,
        interval: Option<Period>,
        base_ejection_time: Option<Period>,
        max_ejection_percent: Option<Within<0, 100>>,
        enforcing_consecutive_5xx: Option<Within<0, 100>>,
        enforcing_success_rate: Option<Within<0, 100>>,
        success_rate_minimum_hosts: Option<u32>,
        success_rate_request_volume: Option<u32>,
        success_rate_stdev_factor: Option<u32>,
        consecutive_gateway_failure: Option<u32>,
        enforcing_consecutive_gateway_failure: Option<Within<0, 100>>,
        split_external_local_origin_errors: bool,
        consecutive_local_origin_failure: Option<u32>,
        enforcing_consecutive_local_origin_failure: Option<Within<0, 100>>,
        enforcing_local_origin_success_rate: Option<Within<0, 100>>,
    }
}

api_enums! {
    enum Method { #[serde(rename = "METHOD_UNSPECIFIED")] Unspecified, Get, Head, Post, Put, Delete, Connect, Options, Trace, Patch }
}
