//! Where a reference to a backend leads, whoever refers to it.

use std::collections::BTreeSet;

use proto::{ArcStr, ClusterId, Kind, ResourceKey, literal};

use super::grant;
use crate::cx::Cx;
use crate::ir::{
    BackendIr, BackendKey, BackendKind, NodeKey, UpstreamClusterKey, UpstreamProtocol, UpstreamTls, Value,
    names,
};
use crate::model::Reference;

/// What the backend of a reference is spoken to in.
#[derive(Clone, Copy)]
pub(crate) enum Speak {
    /// What the backend says, by default HTTP/1.1.
    Http,
    /// HTTP/2.
    Grpc,
    /// This, whatever the backend says.
    Raw(UpstreamProtocol),
}

/// Why a reference does not resolve.
pub(crate) struct Unresolved {
    /// `ResolvedRefs` reason of a route.
    pub(crate) reason: ArcStr,
    pub(crate) field: String,
    pub(crate) problem: String,
    pub(crate) remedy: String,
}

/// Where a reference leads.
pub(crate) struct Target {
    /// What it names, if it can name a backend.
    pub(crate) cluster: Option<UpstreamClusterKey>,
    /// The cluster's name; none if the backend is there and must not be asked.
    pub(crate) usable: Result<Option<ArcStr>, Unresolved>,
    /// Gateways that it leads to.
    pub(crate) gateways: BTreeSet<ResourceKey>,
}

/// Follows a reference of `owner`, which stands in `field`.
pub(crate) fn resolve(
    cx: &mut Cx<'_>,
    owner: &ResourceKey,
    reference: &Reference,
    field: &str,
    speak: Speak,
) -> Target {
    let backend = match named(cx, owner, reference, field, speak) {
        Ok(backend) => backend,
        Err(unresolved) => {
            return Target { cluster: None, usable: Err(unresolved), gateways: BTreeSet::new() };
        }
    };
    let node = cx.node(NodeKey::Backend(backend.clone()));
    let (said, gateways) = match node {
        Some(Value::Backend(ir)) => (ir.protocol(), ir.gateways().cloned().collect()),
        _ => (None, BTreeSet::new()),
    };
    let protocol = match speak {
        Speak::Raw(protocol) => protocol,
        Speak::Grpc => said.unwrap_or(UpstreamProtocol::Http2),
        Speak::Http => said.unwrap_or(UpstreamProtocol::Http1),
    };
    let cluster = UpstreamClusterKey { backend, protocol };
    let no_grpc = matches!(speak, Speak::Grpc) && said == Some(UpstreamProtocol::Http1);
    // A TCPRoute's clients may speak TLS themselves.
    let is_ours = cluster.protocol != UpstreamProtocol::Passthrough && owner.kind != Kind::TCP_ROUTE;
    let object = cluster.backend.object();
    let usable = match node {
        Some(Value::Backend(ir)) if is_ours && lacks_tls(ir) => {
            let remedy = "create a BackendTLSPolicy for the Service, or correct its appProtocol".to_owned();
            let problem = format!("{} speak TLS, and no BackendTLSPolicy is for it", has(&cluster.backend));
            let (reason, field) = (literal!("UnsupportedProtocol"), field.to_owned());
            Err(Unresolved { reason, field, problem, remedy })
        }
        Some(Value::Backend(ir)) => {
            let found = usable(&owner.cluster, &ir.clone(), &cluster, no_grpc);
            found.map_err(|flaw| unresolved(field, &object.kind, flaw))
        }
        _ => Err(unresolved(field, &object.kind, missing(cx, &object, cluster.backend.kind))),
    };
    Target { cluster: Some(cluster), usable, gateways }
}

