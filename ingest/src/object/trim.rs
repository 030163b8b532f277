//! What of an object goes into an event.

use proto::Kind;
use proto::kinds::Metadata;
use serde_json::{Map, Value};

use super::authorities;

/// Metadata that is read, where more than names is.
const METADATA: [&str; 5] = ["name", "namespace", "labels", "annotations", "creationTimestamp"];

/// Fields of an endpoint that nobody reads. They are more than half of an EndpointSlice.
const UNREAD: [&str; 3] = ["targetRef", "nodeName", "deprecatedTopology"];

/// Drops what a file cannot know or an event must not carry.
pub(super) fn metadata(metadata: &mut Map<String, Value>, kind: &Kind) {
    let (fields, read) = match kind.row().map(|row| row.metadata) {
        Some(Metadata::Names) => (&METADATA[..2], &[][..]),
        Some(Metadata::WithAnnotations(names)) => (&METADATA[..], names),
        None => (&METADATA[..], &[][..]),
    };
    metadata.retain(|field, _| fields.contains(&field.as_str()));
    match metadata.get_mut("annotations") {
        Some(Value::Object(annotations)) => annotations.retain(|name, _| read.contains(&name.as_str())),
        Some(_) if read.is_empty() => drop(metadata.remove("annotations")),
        _ => {}
    }
    metadata.retain(|_, value| !value.is_null() && !value.as_object().is_some_and(Map::is_empty));
}

/// Trims an object that is not a Secret.
pub(super) fn trim(map: &mut Map<String, Value>, kind: &Kind) {
    let status = map.remove("status");
    if *kind == Kind::SERVICE
        && let Some(balancer) = status.and_then(|mut status| status.get_mut("loadBalancer").map(Value::take))
        && balancer.as_object().is_some_and(|fields| !fields.is_empty())
    {
        map.insert("status".to_owned(), serde_json::json!({ "loadBalancer": balancer }));
    }
    if *kind == Kind::ENDPOINT_SLICE
        && let Some(Value::Array(endpoints)) = map.get_mut("endpoints")
    {
        for endpoint in endpoints.iter_mut().filter_map(Value::as_object_mut) {
            endpoint.retain(|field, _| !UNREAD.contains(&field.as_str()));
        }
    }
    if *kind == Kind::CONFIG_MAP {
        authorities::config_map(map);
    }
    if *kind == Kind::CLUSTER_TRUST_BUNDLE {
        authorities::trust_bundle(map);
    }
    // Its schemas are large, and nobody reads them.
    if *kind == Kind::CUSTOM_RESOURCE_DEFINITION {
        map.remove("spec");
    }
}
