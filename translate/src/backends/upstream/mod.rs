//! An Upstream: a Service's port, hosts that it names itself, or a socket. It is served as a whole or not at all: a
//! limit or TLS that somebody relies on is never left out.

mod check;
pub(super) mod ssl;

use proto::{ResourceKey, literal};

use super::status::refused;
use super::{Endpoint, service, to_gateways, unresolved};
use crate::cx::Cx;
use crate::ir::{
    BackendIr, BackendKey, BackendKind, EndpointsIr, NodeKey, Rooted, Roots, UpstreamProtocol, UpstreamTls,
};
use crate::model::upstream::{Host, Kube, UpstreamSpec};
use crate::model::{ServiceLabels, Upstream};
use crate::resolve::{Problem, fault, grant};

pub(super) fn resolve(key: &ResourceKey, cx: &mut Cx<'_>) -> BackendIr {
    checked(key, cx).unwrap_or_else(|problems| {
        let first = problems.first().map(Problem::fault);
        let why = first.map(|fault| format!(": {}: {}", fault.field, fault.problem)).unwrap_or_default();
        unresolved(literal!("UnsupportedValue"), format!("Upstream {}{why}", key.namespaced_name()))
    })
}

/// What it is for a proxy, or all that is wrong with it.
pub(super) fn checked(key: &ResourceKey, cx: &mut Cx<'_>) -> Result<BackendIr, Vec<Problem>> {
    let upstream = cx.object::<Upstream>(key).ok_or_else(Vec::new)?;
    let (spec, mut faults) = (&upstream.spec.known, upstream.spec.faults(key, "spec"));
    if faults.is_empty() {
        faults = check::faults(key, spec);
    }
    if !faults.is_empty() {
        return Err(faults.into_iter().map(refused).collect());
    }
    let own_tls = ssl::resolve(key, spec, cx).map_err(|problem| vec![problem])?;
    let mut ir = match &spec.kube {
        Some(kube) => of_service(key, kube, cx).map_err(|problem| vec![problem])?,
        None => of_hosts(key, spec, cx),
    };
    if let BackendIr::Usable { protocol, says_tls, policy, tls, .. } = &mut ir {
        *protocol = spec.use_http2.then_some(UpstreamProtocol::Http2).or(*protocol);
        if own_tls.is_some() {
            (*says_tls, *policy, *tls) = (false, None, UpstreamTls::Plain);
        }
    }
    Ok(ir)
}

/// True if it is spoken to in TLS, whoever answers.
pub(super) fn is_unverified(key: &ResourceKey, cx: &mut Cx<'_>) -> bool {
    let tls =
        cx.object::<Upstream>(key).and_then(|upstream| ssl::resolve(key, &upstream.spec.known, cx).ok()?);
    tls.is_some_and(|tls| tls.trust.is_none())
}

fn of_service(key: &ResourceKey, kube: &Kube, cx: &mut Cx<'_>) -> Result<BackendIr, Problem> {
    let service = kube.service(key);
    grant::require(cx, key, "spec.kube.serviceNamespace", &service)?;
    let missing = |reason, problem: String| {
        Problem::Reference(reason, fault(key, "spec.kube", problem, "correct the Service or the reference"))
    };
    let Some(Ok(labels)) = cx.decode::<ServiceLabels>(&service) else {
        return Err(missing(
            literal!("BackendNotFound"),
            format!("Service {} does not exist", service.namespaced_name()),
        ));
    };
    if kube.selector.iter().any(|(name, value)| labels.spec.selector.get(name) != Some(value)) {
        let problem = "selects other pods than the Service does, and pods are not read";
        return Err(refused(fault(key, "spec.kube.selector", problem, "create a Service for those pods")));
    }
    match service::resolve(&service, kube.service_port.port(), cx) {
        BackendIr::Unresolved { reason, message } => Err(missing(reason, message.to_string())),
        usable => Ok(usable),
    }
}

fn of_hosts(key: &ResourceKey, spec: &UpstreamSpec, cx: &mut Cx<'_>) -> BackendIr {
    let names = spec.static_hosts().iter().any(|host| host.name().is_some());
    BackendIr::Usable {
        endpoints: if names { EndpointsIr::Names } else { EndpointsIr::Hosts },
        protocol: None,
        says_tls: false,
        policy: None,
        tls: UpstreamTls::Plain,
        gateways: to_gateways::at(cx, &key.cluster, &named(spec), false),
    }
}

pub(super) fn endpoints(key: &ResourceKey, cx: &mut Cx<'_>) -> Vec<Endpoint> {
    cx.object::<Upstream>(key).map(|upstream| named(&upstream.spec.known)).unwrap_or_default()
}

/// The endpoints that stand in it.
fn named(spec: &UpstreamSpec) -> Vec<Endpoint> {
    let differ = ssl::server_names(spec).len() > 1;
    let endpoint = |host: &Host| Endpoint {
        weight: host.load_balancing_weight.map(u32::from),
        server_name: differ.then(|| ssl::server_name(spec, host).to_owned()),
        ..Endpoint::at(host.addr.as_str().into(), host.port.port())
    };
    let socket = spec.pipe.as_ref().map(|pipe| Endpoint::at(pipe.path.as_str().into(), 0));
    spec.static_hosts().iter().map(endpoint).chain(socket).collect()
}

impl Rooted for Upstream {
    const REPORTER: Option<fn(ResourceKey) -> NodeKey> = Some(NodeKey::BackendStatus);

    fn root(&self, key: &ResourceKey, roots: &mut Roots) {
        roots.nodes.push(NodeKey::Backend(BackendKey::of(key.clone(), BackendKind::Upstream)));
    }
}
