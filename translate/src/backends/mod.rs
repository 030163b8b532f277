//! What requests can be sent to. All that a proxy must know of a backend is asked here, whatever kind it is of: where its
//! endpoints are, what it is spoken to in, and whether in TLS.

mod istio;
mod service;
pub(crate) mod settings;
pub(crate) mod status;
pub(crate) mod tls;
mod to_gateways;
mod upstream;

use std::sync::Arc;

use proto::ArcStr;

use crate::cx::{Cx, Output};
use crate::ir::{BackendIr, BackendKey, BackendKind, EndpointsIr, Value};

/// One endpoint.
pub(crate) struct Endpoint {
    /// An IP address; a name only if Envoy is to look it up ([`EndpointsIr::Names`]).
    pub(crate) address: ArcStr,
    /// 0: the address is the path of a Unix socket.
    pub(crate) port: u16,
    /// `None`: as much as any other.
    pub(crate) weight: Option<u32>,
    /// The name that it is asked for in TLS, if that is not the same for all endpoints.
    pub(crate) server_name: Option<String>,
}

impl Endpoint {
    pub(crate) fn at(address: ArcStr, port: u16) -> Endpoint {
        Endpoint { address, port, weight: None, server_name: None }
    }
}

pub(crate) fn compute(key: &BackendKey, cx: &mut Cx<'_>) -> Output {
    let ir = match key.kind {
        BackendKind::Service { port } => service::resolve(&key.object(), port, cx),
        BackendKind::UdpService { port } => service::resolve_udp(&key.object(), port, cx),
        BackendKind::Upstream => upstream::resolve(&key.object(), cx),
    };
    Output::of(Value::Backend(Arc::new(ir)))
}

/// The endpoints of a usable backend. Only what sends them out reads them: they change more often than all else.
pub(crate) fn endpoints(key: &BackendKey, ir: &EndpointsIr, cx: &mut Cx<'_>) -> Vec<Endpoint> {
    match ir {
        EndpointsIr::Slices { service, port_name } => {
            service::endpoints(service, port_name, matches!(key.kind, BackendKind::UdpService { .. }), cx)
        }
        EndpointsIr::Hosts | EndpointsIr::Names => upstream::endpoints(&key.object(), cx),
    }
}

/// A backend that cannot be used: `ResolvedRefs` reason and a sentence.
fn unresolved(reason: ArcStr, message: impl Into<ArcStr>) -> BackendIr {
    BackendIr::Unresolved { reason, message: message.into() }
}
