//! Parts of a Gateway, each for readers who need no more of it: what changes elsewhere in it does not wake them.

use std::sync::Arc;

use proto::ResourceKey;

use crate::cx::{Cx, Output};
use crate::ir::{GatewayIr, ListenerIr, NodeKey, ParentIr, ParentListener, PortIr, Value};
use crate::policies::listener_option::PortOptions;

/// What routes need of it.
pub(crate) fn parent(gateway: &ResourceKey, cx: &mut Cx<'_>) -> Output {
    view(gateway, cx, |ir| {
        let listeners = ir.listeners.iter().map(as_parent).collect();
        Some(Value::Parent(Arc::new(ParentIr { listeners })))
    })
}

fn as_parent(listener: &ListenerIr) -> ParentListener {
    ParentListener {
        owner: listener.owner.clone(),
        name: listener.name.clone(),
        port: listener.port,
        scheme: listener.scheme,
        hostname: listener.hostname.clone(),
        allowed: listener.allowed.clone(),
        supported_kinds: listener.supported_kinds.clone(),
        serves_as: listener.serves_as.clone(),
        passthrough: listener.passthrough,
    }
}

/// What Envoy's listener of a port needs of it.
pub(crate) fn port(gateway: &ResourceKey, port: u16, cx: &mut Cx<'_>) -> Output {
    let mut output = view(gateway, cx, |ir| {
        let serving = ir.listeners.iter().filter(|l| l.port == port && !l.is_udp() && l.serves_as.is_some());
        Some(Value::Port(Arc::new(PortIr {
            addresses: ir.bound.clone(),
            bound: ir.bound_port(port),
            listeners: serving.cloned().collect(),
        })))
    });
    if let Value::Port(ir) = &output.value {
        options(gateway, ir, cx).contribute(gateway, port, &mut output);
    }
    output
}

/// The options of a port.
pub(crate) fn options(gateway: &ResourceKey, port: &PortIr, cx: &mut Cx<'_>) -> PortOptions {
    let listeners: Vec<ParentListener> = port.listeners.iter().map(as_parent).collect();
    PortOptions::of(gateway, &listeners, cx)
}

/// What it shows to backends.
pub(crate) fn client_certificate(gateway: &ResourceKey, cx: &mut Cx<'_>) -> Output {
    view(gateway, cx, |ir| {
        ir.client_certificate.clone().map(|secret| Value::ClientCertificate(secret.into()))
    })
}

fn view(gateway: &ResourceKey, cx: &mut Cx<'_>, of: impl FnOnce(&GatewayIr) -> Option<Value>) -> Output {
    Output::of(match cx.node(NodeKey::Gateway(gateway.clone())) {
        Some(Value::Gateway(ir)) => of(ir).unwrap_or_default(),
        _ => Value::Absent,
    })
}
