//! What no condition says and people look for: references to what is not there, Services without endpoints, rules
//! that another one shadows. Found when somebody asks, in the objects as the log has them: changes pay nothing for it.

mod backends;
mod objects;
mod parents;
mod shadows;

use proto::{ClusterId, Event, ResourceKey};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use objects::Objects;

/// Something that may be a mistake.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hint {
    /// In CamelCase; `NoMatchingParent` where the Gateway API has a word.
    pub reason: String,
    /// Path of the field, empty for the whole object.
    pub field: String,
    /// What is odd.
    pub problem: String,
    /// What to do about it.
    pub remedy: String,
    /// The parentRef that leads nowhere.
    #[serde(rename = "parentRef", skip_serializing_if = "Option::is_none", default)]
    pub parent_ref: Option<Value>,
}

impl Hint {
    fn new(reason: &str, field: String, problem: String, remedy: &str) -> Hint {
        let (reason, remedy) = (reason.to_owned(), remedy.to_owned());
        Hint { reason, field, problem, remedy, parent_ref: None }
    }
}

/// All hints of an object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Hinted {
    /// Its cluster; `None` for the local one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub cluster: Option<String>,
    /// Its group and version.
    pub api_version: String,
    /// Its kind, without the group.
    pub kind: String,
    /// Its namespace; empty for objects of cluster scope.
    pub namespace: String,
    /// Its name.
    pub name: String,
    /// What is odd about it, at least one.
    pub hints: Vec<Hint>,
}

/// Looks through all objects. `accepted`: whether a parent of the route has taken it.
pub fn find(
    events: impl IntoIterator<Item = Event>,
    controller: &str,
    accepted: &dyn Fn(&ResourceKey) -> bool,
) -> Vec<Hinted> {
    let objects = Objects::of(events, controller);
    let mut all: Vec<(ResourceKey, Hint)> = Vec::new();
    parents::find(&objects, accepted, &mut all);
    backends::find(&objects, &mut all);
    shadows::find(&objects, accepted, &mut all);
    all.sort_by(|(a, _), (b, _)| a.cmp(b));
    let mut found: Vec<(ResourceKey, Hinted)> = Vec::new();
    for (key, hint) in all {
        match found.last_mut() {
            Some((last, hinted)) if *last == key => hinted.hints.push(hint),
            _ => {
                let is_local = key.cluster == ClusterId::LOCAL;
                let hinted = Hinted {
                    cluster: (!is_local).then(|| key.cluster.to_string()),
                    api_version: crate::status::view::api_version(&key.kind),
                    kind: key.kind.kind().to_owned(),
                    namespace: key.namespace.to_string(),
                    name: key.name.to_string(),
                    hints: vec![hint],
                };
                found.push((key, hinted));
            }
        }
    }
    found.into_iter().map(|(_, hinted)| hinted).collect()
}

#[cfg(test)]
mod tests;
