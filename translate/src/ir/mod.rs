//! The ground floor: keys of nodes, and what nodes say to each other.

mod keys;
pub(crate) mod names;
mod parent;
mod rooted;
mod values;

pub(crate) use keys::{BackendKey, BackendKind, IndexKey, NodeKey, UpstreamClusterKey};
pub(crate) use parent::{ParentIr, ParentListener, TableIr, VirtualHostRole};
pub(crate) use rooted::{Rooted, Roots};
pub(crate) use values::{
    AttachedSet, Attachment, BackendIr, ClientValidationIr, ConditionValue, Context, EndpointsIr,
    ExternalAuthIr, GatewayIr, L4Backend, L4RouteIr, Limits, ListenerIr, PortIr, Scheme, TlsIr,
    UpstreamProtocol, UpstreamTls, Value,
};
