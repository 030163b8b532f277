//! Messages with maps, encoded in the order of their keys. prost writes a map in the random order of its hashes, and
//! equal messages must give equal bytes.

use std::collections::BTreeMap;

use envoy_types::pb::envoy::config::route::v3::{Route, VirtualHost};
use envoy_types::pb::google::protobuf::value::Kind;
use envoy_types::pb::google::protobuf::{Any, ListValue, Struct, Value};
use prost::Message;
use serde_json::Value as Json;

/// A route's bytes.
pub(crate) fn route(mut route: Route) -> Vec<u8> {
    const METADATA: u32 = 4;
    const FILTERS: u32 = 13;
    if route.typed_per_filter_config.len() < 2 && route.metadata.is_none() {
        return route.encode_to_vec();
    }
    let filters = map(FILTERS, &std::mem::take(&mut route.typed_per_filter_config), Any::encode_to_vec);
    let metadata = route.metadata.take().map(|all| field(METADATA, map(1, &all.filter_metadata, structure)));
    [route.encode_to_vec(), filters, metadata.unwrap_or_default()].concat()
}

/// The bytes of a virtual host without routes.
pub(crate) fn virtual_host(mut host: VirtualHost) -> Vec<u8> {
    const FILTERS: u32 = 15;
    let filters = map(FILTERS, &std::mem::take(&mut host.typed_per_filter_config), Any::encode_to_vec);
    [host.encode_to_vec(), filters].concat()
}

/// A `Struct`'s bytes.
pub(crate) fn structure(structure: &Struct) -> Vec<u8> {
    map(1, &structure.fields, value)
}

/// An encoded message as a field of another.
pub(crate) fn field(tag: u32, message: Vec<u8>) -> Vec<u8> {
    let mut bytes = Vec::new();
    prost::encoding::bytes::encode(tag, &message, &mut bytes);
    bytes
}

/// A JSON object as a `Struct`.
pub(crate) fn of_json(object: &serde_json::Map<String, Json>) -> Struct {
    fn of(json: &Json) -> Value {
        let kind = match json {
            Json::Null => Kind::NullValue(0),
            Json::Bool(holds) => Kind::BoolValue(*holds),
            Json::Number(number) => Kind::NumberValue(number.as_f64().unwrap_or_default()),
            Json::String(text) => Kind::StringValue(text.clone()),
            Json::Array(items) => Kind::ListValue(ListValue { values: items.iter().map(of).collect() }),
            Json::Object(object) => Kind::StructValue(of_json(object)),
        };
        Value { kind: Some(kind) }
    }
    Struct { fields: object.iter().map(|(name, json)| (name.clone(), of(json))).collect() }
}

fn value(one: &Value) -> Vec<u8> {
    const STRUCT: u32 = 5;
    const LIST: u32 = 6;
    match &one.kind {
        Some(Kind::StructValue(inner)) => field(STRUCT, structure(inner)),
        Some(Kind::ListValue(list)) => {
            field(LIST, list.values.iter().flat_map(|one| field(1, value(one))).collect())
        }
        _ => one.encode_to_vec(),
    }
}

fn map<'a, V: 'a>(
    tag: u32,
    entries: impl IntoIterator<Item = (&'a String, &'a V)>,
    encode: fn(&V) -> Vec<u8>,
) -> Vec<u8> {
    let entry =
        |(key, value): (&String, &V)| [field(1, key.clone().into()), field(2, encode(value))].concat();
    BTreeMap::from_iter(entries).into_iter().flat_map(|one| field(tag, entry(one))).collect()
}
