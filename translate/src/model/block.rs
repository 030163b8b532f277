//! A block of fields of k8sgateway's API. No field is dropped silently: what is not read is kept by name, and what is
//! wrong costs the top-level field that it stands in, not the object (`docs/adr/0036-schemas-from-types.md`).

use std::borrow::Cow;

use proto::{Fault, ResourceKey};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer};
use serde_json::{Map, Value};
use serde_path_to_error::Segment;

use super::validate::bracketed;

/// Bytes of a top-level field as JSON. It may be copied into each route.
const LARGEST: usize = 256 * 1024;
/// Unknown fields that are named; a status has no room for any number.
const MOST_NAMED: usize = 32;

/// The type of a block.
pub(crate) trait Fields: DeserializeOwned + JsonSchema + Default {
    /// Fields that k8sgateway 1.18 has and that have no effect here, by the reason: paths without indexes, with blanks
    /// between them.
    const UNSUPPORTED: &'static [(&'static str, &'static str)] = &[];
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Block<T> {
    pub(crate) known: T,
    /// Paths of fields that nothing reads.
    pub(crate) unknown: Vec<String>,
    /// Paths of fields that do not decode, and why.
    pub(crate) wrong: Vec<(String, String)>,
}

impl<T: Fields> Block<T> {
    fn of(mut fields: Map<String, Value>) -> Self {
        let mut wrong = Vec::new();
        fields.retain(|name, value| {
            let fits = value.to_string().len() <= LARGEST;
            if !fits {
                wrong.push((name.clone(), format!("is larger than {} KiB", LARGEST / 1024)));
            }
            fits
        });
        let mut fields = Value::Object(fields);
        drop_nulls(&mut fields);
        loop {
            let mut unknown = Vec::new();
            let mut track = serde_path_to_error::Track::new();
            let tracked = serde_path_to_error::Deserializer::new(&fields, &mut track);
            let decoded = serde_ignored::deserialize(tracked, |path| {
                if unknown.len() < MOST_NAMED {
                    unknown.push(bracketed(&path.to_string()));
                }
            });
            let error = match decoded {
                Ok(known) => return Block { known, unknown, wrong },
                Err(error) => error,
            };
            let path = track.path();
            wrong.push((path.to_string(), error.to_string()));
            let removed = match (path.iter().next(), fields.as_object_mut()) {
                (Some(Segment::Map { key }), Some(fields)) => fields.remove(key),
                _ => None,
            };
            if removed.is_none() {
                return Block { known: T::default(), unknown, wrong };
            }
        }
    }

    /// All that is wrong or not read, of a block at a field of an object.
    pub(crate) fn faults(&self, object: &ResourceKey, field: &str) -> Vec<Fault> {
        let fault = |path: &str, problem: String, remedy: &str| Fault {
            object: object.clone(),
            field: format!("{field}.{path}"),
            problem,
            remedy: remedy.to_owned(),
        };
        let wrong = self.wrong.iter().map(|(path, why)| fault(path, why.clone(), "correct the field"));
        let unknown = self.unknown.iter().map(|path| match reason(T::UNSUPPORTED, path) {
            Some(reason) => fault(path, format!("is not supported: {reason}"), "remove it"),
            None => fault(path, "is no field that is supported".to_owned(), "correct its name, or remove it"),
        });
        wrong.chain(unknown).collect()
    }
}

fn reason(unsupported: &[(&'static str, &str)], path: &str) -> Option<&'static str> {
    let names = || path.split('.').filter_map(|part| part.split('[').next());
    let has_it = |paths: &str| paths.split_whitespace().any(|known| known.split('.').eq(names()));
    unsupported.iter().find(|(_, paths)| has_it(paths)).map(|(reason, _)| *reason)
}

/// A field that is null is not there, in protobuf's JSON as for an API server.
fn drop_nulls(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|_, value| !value.is_null());
            fields.values_mut().for_each(drop_nulls);
        }
        Value::Array(items) => items.iter_mut().for_each(drop_nulls),
        _ => {}
    }
}

impl<'de, T: Fields> Deserialize<'de> for Block<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Option::deserialize(deserializer).map(|fields| Block::of(fields.unwrap_or_default()))
    }
}

impl<T: JsonSchema> JsonSchema for Block<T> {
    fn schema_name() -> Cow<'static, str> {
        T::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        T::json_schema(generator)
    }
}

/// Declares structs of k8sgateway's API. Fields are in camelCase, and their docstrings are the descriptions in the
/// definition (CRD). A field is required unless it is an `Option`, or it or its struct has `#[serde(default)]`.
macro_rules! api {
    ($($(#[$meta:meta])* struct $name:ident { $($(#[$about:meta])* $field:ident: $type:ty),* $(,)? })*) => {$(
        #[derive(Clone, Debug, Default, PartialEq, Eq, serde::Deserialize, schemars::JsonSchema)]
        #[serde(rename_all = "camelCase", expecting = "an object")]
        $(#[$meta])*
        pub(crate) struct $name {
            $($(#[$about])* pub(crate) $field: $type,)*
        }
    )*};
}
pub(crate) use api;

/// Declares enums of k8sgateway's API, in SCREAMING_SNAKE_CASE. The first value is the default. Where they are in the
/// order of Envoy's enum, `as i32` gives Envoy's number.
macro_rules! api_enums {
    ($($(#[$meta:meta])* enum $name:ident { $(#[$of_first:meta])* $first:ident $(, $(#[$about:meta])* $value:ident)* $(,)? })*) => {$(
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Deserialize, schemars::JsonSchema)]
        #[serde(rename_all = "SCREAMING_SNAKE_CASE")]
        $(#[$meta])*
        pub(crate) enum $name {
            #[default]
            $(#[$of_first])*
            $first,
            $($(#[$about])* $value,)*
        }
    )*};
}
pub(crate) use api_enums;
