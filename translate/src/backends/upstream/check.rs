//! What is wrong with an Upstream that its types do not tell, and that Envoy would refuse.

use std::collections::BTreeSet;
use std::time::Duration;

use proto::{Fault, ResourceKey};
use serde_json::Number;

use super::ssl;
use crate::backends::tls::SIDECAR;
use crate::features::header_names::{self, Message, Refusal, Writing};
use crate::model::upstream::{
    CheckHeader, HealthCheck, HttpCheck, LoadBalancerConfig, Method, SslConfig, TlsVersion, UpstreamSpec,
};
use crate::resolve::fault;

const MOST_HOSTS: usize = 1024;
/// Each has a copy of the CA certificates.
const MOST_SERVER_NAMES: usize = 64;
/// A proxy takes no other cluster until the first check of a new one has ended.
const LONGEST_CHECK: Duration = Duration::from_secs(60);
/// Of Linux, for both times of keepalive.
const LONGEST_SILENCE: Duration = Duration::from_secs(32_767);
/// Of Envoy.
const LARGEST_RING: i64 = 8_388_608;

pub(super) fn faults(key: &ResourceKey, spec: &UpstreamSpec) -> Vec<Fault> {
    let mut check = Check { key, faults: Vec::new() };
    let types = [spec.kube.is_some(), spec.hosts.is_some(), spec.pipe.is_some()];
    check.that(count(&types) == 1, "spec", "has none or several of kube, static and pipe", "set one of them");
    if spec.hosts.is_some() {
        check.hosts(spec);
    }
    if let Some(pipe) = &spec.pipe {
        let is_path = pipe.path.starts_with(['/', '@']) && is_word(&pipe.path, 107);
        check.that(is_path, "spec.pipe.path", "is no absolute path of 107 bytes at most", "correct it");
        let needs_tcp =
            spec.proxy_protocol_version.is_some() || spec.connection_config.tcp_keepalive.is_some();
        check.that(
            !needs_tcp,
            "spec.pipe",
            "proxyProtocolVersion and tcpKeepalive are for TCP",
            "remove them",
        );
    }
    if let Some(config) = &spec.ssl_config {
        check.tls(config);
    }
    if let Some(config) = &spec.load_balancer_config {
        check.balancing(config);
    }
    check.connections(spec);
    check.that(
        spec.health_checks.len() <= 1,
        "spec.healthChecks[1]",
        "Envoy takes one health check",
        "remove the others",
    );
    if let Some(first) = spec.health_checks.first() {
        check.health(first, spec.use_http2);
    }
    check.faults
}

fn count(set: &[bool]) -> usize {
    set.iter().filter(|is_set| **is_set).count()
}

fn is_word(text: &str, longest: usize) -> bool {
    (1..=longest).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_graphic())
}

struct Check<'a> {
    key: &'a ResourceKey,
    faults: Vec<Fault>,
}

