//! One domain of a route table: a virtual host, which is filled with the routes of the objects that serve it
//! by whoever serves the table.

use bytes::Bytes;
use envoy_types::pb::envoy::config::route::v3::route_match::PathSpecifier;
use envoy_types::pb::envoy::config::route::v3::{Route, RouteMatch, VirtualHost};
use prost::Message;
use proto::{ArcStr, Put, ResourceKey, Routing, XdsKey};

use super::route::answer;
use crate::cx::{Cx, Output};
use crate::envoy::ordered;
use crate::features::{self, FeatureIr};
use crate::ir::{Limits, NodeKey, Value, VirtualHostRole};

/// How often a request that no backend has seen anything of is tried again, where its route says nothing of retries.
const RETRIES: u32 = 2;

pub(crate) fn compute(gateway: &ResourceKey, table: &ArcStr, domain: &ArcStr, cx: &mut Cx<'_>) -> Output {
    let mut output = Output::of(Value::Absent);
    let table_node = NodeKey::RouteTable(gateway.clone(), table.clone());
    let Some(Value::RouteTable(ir)) = cx.node(table_node) else { return output };
    let (routes, settings, routing) = match ir.role(domain) {
        Some(VirtualHostRole::Routes(up_to)) => {
            (Vec::new(), ir.settings.get(&up_to), Some(Routing::UpTo(up_to)))
        }
        Some(VirtualHostRole::Misdirected) => (vec![misdirected()], None, None),
        None => return output,
    };
    let host = VirtualHost {
        name: domain.to_string(),
        domains: vec![domain.to_string()],
        routes,
        ..VirtualHost::default()
    };
    // Fields of a message concatenate.
    let body = [&host.encode_to_vec()[..], settings.map_or(&[], |bytes| &bytes[..])].concat();
    let key = XdsKey::virtual_host(gateway.clone(), table.clone(), domain.clone());
    let mut put = Put::new(key, body);
    put.version = put.version.with(routing_version(routing.as_ref()));
    put.routing = routing;
    output.puts.push(put);
    output
}

/// What all virtual hosts of a listener with these features have, encoded once for them all.
pub(super) fn settings(features: Vec<FeatureIr>, limits: Limits) -> Bytes {
    let mut host = VirtualHost::default();
    // Said once here: a route with a policy of its own does not get this one.
    for feature in features::merged(features, vec![features::retries_by_default(RETRIES)]) {
        feature.on_virtual_host(&mut host, limits);
    }
    ordered::virtual_host(host).into()
}

fn routing_version(routing: Option<&Routing>) -> proto::ContentHash {
    match routing {
        Some(Routing::UpTo(domain)) => proto::ContentHash::of_named("up to", domain.as_bytes()),
        _ => proto::ContentHash::default(),
    }
}

/// RFC 9110, 15.5.20: the connection is not authoritative for this host; the client opens another.
fn misdirected() -> Route {
    let everything =
        RouteMatch { path_specifier: Some(PathSpecifier::Prefix("/".to_owned())), ..RouteMatch::default() };
    Route {
        name: "misdirected".to_owned(),
        r#match: Some(everything),
        action: Some(answer(421)),
        ..Route::default()
    }
}
