//! The backend that gets logs or spans.

use envoy_types::pb::envoy::config::core::v3::GrpcService;
use envoy_types::pb::envoy::config::core::v3::grpc_service::{EnvoyGrpc, TargetSpecifier};
use proto::Kind;

use crate::model::Reference;
use crate::resolve::RuleCx;
use crate::resolve::backend_ref::Speak;

pub(super) struct Collector {
    pub(super) cluster: String,
    /// For the host of requests: the name of a cluster is none.
    pub(super) host: String,
}

impl Collector {
    pub(super) fn of(
        cx: &mut RuleCx<'_, '_>,
        field: &str,
        reference: &Reference,
        speak: Speak,
    ) -> Option<Self> {
        let cluster = cx.cluster_speaking(reference, field, speak)?.to_string();
        Some(Collector { cluster, host: reference.name.to_string() })
    }

    /// By the name that its cluster has in k8sgateway 1.18.
    pub(super) fn named(cx: &mut RuleCx<'_, '_>, field: &str, name: &str, speak: Speak) -> Option<Self> {
        let reference = reference(name);
        if reference.is_none() {
            let remedy = "write UPSTREAM_NAMESPACE, or kube-svc:NAMESPACE-SERVICE-PORT_NAMESPACE";
            cx.refuse(field, format!("{name:?} names no backend"), remedy);
        }
        Collector::of(cx, field, &reference?, speak)
    }

    pub(super) fn grpc(self) -> GrpcService {
        let target = EnvoyGrpc { cluster_name: self.cluster, authority: self.host, ..EnvoyGrpc::default() };
        GrpcService { target_specifier: Some(TargetSpecifier::EnvoyGrpc(target)), ..GrpcService::default() }
    }
}

fn reference(cluster: &str) -> Option<Reference> {
    let (name, namespace) = cluster.rsplit_once('_')?;
    let (kind, name, port) = match name.strip_prefix("kube-svc:") {
        None => (Kind::UPSTREAM, name, None),
        Some(service) => {
            let (name, port) = service.strip_prefix(namespace)?.strip_prefix('-')?.rsplit_once('-')?;
            (Kind::SERVICE, name, Some(port.parse().ok()?))
        }
    };
    Some(Reference { namespace: Some(namespace.into()), port, ..Reference::of(&kind, &name.into()) })
}
