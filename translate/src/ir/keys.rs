//! Keys of nodes and of buckets.

use proto::{ArcStr, ClusterId, Kind, Name, ResourceKey};

use super::UpstreamProtocol;

/// What requests are sent to.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) struct BackendKey {
    pub(crate) object: ResourceKey,
    pub(crate) kind: BackendKind,
}

/// What kind of object a backend is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) enum BackendKind {
    /// One port of a Service.
    Service { port: u16 },
    /// One port of a Service, of protocol UDP.
    UdpService { port: u16 },
    /// An Upstream of k8sgateway.
    Upstream,
}

impl BackendKey {
    /// An object as a backend.
    pub(crate) fn of(object: ResourceKey, kind: BackendKind) -> BackendKey {
        BackendKey { object, kind }
    }

    /// The object.
    pub(crate) fn object(&self) -> ResourceKey {
        self.object.clone()
    }
}

/// A backend as one Envoy cluster: what it is, and what it is spoken to in.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) struct UpstreamClusterKey {
    pub(crate) backend: BackendKey,
    pub(crate) protocol: UpstreamProtocol,
}

/// A node: what is computed, and for what. `ResourceKey`s of Gateways come first, so that all of a
/// scope's nodes of a stage sort together.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) enum NodeKey {
    /// Is a GatewayClass ours, and its status.
    Class(ResourceKey),
    /// What a backend is for a proxy.
    Backend(BackendKey),
    /// A Gateway's listeners.
    Gateway(ResourceKey),
    /// A Gateway as its routes see it.
    Parent(ResourceKey),
    /// Gateway, port: the listeners that serve there.
    Port(ResourceKey, u16),
    /// What a Gateway shows to backends.
    ClientCertificate(ResourceKey),
    /// A route of any kind: where it attaches, its status, its encoded routes.
    Route(ResourceKey),
    /// Gateway, route table, domain.
    VirtualHost(ResourceKey, ArcStr, ArcStr),
    /// Gateway, route table: all but its virtual hosts.
    RouteTable(ResourceKey, ArcStr),
    /// Gateway, port.
    Listener(ResourceKey, u16),
    /// Gateway, port of UDP: its listener, with a cluster of its own.
    UdpListener(ResourceKey, u16),
    /// Gateway, Secret.
    Secret(ResourceKey, ResourceKey),
    /// Gateway, backend.
    UpstreamCluster(ResourceKey, UpstreamClusterKey),
    /// Gateway, backend.
    Endpoints(ResourceKey, UpstreamClusterKey),
    /// A Gateway's status.
    GatewayStatus(ResourceKey),
    /// A ListenerSet's status.
    ListenerSetStatus(ResourceKey),
    /// The status of an Upstream, an UpstreamGroup or Settings.
    BackendStatus(ResourceKey),
    /// A policy's status.
    PolicyStatus(ResourceKey),
}

impl NodeKey {
    /// Where in the order of computation the node stands.
    pub(crate) fn level(&self) -> usize {
        match self {
            NodeKey::Class(_) | NodeKey::Backend(_) => 0,
            NodeKey::Gateway(_) => 1,
            NodeKey::Parent(_) | NodeKey::Port(..) | NodeKey::ClientCertificate(_) => 2,
            NodeKey::Route(_) | NodeKey::RouteTable(..) => 3,
            NodeKey::VirtualHost(..)
            | NodeKey::Listener(..)
            | NodeKey::UdpListener(..)
            | NodeKey::UpstreamCluster(..)
            | NodeKey::GatewayStatus(_)
            | NodeKey::ListenerSetStatus(_)
            | NodeKey::BackendStatus(_)
            | NodeKey::PolicyStatus(_) => 4,
            NodeKey::Secret(..) | NodeKey::Endpoints(..) => 5,
        }
    }

    /// The object that the node is for: of what is made for a Gateway of another object, that object.
    pub(crate) fn subject(&self) -> ResourceKey {
        match self {
            NodeKey::Class(object)
            | NodeKey::Gateway(object)
            | NodeKey::Parent(object)
            | NodeKey::Port(object, _)
            | NodeKey::ClientCertificate(object)
            | NodeKey::Route(object)
            | NodeKey::VirtualHost(object, ..)
            | NodeKey::RouteTable(object, _)
            | NodeKey::Listener(object, _)
            | NodeKey::UdpListener(object, _)
            | NodeKey::Secret(_, object)
            | NodeKey::GatewayStatus(object)
            | NodeKey::ListenerSetStatus(object)
            | NodeKey::BackendStatus(object)
            | NodeKey::PolicyStatus(object) => object.clone(),
            NodeKey::Backend(backend) => backend.object(),
            NodeKey::UpstreamCluster(_, cluster) | NodeKey::Endpoints(_, cluster) => cluster.backend.object(),
        }
    }

    /// Name of the stage, as a metric label.
    pub(crate) fn stage(&self) -> &'static str {
        match self {
            NodeKey::Class(_) => "class",
            NodeKey::Backend(_) => "backend",
            NodeKey::Gateway(_) => "gateway",
            NodeKey::Parent(_) => "parent",
            NodeKey::Port(..) => "port",
            NodeKey::ClientCertificate(_) => "client_certificate",
            NodeKey::Route(_) => "route",
            NodeKey::VirtualHost(..) => "virtual_host",
            NodeKey::RouteTable(..) => "route_table",
            NodeKey::Listener(..) => "listener",
            NodeKey::UdpListener(..) => "udp_listener",
            NodeKey::Secret(..) => "secret",
            NodeKey::UpstreamCluster(..) => "cluster",
            NodeKey::Endpoints(..) => "endpoints",
            NodeKey::GatewayStatus(_) => "gateway_status",
            NodeKey::ListenerSetStatus(_) => "listener_set_status",
            NodeKey::BackendStatus(_) => "backend_status",
            NodeKey::PolicyStatus(_) => "policy_status",
        }
    }
}

/// A bucket of an index.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) enum IndexKey {
    /// ReferenceGrants of a namespace.
    GrantsIn(ClusterId, Name),
    /// EndpointSlices of a Service.
    SlicesOf(ResourceKey),
    /// Policies of a kind that aim at an object, or at a section of it.
    PoliciesOf(Kind, ResourceKey),
    /// ListenerSets that want to attach to a Gateway.
    ListenerSetsOf(ResourceKey),
    /// Gateway or ListenerSet, listener: routes attached, whether or not they serve.
    AttachedTo(ResourceKey, ArcStr),
    /// Gateways and ListenerSets with a listener at a port, which is one of UDP or not.
    BoundAt(ClusterId, u16, bool),
    /// HTTPRoutes that delegate to this one; with the name `*`, to all of its namespace.
    DelegatingTo(ResourceKey),
    /// HTTPRoutes that delegate to those whose label has this value.
    DelegatingToLabel(ClusterId, ArcStr),
    /// Gateways that use an object: they send requests to a Service or an Upstream, or serve with a RouteOption.
    GatewaysOf(ResourceKey),
    /// Gateway, port: that Gateway, while each connection there has its own rate limits.
    LimitsPerConnection(ResourceKey, u16),
    /// Gateway, port: that Gateway, while answers there tell of rate limits.
    LimitsInHeaders(ResourceKey, u16),
    /// Gateway, port, HTTP filter: that Gateway, while a route there needs the filter. Its second user changes nothing.
    FilterAt(ResourceKey, u16, &'static str),
}
