//! The kinds of Kubernetes objects that fleetgate reads. A kind is one row here: sources, `fleetgate check`, the page of
//! features and the tests of the charts read it, and `translate` has a model for each.

use arcstr::literal;

use crate::Kind;

/// A kind that is read: a row of [`KINDS`].
#[derive(Debug)]
pub struct ReadKind {
    /// Group and name.
    pub kind: Kind,
    /// Its name in paths of the API, e.g. `httproutes`.
    pub plural: &'static str,
    /// The versions that are understood, newest first.
    pub versions: &'static [&'static str],
    /// True if its objects have no namespace.
    pub cluster_scoped: bool,
    /// What it means that the API server does not serve it.
    pub if_missing: Missing,
    /// True if translation learns whether the API server serves it, by an object of [`Kind::API_RESOURCE`].
    pub announced: bool,
    /// What of its status is written; `None` for nothing.
    pub status: Option<StatusPart>,
    /// Field selector of the objects that are read; `None` if all are.
    pub fields: Option<&'static str>,
    /// The metadata that goes into events.
    pub metadata: Metadata,
}

/// What it means that the API server does not serve a kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Missing {
    /// Nothing works.
    Fatal,
    /// A fault: something that most clusters have is not there.
    Fault,
    /// Nothing: most clusters do well without it.
    Fine,
}

/// What of an object's status is ours.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StatusPart {
    /// All but conditions of types that others write.
    Object,
    /// Entries of `parents` with our `controllerName`.
    Parents,
    /// Entries of `ancestors` with our `controllerName`.
    Ancestors,
    /// These, and an entry of `statuses`, as k8sgateway 1.18 has it.
    AncestorsAndStates,
}

/// The metadata of a kind that goes into events. Other annotations stay where they are: tools keep whole objects in them,
/// Secrets too.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Metadata {
    /// Name and namespace.
    Names,
    /// Also labels, the time of creation, and the annotations of these names.
    WithAnnotations(&'static [&'static str]),
}

impl ReadKind {
    const fn new(kind: Kind, plural: &'static str, versions: &'static [&'static str]) -> ReadKind {
        ReadKind {
            kind,
            plural,
            versions,
            cluster_scoped: false,
            if_missing: Missing::Fault,
            announced: false,
            status: None,
            fields: None,
            metadata: Metadata::WithAnnotations(&[]),
        }
    }

    const fn cluster_scoped(mut self) -> ReadKind {
        self.cluster_scoped = true;
        self
    }

    const fn if_missing(mut self, missing: Missing) -> ReadKind {
        self.if_missing = missing;
        self
    }

    const fn announced(mut self) -> ReadKind {
        self.announced = true;
        self
    }

    const fn status(mut self, part: StatusPart) -> ReadKind {
        self.status = Some(part);
        self
    }

    const fn only(mut self, fields: &'static str) -> ReadKind {
        self.fields = Some(fields);
        self
    }

    const fn metadata(mut self, metadata: Metadata) -> ReadKind {
        self.metadata = metadata;
        self
    }

    /// `plural.group`, the name of its definition (CRD).
    pub fn resource(&self) -> String {
        let dot = if self.kind.group().is_empty() { "" } else { "." };
        format!("{}{dot}{}", self.plural, self.kind.group())
    }

    /// The name of the only object of it that is read; `None` if there are others.
    pub fn only_name(&self) -> Option<&'static str> {
        self.fields?.strip_prefix("metadata.name=")
    }
}

impl Kind {
    /// Its row; `None` if it is not read.
    pub fn row(&self) -> Option<&'static ReadKind> {
        KINDS.iter().find(|row| row.kind == *self)
    }
}

macro_rules! kinds {
    ($($name:ident = $text:literal, $plural:literal, $versions:expr $(=> $(.$with:ident($($value:expr)?))+)?;)*) => {
        impl Kind {
            $(#[doc = concat!("`", $text, "`")]
            pub const $name: Kind = Kind(literal!($text));)*
        }

        /// All of them, in the order in which events of one batch go out: what is referred to before what refers to it.
        pub static KINDS: &[ReadKind] = &[
            $(ReadKind::new(Kind::$name, $plural, &$versions)$($(.$with($($value)?))+)?,)*
        ];
    };
}

