//! Istio's mutual TLS to the Services of a mesh, with the certificates of the proxy's sidecar.

use proto::{Kind, Proxies, ResourceKey};

use super::tls::{Identity, Tls, Trust};
use crate::cx::Cx;
use crate::ir::{BackendKey, BackendKind, NodeKey, Value};
use crate::model::upstream::UpstreamSpec;
use crate::model::{Namespace, ServiceLabels};

/// `None` unless both the Gateway and the backend are part of the mesh.
pub(super) fn mutual_tls(
    gateway: &ResourceKey,
    backend: &BackendKey,
    spec: &UpstreamSpec,
    cx: &mut Cx<'_>,
) -> Option<Tls> {
    let (service, port) = match (backend.kind, &spec.kube) {
        (BackendKind::Service { port }, _) => (backend.object(), port),
        (_, Some(kube)) if !spec.disable_istio_auto_mtls => {
            (kube.service(&backend.object), kube.service_port.port())
        }
        _ => return None,
    };
    (is_in_mesh(&service, cx) && has_sidecar(gateway, cx)).then(|| Tls {
        server_name: format!("outbound_.{port}_._.{}.{}.svc.cluster.local", service.name, service.namespace),
        trust: Some(Trust::Sidecar("istio_validation_context".to_owned())),
        identity: Some(Identity::Sidecar("istio_server_cert".to_owned())),
        alpn: vec!["istio".to_owned()],
        ..Tls::default()
    })
}

/// Pods are not read. A Service may have the label that Istio gives them; otherwise its namespace tells.
fn is_in_mesh(service: &ResourceKey, cx: &mut Cx<'_>) -> bool {
    let own = cx.decode::<ServiceLabels>(service).and_then(Result::ok).unwrap_or_default();
    if let Some(mode) = own.metadata.labels.get("security.istio.io/tlsMode") {
        return mode == "istio";
    }
    let namespace = cx.object::<Namespace>(&service.sibling(Kind::NAMESPACE, "", service.namespace.clone()));
    namespace.is_some_and(|namespace| match namespace.metadata.labels.get("istio-injection") {
        Some(injection) => injection == "enabled",
        None => namespace.metadata.labels.contains_key("istio.io/rev"),
    })
}

fn has_sidecar(gateway: &ResourceKey, cx: &mut Cx<'_>) -> bool {
    let Some(Value::Gateway(ir)) = cx.node(NodeKey::Gateway(gateway.clone())) else { return false };
    // Of other proxies nothing is known. They are not sent to the mesh in plain text.
    let Some(Proxies::Managed(proxies)) = &ir.proxies else { return true };
    let istio = &proxies.parameters.to_value()["istio"];
    istio["istioProxyContainer"].is_object() || istio["customSidecars"][0].is_object()
}
