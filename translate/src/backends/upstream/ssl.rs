//! TLS that an Upstream asks for itself: by `sslConfig`, by `useTls`, or by port 443.

use core::net::IpAddr;
use std::collections::BTreeSet;

use proto::{Kind, ResourceKey, literal};

use crate::backends::status::refused;
use crate::backends::tls::{Identity, Subject, Tls, Trust};
use crate::cx::Cx;
use crate::model::upstream::{Host, UpstreamSpec};
use crate::model::{AuthoritiesState, KeyState, Secret};
use crate::resolve::{Problem, ca, fault, grant};

/// `None` if it asks for none.
pub(crate) fn resolve(
    key: &ResourceKey,
    spec: &UpstreamSpec,
    cx: &mut Cx<'_>,
) -> Result<Option<Tls>, Problem> {
    if !is_asked(spec) {
        return Ok(None);
    }
    let config = spec.ssl_config.clone().unwrap_or_default();
    let (trust, identity) = match (config.secret_ref, config.sds) {
        (Some(secret), _) => of_secret(key, secret.key(Kind::SECRET, key), cx)?,
        (_, Some(sds)) => (
            sds.validation_context_name.map(Trust::Sidecar),
            sds.certificates_secret_name.map(Identity::Sidecar),
        ),
        _ => (config.ssl_files.and_then(|files| files.root_ca).map(Trust::File), None),
    };
    if trust.is_none() && !config.verify_subject_alt_name.is_empty() {
        let (field, problem) = ("spec.sslConfig.verifySubjectAltName", "proves nothing without an authority");
        return Err(refused(fault(key, field, problem, "refer to a Secret with ca.crt")));
    }
    let mut own_names: BTreeSet<String> = server_names(spec).into_iter().map(str::to_owned).collect();
    Ok(Some(Tls {
        server_name: own_names.pop_first().unwrap_or(config.sni),
        own_names,
        trust,
        subjects: config.verify_subject_alt_name.into_iter().map(subject).collect(),
        identity: identity.filter(|_| !config.one_way_tls),
        alpn: config.alpn_protocols,
        parameters: config.parameters,
        allow_renegotiation: config.allow_renegotiation,
    }))
}

fn is_asked(spec: &UpstreamSpec) -> bool {
    let by_port = || spec.static_hosts().iter().any(|host| host.port.0 == 443);
    spec.ssl_config.is_some() || spec.hosts.as_ref().and_then(|named| named.use_tls).unwrap_or_else(by_port)
}

/// The names that its hosts are asked for; none without TLS.
pub(super) fn server_names(spec: &UpstreamSpec) -> BTreeSet<&str> {
    let hosts = if is_asked(spec) { spec.static_hosts() } else { &[] };
    hosts.iter().map(|host| server_name(spec, host)).collect()
}

/// Empty for none.
pub(super) fn server_name<'a>(spec: &'a UpstreamSpec, host: &'a Host) -> &'a str {
    let of_all = spec.ssl_config.as_ref().map(|config| config.sni.as_str()).filter(|name| !name.is_empty());
    let own = host
        .name()
        .filter(|_| spec.hosts.as_ref().is_some_and(|named| named.auto_sni_rewrite != Some(false)));
    host.sni_addr.as_deref().or(of_all).or(own).unwrap_or_default()
}

fn subject(name: String) -> Subject {
    match name.parse::<IpAddr>() {
        Ok(address) => Subject::Address(address.to_string()),
        Err(_) if name.contains(':') => Subject::Uri(name),
        Err(_) => Subject::Dns(name),
    }
}

fn of_secret(
    upstream: &ResourceKey,
    key: ResourceKey,
    cx: &mut Cx<'_>,
) -> Result<(Option<Trust>, Option<Identity>), Problem> {
    const FIELD: &str = "spec.sslConfig.secretRef";
    grant::require(cx, upstream, FIELD, &key)?;
    let invalid = |problem: &str, detail: &str| {
        let problem = format!("Secret {} {problem}{detail}", key.namespaced_name());
        let remedy = "refer to a Secret with ca.crt, or tls.crt and tls.key, or all three, in PEM";
        Err(Problem::Reference(literal!("InvalidCertificateRef"), fault(upstream, FIELD, problem, remedy)))
    };
    let Some(secret) = cx.object::<Secret>(&key) else { return invalid("does not exist", "") };
    let trust = match secret.authorities.state {
        AuthoritiesState::Valid => Some(Trust::Pem(ca::bundle(cx, std::slice::from_ref(&key)).into())),
        AuthoritiesState::Missing => None,
        AuthoritiesState::Malformed => {
            return invalid("has no valid CA certificates: ", &secret.authorities.message);
        }
    };
    match secret.private_key.state {
        KeyState::Valid => Ok((trust, Some(Identity::Secret(key)))),
        KeyState::Missing if trust.is_some() && !secret.data.contains_key("tls.crt") => Ok((trust, None)),
        KeyState::Missing => invalid("lacks tls.crt or tls.key", ""),
        _ => invalid("has no valid certificate and key: ", &secret.private_key.message),
    }
}
