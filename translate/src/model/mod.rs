//! Our types of the API fields that we read.
//!
//! An object is decoded once, here. One that does not decode becomes a fault with the field's path.

mod backend_tls_policy;
mod block;
mod core;
mod crd;
mod definition;
mod delegation;
mod direct_response;
mod duration;
mod gateway;
mod gateway_parameters;
mod gateway_tls;
mod grpc_route;
mod http_route;
mod l4_route;
mod listener_filters;
mod listener_set;
pub(crate) mod options;
mod reference;
mod reference_grant;
mod scalars;
mod services;
mod settings;
pub(crate) mod upstream;
mod validate;

use std::collections::BTreeMap;
use std::sync::Arc;

use engine::Model;
use proto::{ArcStr, Fault, Kind, ResourceKey};
use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::cx::GatewayApi;

pub(crate) use self::core::{
    AuthoritiesState, AuthoritiesVerdict, ClusterTrustBundle, ConfigMap, EndpointSlice, KeyState, Namespace,
    Secret, Service, ServiceLabels, ServicePort,
};
pub(crate) use backend_tls_policy::{BackendTlsPolicy, SubjectAltName, Validation};
pub(crate) use block::{Block, Fields, api, api_enums};
pub(crate) use crd::at_most_one;
pub use crd::{Crd, crds};
pub(crate) use definition::CustomResourceDefinition;
pub(crate) use delegation::{ALL_NAMES, Children, Delegating};
pub(crate) use direct_response::DirectResponse;
pub(crate) use duration::{GepDuration, GoDuration};
pub(crate) use gateway::{AllowedRoutes, Gateway, GatewayClass, Listener, RouteNamespaces};
pub(crate) use gateway_parameters::{GatewayParameters, merge as merge_parameters};
pub(crate) use gateway_tls::{ClientValidation, FrontendTls, Place, ValidationMode};
pub(crate) use grpc_route::{GrpcMatch, GrpcRoute, GrpcRule, MethodMatch, Rpc};
pub(crate) use http_route::{
    BackendRef, Cors, Filter, Fraction, HeaderFilter, HttpRoute, Match, Mirror, NameMatch, PathMatch,
    PathModifier, Redirect, Rule, SessionPersistence, Spec,
};
pub(crate) use l4_route::{TcpRoute, TlsRoute, TlsSpec, UdpRoute};
pub(crate) use listener_filters::ExternalAuth;
pub(crate) use listener_set::ListenerSet;
pub(crate) use options::route::Options;
pub(crate) use options::{HttpListenerOption, ListenerOption, RouteOption, VirtualHostOption};
pub(crate) use reference::{ParentRef, Reference, TargetRef};
pub(crate) use reference_grant::ReferenceGrant;
pub(crate) use scalars::{Base64, Int64, Percent, Within};
pub use services::services_of;
pub(crate) use settings::Settings;
pub(crate) use upstream::{Upstream, UpstreamGroup};
pub use validate::validate;

/// The part of `metadata` that translation reads.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct Meta {
    pub(crate) labels: BTreeMap<ArcStr, ArcStr>,
    /// Those that the row of the kind names.
    pub(crate) annotations: BTreeMap<ArcStr, ArcStr>,
    /// RFC 3339 in UTC, so text order is time order; empty where the source has none.
    pub(crate) creation_timestamp: ArcStr,
}