impl Check<'_> {
    fn that(&mut self, holds: bool, field: impl Into<String>, problem: &str, remedy: &str) {
        if !holds {
            self.faults.push(fault(self.key, field, problem, remedy));
        }
    }

    fn unless(&mut self, refusal: Option<Refusal>, field: String) {
        self.faults.extend(refusal.map(|(problem, remedy)| fault(self.key, field, problem, remedy)));
    }

    fn hosts(&mut self, spec: &UpstreamSpec) {
        const FIELD: &str = "spec.static.hosts";
        let hosts = spec.static_hosts();
        let problem = format!("is empty, or has more than {MOST_HOSTS}");
        self.that((1..=MOST_HOSTS).contains(&hosts.len()), FIELD, &problem, "correct the list");
        let mut places = BTreeSet::new();
        for (index, host) in hosts.iter().enumerate().take(MOST_HOSTS) {
            let is_address = host.name().is_none_or(|name| is_word(name, 254) && !name.contains([':', '/']));
            self.that(
                is_address,
                format!("{FIELD}[{index}].addr"),
                "is neither an IP address nor a DNS name",
                "correct it",
            );
            let is_name = host.sni_addr.as_ref().is_none_or(|name| is_word(name, 255));
            self.that(is_name, format!("{FIELD}[{index}].sniAddr"), "is no DNS name", "correct it");
            self.that(
                places.insert((&host.addr, host.port.0)),
                format!("{FIELD}[{index}]"),
                "stands there twice",
                "remove it",
            );
        }
        let sum = hosts
            .iter()
            .map(|host| host.load_balancing_weight.map_or(1, u32::from))
            .try_fold(0, u32::checked_add);
        self.that(sum.is_some(), FIELD, "their weights are too large together", "make them smaller");
        let problem = format!("they are asked for more than {MOST_SERVER_NAMES} names in TLS");
        self.that(
            ssl::server_names(spec).len() <= MOST_SERVER_NAMES,
            FIELD,
            &problem,
            "set spec.sslConfig.sni",
        );
    }

    fn tls(&mut self, config: &SslConfig) {
        let sources = [config.secret_ref.is_some(), config.ssl_files.is_some(), config.sds.is_some()];
        self.that(
            count(&sources) <= 1,
            "spec.sslConfig",
            "has several of secretRef, sslFiles and sds",
            "keep one",
        );
        self.that(
            config.sni.is_empty() || is_word(&config.sni, 255),
            "spec.sslConfig.sni",
            "is no DNS name",
            "correct it",
        );
        let are_words = config.alpn_protocols.iter().all(|name| is_word(name, 255));
        self.that(
            are_words,
            "spec.sslConfig.alpnProtocols",
            "has what is no name of a protocol",
            "correct it",
        );
        if let Some(sds) = &config.sds {
            let is_sidecar = sds.cluster_name.as_ref().is_none_or(|name| name == SIDECAR)
                && sds.target_uri.as_ref().is_none_or(|uri| uri == "127.0.0.1:8234");
            let remedy = format!("use clusterName {SIDECAR}");
            self.that(
                is_sidecar,
                "spec.sslConfig.sds",
                "names another server than the proxy's sidecar",
                &remedy,
            );
        }
        if let Some(parameters) = &config.parameters {
            let (lowest, highest) =
                (parameters.minimum_protocol_version, parameters.maximum_protocol_version);
            let meet = highest == TlsVersion::TlsAuto || lowest as i32 <= highest as i32;
            self.that(
                meet,
                "spec.sslConfig.parameters.minimumProtocolVersion",
                "is above the maximum",
                "lower it",
            );
        }
    }

    fn balancing(&mut self, config: &LoadBalancerConfig) {
        const FIELD: &str = "spec.loadBalancerConfig";
        let LoadBalancerConfig { round_robin, least_request, random, ring_hash, maglev, .. } = config;
        let chosen = [
            round_robin.is_some(),
            least_request.is_some(),
            random.is_some(),
            ring_hash.is_some(),
            maglev.is_some(),
        ];
        self.that(count(&chosen) <= 1, FIELD, "has several ways to balance", "keep one");
        for (name, start) in [
            ("roundRobin", round_robin.as_ref().and_then(|way| way.slow_start_config.as_ref())),
            ("leastRequest", least_request.as_ref().and_then(|way| way.slow_start_config.as_ref())),
        ] {
            let grows = start.and_then(|start| start.aggression.as_ref()?.as_f64()).is_none_or(|by| by > 0.0);
            self.that(
                grows,
                format!("{FIELD}.{name}.slowStartConfig.aggression"),
                "is not above 0",
                "raise it",
            );
        }
        if let Some(ring) = ring_hash {
            let least = ring.ring_hash_config.minimum_ring_size.map_or(1024, |size| size.0);
            let most = ring.ring_hash_config.maximum_ring_size.map_or(LARGEST_RING, |size| size.0);
            let (problem, remedy) =
                (format!("goes from {least} to {most}"), format!("stay within 1 to {LARGEST_RING}"));
            self.that(
                [1, least, most, LARGEST_RING].is_sorted(),
                format!("{FIELD}.ringHash.ringHashConfig"),
                &problem,
                &remedy,
            );
        }
    }

    fn connections(&mut self, spec: &UpstreamSpec) {
        let http1 = &spec.connection_config.http1_protocol_options;
        let both = http1.proper_case_header_key_format && http1.preserve_case_header_key_format;
        self.that(
            !both,
            "spec.connectionConfig.http1ProtocolOptions",
            "has two formats of headers",
            "keep one",
        );
        let keepalive = spec.connection_config.tcp_keepalive.clone().unwrap_or_default();
        for (name, time) in
            [("keepaliveTime", keepalive.keepalive_time), ("keepaliveInterval", keepalive.keepalive_interval)]
        {
            let fits = time.is_none_or(|time| time.0.0 <= LONGEST_SILENCE);
            self.that(
                fits,
                format!("spec.connectionConfig.tcpKeepalive.{name}"),
                "is more than Linux takes",
                "use 9h at most",
            );
        }
        let Some(policy) = &spec.preconnect_policy else { return };
        for (name, ratio) in [
            ("perUpstream", &policy.per_upstream_preconnect_ratio),
            ("predictive", &policy.predictive_preconnect_ratio),
        ] {
            let fits =
                ratio.as_ref().and_then(Number::as_f64).is_none_or(|ratio| (1.0..=3.0).contains(&ratio));
            self.that(
                fits,
                format!("spec.preconnectPolicy.{name}PreconnectRatio"),
                "is not from 1 to 3",
                "correct it",
            );
        }
    }

    fn health(&mut self, check: &HealthCheck, use_http2: bool) {
        const FIELD: &str = "spec.healthChecks[0]";
        let (http, tcp, grpc) = (&check.http_health_check, &check.tcp_health_check, &check.grpc_health_check);
        let problem = "has none or several of httpHealthCheck, tcpHealthCheck and grpcHealthCheck";
        self.that(
            count(&[http.is_some(), tcp.is_some(), grpc.is_some()]) == 1,
            FIELD,
            problem,
            "set one of them",
        );
        for (name, time) in
            [("timeout", check.timeout.0), ("initialJitter", check.initial_jitter.unwrap_or_default())]
        {
            self.that(
                time.0 <= LONGEST_CHECK,
                format!("{FIELD}.{name}"),
                "is more than a minute",
                "shorten it",
            );
        }
        if let Some(http) = http {
            self.http(http, &format!("{FIELD}.httpHealthCheck"));
        }
        let is_hex = |text: &str| {
            !text.is_empty()
                && text.len().is_multiple_of(2)
                && text.bytes().all(|byte| byte.is_ascii_hexdigit())
        };
        let are_hex = tcp
            .iter()
            .flat_map(|tcp| tcp.send.iter().chain(&tcp.receive))
            .all(|payload| is_hex(&payload.text));
        self.that(
            are_hex,
            format!("{FIELD}.tcpHealthCheck"),
            "has a text that is not hexadecimal",
            "write two digits a byte",
        );
        if let Some(grpc) = grpc {
            let field = format!("{FIELD}.grpcHealthCheck");
            self.that(use_http2, &field, "gRPC needs HTTP/2", "set spec.useHttp2");
            self.unless(
                grpc.authority.as_deref().and_then(header_names::host_refusal),
                format!("{field}.authority"),
            );
            self.headers(&grpc.initial_metadata, &format!("{field}.initialMetadata"));
        }
    }

    fn http(&mut self, http: &HttpCheck, field: &str) {
        let is_path = http.path.starts_with('/') && is_word(&http.path, 1024);
        self.that(
            is_path,
            format!("{field}.path"),
            "is no absolute path",
            "begin it with /, and encode blanks",
        );
        self.that(
            http.method != Method::Connect,
            format!("{field}.method"),
            "opens a tunnel",
            "use another method",
        );
        self.unless(http.host.as_deref().and_then(header_names::host_refusal), format!("{field}.host"));
        self.headers(&http.request_headers_to_add, &format!("{field}.requestHeadersToAdd"));
        for (index, name) in http.request_headers_to_remove.iter().enumerate() {
            let refusal = header_names::refusal(name, Writing::Remove, Message::Request);
            self.unless(refusal, format!("{field}.requestHeadersToRemove[{index}]"));
        }
        for (index, range) in http.expected_statuses.iter().enumerate() {
            let fits = 100 <= range.start.0 && range.start.0 < range.end.0 && range.end.0 <= 600;
            let remedy = "stay within 100 to 600, with the end above the start";
            self.that(fits, format!("{field}.expectedStatuses[{index}]"), "is no range of statuses", remedy);
        }
    }

    fn headers(&mut self, headers: &[CheckHeader], field: &str) {
        for (index, CheckHeader { header, .. }) in headers.iter().enumerate() {
            let refusal = header_names::refusal(&header.key, Writing::Add, Message::Request);
            self.unless(refusal, format!("{field}[{index}].header.key"));
            self.unless(header_names::value_refusal(&header.value), format!("{field}[{index}].header.value"));
        }
    }
}
