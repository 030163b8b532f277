//! Options that several kinds have.

use proto::Kind;

use crate::model::{GoDuration, Percent, Reference, Within, api, api_enums, at_most_one};

api! {
    struct Empty {}

    #[serde(default)]
    struct RetryOptions {
        /// Conditions in Envoy's words, with commas between them, such as 5xx,reset.
        retry_on: String,
        /// Tries after the first; 1 if unset.
        num_retries: Option<u32>,
        per_try_timeout: Option<GoDuration>,
        retry_back_off: Option<BackOff>,
        /// For the condition retriable-status-codes.
        retriable_status_codes: Vec<Within<100, 599>>,
        /// Another try avoids the priorities of those before it.
        previous_priorities: Option<PreviousPriorities>,
    }

    struct BackOff {
        /// At least 1ms.
        base_interval: GoDuration,
        /// Ten times baseInterval if unset.
        max_interval: Option<GoDuration>,
    }

    struct PreviousPriorities {
        /// Tries in one priority; 1 if unset.
        update_frequency: Option<Within<1, 1000>>,
    }

    #[serde(default)]
    struct HeaderManipulation {
        request_headers_to_add: Vec<HeaderToAdd>,
        request_headers_to_remove: Vec<String>,
        response_headers_to_add: Vec<HeaderToAdd>,
        response_headers_to_remove: Vec<String>,
    }

    struct HeaderToAdd {
        header: Option<KeyValue>,
        /// True if unset; false replaces what is there.
        append: Option<bool>,
    }

    struct KeyValue {
        key: String,
        /// May have commands of Envoy's, such as `%REQ(host)%`.
        #[serde(default)]
        value: String,
    }

    #[serde(default)]
    struct CorsOptions {
        allow_origin: Vec<String>,
        allow_origin_regex: Vec<String>,
        allow_methods: Vec<String>,
        allow_headers: Vec<String>,
        expose_headers: Vec<String>,
        /// Seconds.
        max_age: Option<String>,
        allow_credentials: Option<bool>,
        /// The policy of the virtual host does not count for the route.
        disable_for_route: bool,
    }

    #[serde(default)]
    struct Csrf {
        /// Share of the requests that are refused for a wrong origin; none if unset.
        filter_enabled: Option<RuntimeShare>,
        /// Share of those that are only counted.
        shadow_enabled: Option<RuntimeShare>,
        /// Hosts, with their port, that are allowed beside the request's own.
        additional_origins: Vec<TextMatch>,
    }

    #[serde(default)]
    struct RuntimeShare {
        default_value: Share,
        runtime_key: String,
    }

    #[serde(default)]
    struct Share {
        numerator: u32,
        denominator: Denominator,
    }

    #[serde(default)]
    struct TextMatch {
        exact: Option<String>,
        prefix: Option<String>,
        suffix: Option<String>,
        contains: Option<String>,
        safe_regex: Option<Pattern>,
        ignore_case: bool,
    }

    struct Pattern {
        /// In RE2 syntax.
        regex: String,
        /// Says nothing: there is no other engine.
        google_re2: Option<Empty>,
    }

    /// Counts where an HttpListenerOption has `buffer`.
    #[schemars(transform = at_most_one(&["disabled", "buffer"]))]
    struct BufferPerRoute {
        disabled: Option<bool>,
        buffer: Option<Buffer>,
    }

    /// Requests are read whole before a backend gets them.
    struct Buffer {
        /// Larger bodies are answered with 413.
        max_request_bytes: Within<1>,
    }

    struct RateLimit {
        local_ratelimit: Option<Bucket>,
    }

    /// A token bucket; each proxy has its own.
    struct Bucket {
        max_tokens: Within<1>,
        /// 1 if unset.
        tokens_per_fill: Option<Within<1>>,
        /// At least 50ms; 1s if unset.
        fill_interval: Option<GoDuration>,
    }

    /// Each is 100 if unset.
    struct TracePercentages {
        client_sample_percentage: Option<Percent>,
        random_sample_percentage: Option<Percent>,
        overall_sample_percentage: Option<Percent>,
    }

    struct Upgrade {
        websocket: Option<Switch>,
    }

    struct Switch {
        /// True if unset.
        enabled: Option<bool>,
    }

    struct UpstreamRef {
        name: String,
        /// Another namespace needs a ReferenceGrant.
        namespace: Option<String>,
    }
}

api_enums! {
    enum Denominator { Hundred, TenThousand, Million }
}

impl Upgrade {
    /// Whether WebSockets are allowed, if a list says so.
    pub(crate) fn websockets(list: &[Upgrade]) -> Option<bool> {
        list.iter().find_map(|one| one.websocket.as_ref()).map(|switch| switch.enabled.unwrap_or(true))
    }
}

impl UpstreamRef {
    pub(crate) fn reference(&self) -> Reference {
        let namespace = self.namespace.as_deref().filter(|name| !name.is_empty()).map(Into::into);
        Reference { namespace, ..Reference::of(&Kind::UPSTREAM, &self.name.as_str().into()) }
    }
}
