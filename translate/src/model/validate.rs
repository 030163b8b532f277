//! What an API server's schema would refuse, for sources that have no API server.

use proto::{Fault, Kind, ResourceKey};
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::models;

/// How exact we are with objects of a kind.
#[derive(Clone, Copy, PartialEq)]
enum Form {
    /// Not at all: what is wrong is told by who reads it.
    Anything,
    /// The fields that are read must be right.
    Read,
    /// The model has every field of the spec, so any other is a mistake too.
    Exact,
}

macro_rules! validate {
    (
        kept { $($kind:ident => $model:ident, $exact:ident;)* }
        on_demand { $($lazy_kind:ident => $lazy:ident, $lazy_exact:ident;)* }
    ) => {
        /// Faults of an object's form: fields of the wrong type, missing fields, unknown fields under `spec`.
        /// An object with such faults should not be published: the last good version stays in effect.
        pub fn validate(key: &ResourceKey, object: &Value) -> Vec<Fault> {
            $(if key.kind == Kind::$kind {
                return check::<super::$model>(key, object, Form::$exact);
            })*
            $(if key.kind == Kind::$lazy_kind {
                return check::<super::$lazy>(key, object, Form::$lazy_exact);
            })*
            Vec::new()
        }
    };
}
models!(validate);

fn check<M: DeserializeOwned>(key: &ResourceKey, object: &Value, form: Form) -> Vec<Fault> {
    if form == Form::Anything {
        return Vec::new();
    }
    let mut unknown = Vec::new();
    let mut track = serde_path_to_error::Track::new();
    let tracked = serde_path_to_error::Deserializer::new(object, &mut track);
    let result: Result<M, _> = serde_ignored::deserialize(tracked, |path| unknown.push(path.to_string()));
    if let Err(error) = result {
        let field = track.path().to_string();
        let problem = error.to_string();
        let remedy = format!("{}; the last good version stays in effect until then", remedy(&problem));
        let field = if field == "." { String::new() } else { field };
        return vec![Fault { object: key.clone(), field, problem, remedy }];
    }
    // Sources may know fields of a newer API version only by name; status and metadata are not ours.
    unknown.retain(|path| {
        form == Form::Exact && path.starts_with("spec.") && !KNOWN_BUT_UNREAD.iter().any(|f| path.contains(f))
    });
    unknown
        .into_iter()
        .map(|path| Fault {
            object: key.clone(),
            problem: format!("there is no field {:?}", path.rsplit('.').next().unwrap_or(&path)),
            field: bracketed(&path),
            remedy: "correct its name or remove it; the last good version stays in effect until then"
                .to_owned(),
        })
        .collect()
}

/// A name may look like something else to YAML 1.1.
fn remedy(problem: &str) -> &'static str {
    let is_word = problem.contains("invalid type: boolean");
    match problem.contains("expected a string") {
        true if is_word => "put it in quotes: YAML takes y, n, yes, no, on, off, true and false for booleans",
        true if !problem.contains("sequence") && !problem.contains("map") => "put it in quotes",
        _ => "correct the field",
    }
}

/// Fields of the experimental channel that are let through without effect.
const KNOWN_BUT_UNREAD: &[&str] = &["useDefaultGateways", "externalAuth"];

/// `spec.rules.0.name` as `spec.rules[0].name`.
pub(super) fn bracketed(path: &str) -> String {
    path.split('.').filter(|part| *part != "?").enumerate().fold(String::new(), |mut text, (index, part)| {
        if part.bytes().all(|byte| byte.is_ascii_digit()) {
            text.push_str(&format!("[{part}]"));
        } else {
            if index > 0 {
                text.push('.');
            }
            text.push_str(part);
        }
        text
    })
}

#[cfg(test)]
mod tests {
    use proto::{Kind, ResourceKey};
    use serde_json::json;

    fn texts(object: &serde_json::Value) -> Vec<String> {
        let key = ResourceKey::local(Kind::HTTP_ROUTE, "default", "web");
        super::validate(&key, object).iter().map(ToString::to_string).collect()
    }

    #[test]
    fn a_wrong_type_names_the_field() {
        let object =
            json!({"metadata": {}, "spec": {"rules": [{"backendRefs": [{"name": "a", "port": "http"}]}]}});
        let texts = texts(&object);
        assert_eq!(texts.len(), 1, "{texts:?}");
        assert!(texts[0].contains("spec.rules[0].backendRefs[0]"), "{texts:?}");
    }

    #[test]
    fn a_name_that_is_a_boolean_to_yaml_is_told_to_be_quoted() {
        let object =
            |name: serde_json::Value| json!({"metadata": {}, "spec": {"parentRefs": [{"name": name}]}});
        let of_word = texts(&object(json!(false)));
        assert!(of_word[0].contains("put it in quotes: YAML takes y, n,"), "{of_word:?}");
        let of_number = texts(&object(json!(8080)));
        assert!(of_number[0].contains("put it in quotes;"), "{of_number:?}");
        let of_list = texts(&object(json!([])));
        assert!(of_list[0].contains("correct the field"), "{of_list:?}");
    }

    #[test]
    fn an_unknown_field_is_named() {
        let object = json!({"metadata": {"labels": {}, "ownerReferences": []}, "spec": {"hostname": "a"}});
        assert_eq!(
            texts(&object),
            ["HTTPRoute default/web: spec.hostname: there is no field \"hostname\"; \
              correct its name or remove it; the last good version stays in effect until then"]
        );
    }

    #[test]
    fn a_good_route_has_no_faults() {
        let object = json!({"metadata": {}, "spec": {
            "parentRefs": [{"name": "web"}], "hostnames": ["a.example.com"],
            "rules": [{"name": "r", "matches": [{"path": {"type": "Exact", "value": "/a"}, "method": "GET",
                "headers": [{"name": "x", "value": "1"}], "queryParams": [{"name": "x", "value": "1"}]}],
                "filters": [{"type": "URLRewrite", "urlRewrite": {"path": {"type": "ReplaceFullPath", "replaceFullPath": "/b"}}}],
                "backendRefs": [{"name": "s", "port": 80, "weight": 1, "filters": []}],
                "timeouts": {"request": "1s"}, "retry": {"attempts": 2, "codes": [503], "backoff": "10ms"}}]}});
        assert_eq!(texts(&object), Vec::<String>::new());
    }
}