kinds! {
    NAMESPACE = "Namespace", "namespaces", ["v1"] => .cluster_scoped();
    CUSTOM_RESOURCE_DEFINITION =
        "CustomResourceDefinition.apiextensions.k8s.io", "customresourcedefinitions", ["v1"]
        => .cluster_scoped().only(OF_GATEWAYS).metadata(Metadata::WithAnnotations(CHANNEL));
    GATEWAY_CLASS = "GatewayClass.gateway.networking.k8s.io", "gatewayclasses", ["v1", "v1beta1"]
        => .cluster_scoped().if_missing(Missing::Fatal).status(StatusPart::Object)
        .metadata(Metadata::WithAnnotations(&["fleetgate.dev/kept"]));
    GATEWAY_PARAMETERS = "GatewayParameters.gateway.gloo.solo.io", "gatewayparameters", ["v1alpha1"]
        => .if_missing(Missing::Fine);
    REFERENCE_GRANT = "ReferenceGrant.gateway.networking.k8s.io", "referencegrants", ["v1", "v1beta1"];
    SECRET = "Secret", "secrets", ["v1"] => .only(TLS_OR_OPAQUE).metadata(Metadata::Names);
    CONFIG_MAP = "ConfigMap", "configmaps", ["v1"] => .metadata(Metadata::Names);
    CLUSTER_TRUST_BUNDLE =
        "ClusterTrustBundle.certificates.k8s.io", "clustertrustbundles", ["v1", "v1beta1", "v1alpha1"]
        => .cluster_scoped().if_missing(Missing::Fine).announced();
    SERVICE = "Service", "services", ["v1"];
    ENDPOINT_SLICE = "EndpointSlice.discovery.k8s.io", "endpointslices", ["v1"];
    SETTINGS = "Settings.gloo.solo.io", "settings", ["v1"]
        => .if_missing(Missing::Fine).status(StatusPart::AncestorsAndStates);
    UPSTREAM = "Upstream.gloo.solo.io", "upstreams", ["v1"]
        => .if_missing(Missing::Fine).status(StatusPart::AncestorsAndStates);
    UPSTREAM_GROUP = "UpstreamGroup.gloo.solo.io", "upstreamgroups", ["v1"]
        => .if_missing(Missing::Fine).status(StatusPart::AncestorsAndStates);
    DIRECT_RESPONSE = "DirectResponse.gateway.gloo.solo.io", "directresponses", ["v1alpha1"]
        => .if_missing(Missing::Fine);
    BACKEND_TLS_POLICY =
        "BackendTLSPolicy.gateway.networking.k8s.io", "backendtlspolicies", ["v1", "v1alpha3"]
        => .status(StatusPart::Ancestors);
    ROUTE_OPTION = "RouteOption.gateway.solo.io", "routeoptions", ["v1"]
        => .if_missing(Missing::Fine).status(StatusPart::AncestorsAndStates);
    VIRTUAL_HOST_OPTION = "VirtualHostOption.gateway.solo.io", "virtualhostoptions", ["v1"]
        => .if_missing(Missing::Fine).status(StatusPart::AncestorsAndStates);
    LISTENER_OPTION = "ListenerOption.gateway.solo.io", "listeneroptions", ["v1"]
        => .if_missing(Missing::Fine).status(StatusPart::AncestorsAndStates);
    HTTP_LISTENER_OPTION = "HttpListenerOption.gateway.solo.io", "httplisteneroptions", ["v1"]
        => .if_missing(Missing::Fine).status(StatusPart::AncestorsAndStates);
    GATEWAY = "Gateway.gateway.networking.k8s.io", "gateways", ["v1", "v1beta1"]
        => .if_missing(Missing::Fatal).status(StatusPart::Object)
        .metadata(Metadata::WithAnnotations(&["gateway.gloo.solo.io/gateway-parameters-name"]));
    LISTENER_SET = "ListenerSet.gateway.networking.k8s.io", "listenersets", ["v1"]
        => .if_missing(Missing::Fine).status(StatusPart::Object);
    HTTP_ROUTE = "HTTPRoute.gateway.networking.k8s.io", "httproutes", ["v1", "v1beta1"]
        => .if_missing(Missing::Fatal).status(StatusPart::Parents).metadata(Metadata::WithAnnotations(DELEGATION));
    GRPC_ROUTE = "GRPCRoute.gateway.networking.k8s.io", "grpcroutes", ["v1"]
        => .if_missing(Missing::Fine).status(StatusPart::Parents);
    TLS_ROUTE = "TLSRoute.gateway.networking.k8s.io", "tlsroutes", ["v1"]
        => .if_missing(Missing::Fine).status(StatusPart::Parents);
    TCP_ROUTE = "TCPRoute.gateway.networking.k8s.io", "tcproutes", ["v1"]
        => .if_missing(Missing::Fine).status(StatusPart::Parents);
    UDP_ROUTE = "UDPRoute.gateway.networking.k8s.io", "udproutes", ["v1"]
        => .if_missing(Missing::Fine).status(StatusPart::Parents);
}

/// What a route inherits of one that delegates to it, as k8sgateway 1.18 and kgateway 2 say it.
const DELEGATION: &[&str] = &[
    "delegation.gateway.solo.io/inherit-parent-matcher",
    "delegation.gateway.solo.io/enable-policy-overrides",
    "delegation.kgateway.dev/inherit-parent-matcher",
    "kgateway.dev/inherited-policy-priority",
];

/// Secrets that others keep their own things in, often large.
const TLS_OR_OPAQUE: &str = "type!=helm.sh/release.v1,type!=fleetgate.dev/xds-identity,type!=kubernetes.io/service-account-token,\
    type!=kubernetes.io/dockerconfigjson,type!=kubernetes.io/dockercfg,type!=bootstrap.kubernetes.io/token,\
    type!=kubernetes.io/basic-auth,type!=kubernetes.io/ssh-auth";

/// Its annotations say which channel of the Gateway API is installed.
const OF_GATEWAYS: &str = "metadata.name=gateways.gateway.networking.k8s.io";
const CHANNEL: &[&str] = &["gateway.networking.k8s.io/channel", "gateway.networking.k8s.io/bundle-version"];

#[cfg(test)]
mod tests {
    use super::KINDS;

    #[test]
    fn a_kind_has_one_row() {
        for row in KINDS {
            assert_eq!(KINDS.iter().filter(|other| other.kind == row.kind).count(), 1, "{}", row.kind);
            assert!(std::ptr::eq(row.kind.row().unwrap(), row));
        }
    }
}
