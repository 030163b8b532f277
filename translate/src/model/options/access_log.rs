//! Access logs of a ListenerOption.

use serde_json::{Map, Value};

use super::shared::{Empty, Pattern, Share};
use crate::model::{Int64, api, api_enums};

api! {
    #[serde(default)]
    struct AccessLogs {
        access_log: Vec<AccessLog>,
    }

    /// One of fileSink and grpcService.
    struct AccessLog {
        file_sink: Option<FileSink>,
        grpc_service: Option<GrpcSink>,
        filter: Option<LogFilter>,
    }

    /// Without a format, Envoy's own counts.
    struct FileSink {
        /// A file of the proxy, or /dev/stdout.
        path: String,
        string_format: Option<String>,
        json_format: Option<Map<String, Value>>,
    }

    #[serde(default)]
    struct GrpcSink {
        /// An Upstream, as NAME_NAMESPACE.
        static_cluster_name: String,
        log_name: String,
        additional_request_headers_to_log: Vec<String>,
        additional_response_headers_to_log: Vec<String>,
        additional_response_trailers_to_log: Vec<String>,
    }

    /// What is logged; one of the fields.
    struct LogFilter {
        status_code_filter: Option<Compared>,
        /// In milliseconds.
        duration_filter: Option<Compared>,
        not_health_check_filter: Option<Empty>,
        traceable_filter: Option<Empty>,
        runtime_filter: Option<Sampled>,
        and_filter: Option<LogFilters>,
        or_filter: Option<LogFilters>,
        header_filter: Option<ByHeader>,
        response_flag_filter: Option<ByFlags>,
        grpc_status_filter: Option<ByGrpcStatus>,
    }

    struct Compared {
        comparison: Comparison,
    }

    struct Comparison {
        #[serde(default)]
        op: Operator,
        value: RuntimeNumber,
    }

    #[serde(default)]
    struct RuntimeNumber {
        default_value: u32,
        runtime_key: String,
    }

    #[serde(default)]
    struct Sampled {
        runtime_key: String,
        percent_sampled: Share,
        use_independent_randomness: bool,
    }

    struct LogFilters {
        #[schemars(length(min = 2))]
        filters: Vec<LogFilter>,
    }

    struct ByHeader {
        header: HeaderMatch,
    }

    #[serde(default)]
    struct HeaderMatch {
        name: String,
        exact_match: Option<String>,
        prefix_match: Option<String>,
        suffix_match: Option<String>,
        safe_regex_match: Option<Pattern>,
        range_match: Option<Range>,
        present_match: Option<bool>,
        invert_match: bool,
    }

    /// Without its end.
    #[serde(default)]
    struct Range {
        start: Int64,
        end: Int64,
    }

    #[serde(default)]
    struct ByFlags {
        /// Envoy's short codes, such as NR; any if empty.
        flags: Vec<String>,
    }

    #[serde(default)]
    struct ByGrpcStatus {
        statuses: Vec<GrpcStatus>,
        exclude: bool,
    }
}

api_enums! {
    enum Operator { Eq, Ge, Le }
    enum GrpcStatus {
        Ok, Canceled, Unknown, InvalidArgument, DeadlineExceeded, NotFound, AlreadyExists, PermissionDenied,
        ResourceExhausted, FailedPrecondition, Aborted, OutOfRange, Unimplemented, Internal, Unavailable, DataLoss,
        Unauthenticated,
    }
}
