//! Backends and delegation of the extension API, and UDP, for the world of `equivalence`.

use proto::{Kind, ResourceKey};
use serde_json::{Value, json};

const GROUP: &str = "gateway.networking.k8s.io";

pub(crate) fn objects() -> Vec<ResourceKey> {
    let here = [
        (Kind::GATEWAY, "open"),
        (Kind::HTTP_ROUTE, "tree-0"),
        (Kind::HTTP_ROUTE, "tree-1"),
        (Kind::HTTP_ROUTE, "tree-2"),
        (Kind::DIRECT_RESPONSE, "answer"),
        (Kind::UDP_ROUTE, "dns"),
        (Kind::SERVICE, "dns"),
        (Kind::ENDPOINT_SLICE, "dns"),
        (Kind::UPSTREAM, "tuned"),
        (Kind::UPSTREAM_GROUP, "group"),
    ];
    let settings = ResourceKey::local(Kind::SETTINGS, "fleetgate-system", "default");
    here.into_iter().map(|(kind, name)| ResourceKey::local(kind, "apps", name)).chain([settings]).collect()
}

/// A variant of one of them; `None` for other objects.
pub(crate) fn object(key: &ResourceKey, v: usize) -> Option<Value> {
    let one = |list: Value, v: usize| list[v % list.as_array().unwrap().len()].clone();
    let ports =
        json!([{"name": "udp", "port": 53 + v % 4 / 3, "protocol": "UDP"}, {"name": "tcp", "port": 53}]);
    let mut metadata = json!({});
    let spec = match (key.kind.kind(), key.name.as_str()) {
        ("Gateway", "open") => json!({"gatewayClassName": "fleetgate", "listeners": [
            {"name": "http", "port": 80, "protocol": "HTTP"}, {"name": "udp", "port": 80 + v % 2, "protocol": "UDP"}]}),
        ("HTTPRoute", name) if name.starts_with("tree") => return Some(tree(v)),
        ("DirectResponse", _) => json!({"status": 100 * (v % 5 + 1)}),
        ("UDPRoute", _) => json!({"parentRefs": [{"name": "open"}], "rules": [{"backendRefs": [
            {"name": "dns", "port": 53}, {"group": "gloo.solo.io", "kind": "UpstreamGroup", "name": "group", "weight": v % 3}]}]}),
        ("Service", "dns") => {
            metadata = json!({"labels": {"security.istio.io/tlsMode": one(json!(["istio", "disabled"]), v)}});
            json!({"ports": ports})
        }
        ("EndpointSlice", "dns") => {
            return Some(json!({"metadata": {"labels": {"kubernetes.io/service-name": "dns"}},
            "endpoints": [{"addresses": [format!("10.0.0.{}", v % 3)]}], "ports": ports}));
        }
        ("Upstream", "tuned") => {
            json!({"kube": {"serviceName": "dns", "servicePort": 53}, "maxConcurrentStreams": v % 5,
            "sslConfig": one(json!([null, {}, {"secretRef": {"name": "client"}}]), v)})
        }
        ("UpstreamGroup", _) => {
            json!({"destinations": [{"destination": {"upstream": {"name": "tuned"}}, "weight": v % 3},
            {"destination": {"kube": {"ref": {"name": "dns"}, "port": 53}}, "weight": v % 2}]})
        }
        ("Settings", _) => {
            json!({"gloo": {"circuitBreakers": {"maxRequests": v % 3}, "istioOptions": {"enableAutoMtls": v % 2 == 1}}})
        }
        _ => return None,
    };
    Some(json!({"metadata": metadata, "spec": spec}))
}

fn tree(v: usize) -> Value {
    let other = |v: usize| json!({"group": GROUP, "kind": "HTTPRoute", "name": format!("tree-{}", v % 3)});
    let parents = json!([[{"name": "open"}], [], [], [other(v / 5)], [{"name": "open"}, other(v / 5)]]);
    let children = json!([other(v), {"group": GROUP, "kind": "HTTPRoute", "name": "*"},
        {"group": "delegation.gateway.solo.io", "kind": "label", "name": "0"}, {"name": "dns", "port": 53}]);
    let answer = json!({"group": "gateway.gloo.solo.io", "kind": "DirectResponse", "name": "answer"});
    json!({
        "metadata": {"labels": {"delegation.gateway.solo.io/label": (v / 4 % 2).to_string()},
            "annotations": {"delegation.gateway.solo.io/inherit-parent-matcher": (v % 7 < 4).to_string()}},
        "spec": {"parentRefs": parents[v % 5], "rules": [
            {"matches": [{"path": {"value": "/t"}}], "backendRefs": [children[v % 4]], "timeouts": {"request": format!("{v}s")}},
            {"matches": [{"path": {"value": "/t/g"}}], "backendRefs": [{"group": "gloo.solo.io", "kind": "UpstreamGroup", "name": "group"}]},
            {"filters": [{"type": "ExtensionRef", "extensionRef": answer}]}]}})
}
