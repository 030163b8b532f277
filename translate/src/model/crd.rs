//! Definitions (CRDs) of the extension API, made of the types that decode it (`docs/adr/0036-schemas-from-types.md`).

use proto::Kind;
use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, Schema};
use serde_json::{Map, Value, json};

use super::Fields;
use super::direct_response::DirectResponseSpec;
use super::options::OptionsSpec;
use super::options::http_listener::HttpListenerOptions;
use super::options::listener::ListenerOptions;
use super::options::route::Options;
use super::options::virtual_host::VirtualHostOptions;
use super::settings::SettingsSpec;
use super::upstream::{UpstreamGroupSpec, UpstreamSpec};

const KEEP: &str = "x-kubernetes-preserve-unknown-fields";

/// A kind of the extension API.
#[derive(Debug)]
pub struct Crd {
    /// Group and name.
    pub kind: Kind,
    /// The CustomResourceDefinition.
    pub definition: Value,
    /// Fields of k8sgateway 1.18 that have no effect: a reason, and paths with blanks between them.
    pub unsupported: &'static [(&'static str, &'static str)],
}

/// All kinds whose definitions are made of their types.
pub fn crds() -> Vec<Crd> {
    vec![
        of_options::<Options>(Kind::ROUTE_OPTION, &["rto", "rtopts", "grto"], "rules of HTTPRoutes"),
        of_options::<VirtualHostOptions>(
            Kind::VIRTUAL_HOST_OPTION,
            &["vho", "vhopts", "gvho"],
            "the virtual hosts of listeners",
        ),
        of_options::<ListenerOptions>(
            Kind::LISTENER_OPTION,
            &["lisopts", "glisopts"],
            "the connections of ports",
        ),
        of_options::<HttpListenerOptions>(
            Kind::HTTP_LISTENER_OPTION,
            &["hlisopts", "ghlisopts"],
            "the requests of ports",
        ),
        crd::<UpstreamSpec, UpstreamSpec>(Kind::UPSTREAM, &["us"], "A backend, with how it is spoken to."),
        crd::<UpstreamGroupSpec, UpstreamGroupSpec>(
            Kind::UPSTREAM_GROUP,
            &["ug"],
            "Backends with weights, which routes refer to as one.",
        ),
        crd::<DirectResponseSpec, DirectResponseSpec>(
            Kind::DIRECT_RESPONSE,
            &["dr"],
            "An answer that the proxy gives by itself, for rules that refer to it.",
        ),
        crd::<SettingsSpec, SettingsSpec>(
            Kind::SETTINGS,
            &["st"],
            "Defaults of an installation: the object named default in its namespace.",
        ),
    ]
}

fn of_options<B: Fields>(kind: Kind, short_names: &[&str], target: &str) -> Crd {
    crd::<OptionsSpec<B>, B>(kind, short_names, &format!("Options for {target}."))
}

/// The definition of a kind with the spec `S`, in which the block `B` stands, or which is that block.
fn crd<S: JsonSchema, B: Fields>(kind: Kind, short_names: &[&str], description: &str) -> Crd {
    let row = kind.row().expect("invariant: a kind with a model has a row");
    let settings = SchemaSettings::draft2020_12().with(|settings| settings.inline_subschemas = true);
    let spec = structural(settings.into_generator().into_root_schema_for::<S>().as_value());
    let schema = json!({"description": description, "type": "object", "properties": {
        "apiVersion": {"type": "string"},
        "kind": {"type": "string"},
        "metadata": {"type": "object"},
        "spec": spec,
        "status": {"type": "object", KEEP: true},
    }});
    let definition = json!({
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {
            "name": row.resource(),
            "labels": {"app.kubernetes.io/name": "fleetgate", "app.kubernetes.io/part-of": "fleetgate"},
            "annotations": {"helm.sh/resource-policy": "keep"},
        },
        "spec": {
            "group": kind.group(),
            "scope": "Namespaced",
            "names": {
                "kind": kind.kind(),
                "listKind": format!("{}List", kind.kind()),
                "plural": row.plural,
                "singular": kind.kind().to_lowercase(),
                "shortNames": short_names,
                "categories": ["gloo-gateway"],
            },
            "versions": [{
                "name": row.versions[0],
                "served": true,
                "storage": true,
                "subresources": {"status": {}},
                "schema": {"openAPIV3Schema": schema},
            }],
        },
    });
    Crd { kind, definition, unsupported: B::UNSUPPORTED }
}

/// A JSON schema as Kubernetes takes it: one type a field, no references. Objects keep unknown fields, so that a status
/// can name them.
fn structural(schema: &Value) -> Value {
    let mut made = Map::new();
    for (word, value) in schema.as_object().into_iter().flatten() {
        let items = || value.as_array().into_iter().flatten();
        let value = match word.as_str() {
            // Of an `Option`: its value, or null.
            "anyOf" => {
                if let Value::Object(inner) = structural(&value[0]) {
                    made = inner.into_iter().chain(made).collect();
                }
                continue;
            }
            "type" => items().next().unwrap_or(value).clone(),
            "enum" => items().filter(|one| !one.is_null()).cloned().collect(),
            "properties" => {
                let all = value.as_object().into_iter().flatten();
                all.map(|(name, schema)| (name.clone(), structural(schema))).collect()
            }
            "items" | "additionalProperties" if value.is_object() => structural(value),
            "description" => value.as_str().unwrap_or_default().replace('\n', " ").into(),
            "required" | "pattern" => value.clone(),
            _ if ["min", "max", "x-"].iter().any(|start| word.starts_with(start)) => value.clone(),
            _ => continue,
        };
        made.insert(word.clone(), value);
    }
    let is_open = match made.get("type").and_then(Value::as_str) {
        Some("object") => !made.contains_key("additionalProperties"),
        Some("array") => {
            made.entry("items").or_insert_with(|| json!({KEEP: true}));
            false
        }
        Some(_) => false,
        None => !made.contains_key("x-kubernetes-int-or-string"),
    };
    if is_open {
        made.insert(KEEP.to_owned(), true.into());
    }
    made.into()
}

/// For `#[schemars(transform = …)]`: a rule (CEL) that an object has one of some fields at most. Not for items of lists
/// without a limit, whose rules an API server finds too costly.
pub(crate) fn at_most_one(fields: &'static [&'static str]) -> impl FnMut(&mut Schema) {
    move |schema| {
        let counts: Vec<String> = fields.iter().map(|field| format!("(has(self.{field}) ? 1 : 0)")).collect();
        let message = format!("only one of {} may be set", fields.join(", "));
        let rules = schema.ensure_object().entry("x-kubernetes-validations").or_insert_with(|| json!([]));
        if let Value::Array(rules) = rules {
            rules.push(json!({"rule": format!("{} <= 1", counts.join(" + ")), "message": message}));
        }
    }
}