/// The backend that a reference names, if it may.
fn named(
    cx: &mut Cx<'_>,
    owner: &ResourceKey,
    reference: &Reference,
    field: &str,
    speak: Speak,
) -> Result<BackendKey, Unresolved> {
    let flaw = |reason, field: String, problem: String, remedy: String| {
        Err(Unresolved { reason, field, problem, remedy })
    };
    let kind = reference.kind_or("", "Service");
    // All that an Upstream says is about connections.
    let is_udp = matches!(speak, Speak::Raw(UpstreamProtocol::Udp));
    let is_upstream = kind == Kind::UPSTREAM && !is_udp;
    if !is_upstream && kind != Kind::SERVICE {
        let problem = format!("{kind} is not a kind of backend");
        let remedy = "refer to a Service".to_owned();
        return flaw(literal!("InvalidKind"), format!("{field}.kind"), problem, remedy);
    }
    let namespace = reference.namespace.clone().unwrap_or_else(|| owner.namespace.clone());
    let target = owner.sibling(kind, namespace, reference.name.clone());
    if !grant::permits(cx, owner, &target) {
        let problem = format!("no ReferenceGrant in namespace {} allows it", target.namespace);
        let (from, to) = (owner.kind.kind(), target.kind.kind());
        let remedy = format!("add a ReferenceGrant from kind {from} of this namespace to kind {to} there");
        return flaw(literal!("RefNotPermitted"), field.to_owned(), problem, remedy);
    }
    if is_upstream {
        return Ok(BackendKey::of(target, BackendKind::Upstream));
    }
    let Some(port) = reference.port else {
        let problem = "a Service needs a port".to_owned();
        return flaw(
            literal!("BackendNotFound"),
            format!("{field}.port"),
            problem,
            "set the port".to_owned(),
        );
    };
    Ok(BackendKey::of(
        target,
        if is_udp { BackendKind::UdpService { port } } else { BackendKind::Service { port } },
    ))
}

fn unresolved(field: &str, kind: &Kind, (reason, problem): (ArcStr, String)) -> Unresolved {
    let remedy = match reason.as_str() {
        "UnsupportedValue" if *kind == Kind::UPSTREAM => {
            "correct the Upstream, or refer to a Service".to_owned()
        }
        _ => format!("create the {} or correct the reference", kind.kind()),
    };
    Unresolved { reason, field: field.to_owned(), problem, remedy }
}

/// True if a backend says that it speaks TLS and would get plain text (GEP-1911: with a BackendTLSPolicy only).
fn lacks_tls(ir: &BackendIr) -> bool {
    matches!(ir, BackendIr::Usable { says_tls: true, tls: UpstreamTls::Plain, .. })
}

/// The cluster's name, or what is wrong and the reason for it.
fn usable(
    near: &ClusterId,
    ir: &BackendIr,
    cluster: &UpstreamClusterKey,
    no_grpc: bool,
) -> Result<Option<ArcStr>, (ArcStr, String)> {
    match ir {
        BackendIr::Usable { .. } if no_grpc => {
            let problem = format!("{} speak HTTP/1.1, where gRPC needs HTTP/2", has(&cluster.backend));
            Err((literal!("UnsupportedProtocol"), problem))
        }
        BackendIr::Usable { tls: UpstreamTls::Closed, .. }
            if cluster.protocol != UpstreamProtocol::Passthrough =>
        {
            Ok(None)
        }
        BackendIr::Usable { policy, .. } => Ok(Some(names::cluster(near, cluster, policy.as_ref()))),
        BackendIr::Unresolved { reason, message } => Err((reason.clone(), message.to_string())),
    }
}

/// Begins a sentence on what a backend speaks.
fn has(backend: &BackendKey) -> String {
    let object = backend.object();
    let (kind, name) = (object.kind.kind(), object.namespaced_name());
    match backend.kind {
        BackendKind::Service { port } | BackendKind::UdpService { port } => {
            format!("{kind} {name} has port {port}")
        }
        BackendKind::Upstream => format!("{kind} {name} has its hosts"),
    }
}

/// Why there is no such backend.
fn missing(cx: &mut Cx<'_>, object: &ResourceKey, kind: BackendKind) -> (ArcStr, String) {
    let what = match kind {
        _ if !cx.exists(object) => "does not exist".to_owned(),
        BackendKind::Service { port } => format!("has no port {port}"),
        BackendKind::UdpService { port } => format!("has no port {port} of protocol UDP"),
        BackendKind::Upstream => "cannot be read".to_owned(),
    };
    (literal!("BackendNotFound"), format!("{} {} {what}", object.kind.kind(), object.namespaced_name()))
}
