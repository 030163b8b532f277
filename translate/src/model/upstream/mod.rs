//! Upstream of k8sgateway 1.18: a backend, with how it is spoken to.

mod balancing;
mod connection;
mod group;
mod health;
mod tls;

use std::collections::BTreeMap;
use std::time::Duration;

use proto::{Kind, ResourceKey};
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, de};
use serde_json::Value;

pub(crate) use balancing::{LoadBalancerConfig, SlowStart};
pub(crate) use connection::{
    CircuitBreakers, ConnectionConfig, Http1Options, Preconnect, ProtocolSelection, ProxyProtocolVersion,
};
pub(crate) use group::{Destination, UpstreamGroup, UpstreamGroupSpec};
pub(crate) use health::{CheckHeader, HealthCheck, HttpCheck, Method, OutlierDetection, Payload};
pub(crate) use tls::{SslConfig, SslParameters, TlsVersion};

use super::{Block, Fields, GoDuration, Within, api, at_most_one};

/// `gloo.solo.io/v1`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub(crate) struct Upstream {
    #[serde(default)]
    pub(crate) spec: Block<UpstreamSpec>,
}

api! {
    #[serde(default)]
    #[schemars(transform = at_most_one(&["kube", "static", "pipe"]))]
    struct UpstreamSpec {
        /// A port of a Service.
        kube: Option<Kube>,
        /// Hosts that are named here.
        #[serde(rename = "static")]
        hosts: Option<StaticHosts>,
        /// A Unix socket of the proxy's machine or pod.
        pipe: Option<Pipe>,
        ssl_config: Option<SslConfig>,
        /// Never speak Istio's mutual TLS to it unasked.
        disable_istio_auto_mtls: bool,
        circuit_breakers: Option<CircuitBreakers>,
        load_balancer_config: Option<LoadBalancerConfig>,
        /// Envoy takes one.
        health_checks: Vec<HealthCheck>,
        outlier_detection: Option<OutlierDetection>,
        /// A host that is removed gets no more requests, even while it passes its health check.
        ignore_health_on_host_removal: bool,
        connection_config: ConnectionConfig,
        preconnect_policy: Option<Preconnect>,
        /// Begin each connection with a header of the PROXY protocol, which names the client.
        proxy_protocol_version: Option<ProxyProtocolVersion>,
        protocol_selection: ProtocolSelection,
        /// Speak HTTP/2; without TLS, with prior knowledge.
        use_http2: bool,
        /// Of HTTP/2, in bytes.
        initial_stream_window_size: Option<Within<65_535, 2_147_483_647>>,
        /// Of HTTP/2, in bytes.
        initial_connection_window_size: Option<Within<65_535, 2_147_483_647>>,
        /// Of one connection of HTTP/2.
        max_concurrent_streams: Option<Within<1, 2_147_483_647>>,
        /// An invalid message of HTTP/2 ends its stream, not the connection.
        override_stream_error_on_invalid_http_message: Option<bool>,
        /// Look names up again when their records expire. True unless dnsRefreshRate is set.
        respect_dns_ttl: Option<bool>,
        /// How often names are looked up.
        dns_refresh_rate: Option<Period>,
        /// A note of k8sgateway's discovery; it changes nothing.
        discovery_metadata: Option<Value>,
    }

    struct Kube {
        service_name: String,
        /// By default that of the Upstream.
        service_namespace: Option<String>,
        service_port: Within<1, 65_535>,
        /// May repeat the selector of the Service, but not narrow it.
        #[serde(default)]
        selector: BTreeMap<String, String>,
    }

    #[serde(default)]
    struct StaticHosts {
        hosts: Vec<Host>,
        /// Speak TLS; by default if a port is 443. Certificates are verified only if sslConfig names an authority.
        use_tls: Option<bool>,
        /// Ask each host for its own name in TLS, unless sslConfig has one. True by default.
        auto_sni_rewrite: Option<bool>,
    }

    struct Host {
        /// An IP address, or a DNS name that the proxy looks up.
        addr: String,
        port: Within<1, 65_535>,
        /// The name that this host is asked for in TLS.
        sni_addr: Option<String>,
        /// Its share of the requests; 1 by default.
        load_balancing_weight: Option<Within<1>>,
    }

    struct Pipe {
        /// An absolute path, or an abstract name after @.
        path: String,
    }

    struct ObjectRef {
        name: String,
        /// By default that of the object which refers.
        namespace: Option<String>,
    }
}

impl UpstreamSpec {
    /// Empty if it is of another type.
    pub(crate) fn static_hosts(&self) -> &[Host] {
        self.hosts.as_ref().map_or(&[], |named| &named.hosts)
    }
}

impl ObjectRef {
    /// The object of a kind that it names for another.
    pub(crate) fn key(&self, kind: Kind, from: &ResourceKey) -> ResourceKey {
        let namespace = self.namespace.as_deref().filter(|name| !name.is_empty()).unwrap_or(&from.namespace);
        from.sibling(kind, namespace, self.name.as_str())
    }
}

impl Kube {
    pub(crate) fn service(&self, upstream: &ResourceKey) -> ResourceKey {
        ObjectRef { name: self.service_name.clone(), namespace: self.service_namespace.clone() }
            .key(Kind::SERVICE, upstream)
    }
}

impl Host {
    /// Its DNS name, unless it is given by address.
    pub(crate) fn name(&self) -> Option<&str> {
        self.addr.parse::<core::net::IpAddr>().is_err().then_some(&self.addr)
    }
}

impl Within<1, 65_535> {
    pub(crate) fn port(self) -> u16 {
        u16::try_from(self.0).unwrap_or(u16::MAX)
    }
}

/// A duration of more than a millisecond.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, JsonSchema)]
pub(crate) struct Period(pub(crate) GoDuration);

impl<'de> Deserialize<'de> for Period {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let duration = GoDuration::deserialize(deserializer)?;
        let is_long_enough = duration.0 > Duration::from_millis(1);
        is_long_enough.then_some(Period(duration)).ok_or_else(|| de::Error::custom("is not more than 1ms"))
    }
}

impl Fields for UpstreamSpec {
    const UNSUPPORTED: &'static [(&'static str, &'static str)] = &[
        (
            "fleetgate asks no registry; have it write a Service, or name its DNS name in spec.static",
            "consul awsEc2",
        ),
        (
            "there are no calls of functions yet",
            "aws azure kube.serviceSpec static.serviceSpec pipe.serviceSpec",
        ),
        (
            "it is of the enterprise edition, or of its Envoy",
            "gcp ai failover static.hosts.healthCheckConfig healthChecks.httpHealthCheck.responseAssertions \
             healthChecks.customHealthCheck",
        ),
        (
            "endpoints have no labels or localities here",
            "kube.subsetSpec static.hosts.metadata loadBalancerConfig.localityWeightedLbConfig",
        ),
        (
            "there are no tunnels through HTTP proxies yet",
            "httpProxyHostname httpConnectSslConfig httpConnectHeaders",
        ),
        (
            "an Upstream must not use the proxy's own keys or write its files",
            "sslConfig.sslFiles.tlsCert sslConfig.sslFiles.tlsKey sslConfig.sslFiles.ocspStaple \
             sslConfig.sds.callCredentials healthChecks.eventLogPath healthChecks.alwaysLogHealthCheckFailures",
        ),
        (
            "what a Secret holds would stand in the log",
            "healthChecks.httpHealthCheck.requestHeadersToAdd.headerSecretRef \
             healthChecks.grpcHealthCheck.initialMetadata.headerSecretRef",
        ),
    ];
}