/// Gives all models to a macro: the kind, its type, and how exact [`validate`] is with it. A kind that sources read and
/// that is missing here fails a test.
macro_rules! models {
    ($then:ident) => {
        $then! {
            kept {
                NAMESPACE => Namespace, Read;
                CUSTOM_RESOURCE_DEFINITION => CustomResourceDefinition, Anything;
                GATEWAY_CLASS => GatewayClass, Exact;
                GATEWAY_PARAMETERS => GatewayParameters, Anything;
                REFERENCE_GRANT => ReferenceGrant, Exact;
                SECRET => Secret, Read;
                CONFIG_MAP => ConfigMap, Read;
                CLUSTER_TRUST_BUNDLE => ClusterTrustBundle, Exact;
                SERVICE => Service, Read;
                ENDPOINT_SLICE => EndpointSlice, Read;
                SETTINGS => Settings, Read;
                UPSTREAM => Upstream, Read;
                UPSTREAM_GROUP => UpstreamGroup, Read;
                DIRECT_RESPONSE => DirectResponse, Exact;
                BACKEND_TLS_POLICY => BackendTlsPolicy, Exact;
                ROUTE_OPTION => RouteOption, Read;
                VIRTUAL_HOST_OPTION => VirtualHostOption, Read;
                LISTENER_OPTION => ListenerOption, Read;
                HTTP_LISTENER_OPTION => HttpListenerOption, Read;
                GATEWAY => Gateway, Read;
                LISTENER_SET => ListenerSet, Read;
            }
            on_demand {
                HTTP_ROUTE => HttpRoute, Exact;
                GRPC_ROUTE => GrpcRoute, Exact;
                TLS_ROUTE => TlsRoute, Exact;
                TCP_ROUTE => TcpRoute, Exact;
                UDP_ROUTE => UdpRoute, Exact;
            }
        }
    };
}
pub(crate) use models;

macro_rules! decoded {
    (
        kept { $($kind:ident => $model:ident, $_exact:ident;)* }
        on_demand { $($lazy_kind:ident => $lazy:ident, $_lazy_exact:ident;)* }
    ) => {
        /// An object in decoded form.
        #[derive(Debug)]
        pub(crate) enum Decoded {
            $(#[allow(missing_docs)] $model(Arc<$model>),)*
            /// An HTTPRoute that others read.
            Delegating(Arc<Delegating>),
            /// Decoded by the one node that reads it, and not kept.
            OnDemand,
            /// Of a kind that translation does not read.
            Other,
        }

        $(impl Model<GatewayApi> for $model {
            const KIND: Kind = Kind::$kind;
            fn parse(key: &ResourceKey, json: &[u8]) -> Result<Self, Fault> {
                parse(key, json)
            }
            fn of(decoded: &Decoded) -> Option<Arc<Self>> {
                match decoded {
                    Decoded::$model(model) => Some(Arc::clone(model)),
                    _ => None,
                }
            }
        })*

        $(impl Model<GatewayApi> for $lazy {
            const KIND: Kind = Kind::$lazy_kind;
            fn parse(key: &ResourceKey, json: &[u8]) -> Result<Self, Fault> {
                parse(key, json)
            }
            fn of(_: &Decoded) -> Option<Arc<Self>> {
                None
            }
        })*

        /// Decodes an object.
        pub(crate) fn decode(key: &ResourceKey, json: &[u8]) -> Result<Decoded, Fault> {
            $(if key.kind == Kind::$kind {
                return parse(key, json).map(|model| Decoded::$model(Arc::new(model)));
            })*
            $(if key.kind == Kind::$lazy_kind {
                let kept = Delegating::of_json(key, json).map(Arc::new);
                return Ok(kept.map_or(Decoded::OnDemand, Decoded::Delegating));
            })*
            Ok(Decoded::Other)
        }
    };
}
models!(decoded);

/// Decodes the JSON of an object of a known kind.
pub(crate) fn parse<M: DeserializeOwned>(key: &ResourceKey, json: &[u8]) -> Result<M, Fault> {
    // Tracking the path allocates for each field, and only a fault needs it.
    if let Ok(model) = serde_json::from_slice(json) {
        return Ok(model);
    }
    let mut deserializer = serde_json::Deserializer::from_slice(json);
    serde_path_to_error::deserialize(&mut deserializer).map_err(|error| {
        let path = error.path().to_string();
        let text = error.inner().to_string();
        // serde_json appends its own position, which means nothing to who wrote YAML.
        let problem = text.split(" at line ").next().unwrap_or(&text).to_owned();
        Fault {
            object: key.clone(),
            field: if path == "." { String::new() } else { path },
            problem,
            remedy: "correct the field; the object is ignored until then".to_owned(),
        }
    })
}
