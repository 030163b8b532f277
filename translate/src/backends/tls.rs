//! TLS to a backend in one form, whoever asks for it: the Upstream, else a BackendTLSPolicy, else the mesh.

use std::collections::BTreeSet;

use proto::{ArcStr, ResourceKey};

use super::{istio, settings, upstream};
use crate::cx::Cx;
use crate::ir::{BackendKey, NodeKey, TlsIr, UpstreamTls, Value};
use crate::model::upstream::{SslParameters, UpstreamSpec};

/// The cluster of a proxy's bootstrap behind which its sidecar hands out certificates.
pub(crate) const SIDECAR: &str = "gateway_proxy_sds";
/// Where the system's trust store lies in the proxy's image.
const SYSTEM_CERTIFICATES: &str = "/etc/ssl/certs/ca-certificates.crt";

#[derive(Default)]
pub(crate) struct Tls {
    /// Asked of endpoints that have none of their own; may be empty.
    pub(crate) server_name: String,
    /// Those that endpoints have.
    pub(crate) own_names: BTreeSet<String>,
    /// `None`: any certificate will do.
    pub(crate) trust: Option<Trust>,
    /// A certificate must have one of them, if there are any.
    pub(crate) subjects: Vec<Subject>,
    pub(crate) identity: Option<Identity>,
    /// Empty: that of the protocol which is spoken.
    pub(crate) alpn: Vec<String>,
    pub(crate) parameters: Option<SslParameters>,
    pub(crate) allow_renegotiation: bool,
}

/// Where CA certificates are.
pub(crate) enum Trust {
    Pem(ArcStr),
    File(String),
    Sidecar(String),
}

/// Where the certificate is that the proxy shows.
pub(crate) enum Identity {
    Secret(ResourceKey),
    Sidecar(String),
}

/// An alternative name in a certificate.
pub(crate) enum Subject {
    Dns(String),
    Uri(String),
    Address(String),
}

/// What a Gateway speaks to a usable backend; `None` for plain text. `spec` is empty for a Service.
pub(crate) fn of(
    gateway: &ResourceKey,
    backend: &BackendKey,
    spec: &UpstreamSpec,
    by_policy: &UpstreamTls,
    cx: &mut Cx<'_>,
) -> Option<Tls> {
    let settings = &settings::of(gateway, cx).spec.known;
    if let Ok(Some(mut tls)) = upstream::ssl::resolve(&backend.object, spec, cx) {
        tls.parameters = tls.parameters.or_else(|| settings.upstream_options.ssl_parameters.clone());
        return Some(tls);
    }
    match by_policy {
        UpstreamTls::Tls(policy) => Some(of_policy(gateway, policy, cx)),
        _ if settings.gloo.istio_options.enable_auto_mtls => istio::mutual_tls(gateway, backend, spec, cx),
        _ => None,
    }
}

fn of_policy(gateway: &ResourceKey, policy: &TlsIr, cx: &mut Cx<'_>) -> Tls {
    let dns = policy.dns_names.iter().map(|name| Subject::Dns(name.to_string()));
    let mut subjects: Vec<_> =
        dns.chain(policy.uris.iter().map(|uri| Subject::Uri(uri.to_string()))).collect();
    if subjects.is_empty() {
        subjects.push(Subject::Dns(policy.hostname.to_string()));
    }
    let identity = match cx.node(NodeKey::ClientCertificate(gateway.clone())) {
        Some(Value::ClientCertificate(secret)) => Some(Identity::Secret(ResourceKey::clone(secret))),
        _ => None,
    };
    let trust = policy.ca.clone().map_or_else(|| Trust::File(SYSTEM_CERTIFICATES.to_owned()), Trust::Pem);
    Tls { server_name: policy.hostname.to_string(), trust: Some(trust), subjects, identity, ..Tls::default() }
}
