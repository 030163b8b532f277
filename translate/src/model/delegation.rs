//! What HTTPRoutes say of delegation: to which others a rule hands its requests, and what these inherit.

use std::sync::Arc;

use engine::Model;
use proto::{ArcStr, Fault, Kind, Name, ResourceKey};

use super::{BackendRef, Decoded, HttpRoute, ParentRef, parse};
use crate::cx::GatewayApi;

/// Stands for all names of a namespace.
pub(crate) const ALL_NAMES: &str = "*";
/// Groups of references by label, each with its label: k8sgateway's and kgateway's.
const LABELS: [(&str, &str); 2] = [
    ("delegation.gateway.solo.io", "delegation.gateway.solo.io/label"),
    ("delegation.kgateway.dev", "delegation.kgateway.dev/label"),
];
const INHERITS: [&str; 2] =
    ["delegation.gateway.solo.io/inherit-parent-matcher", "delegation.kgateway.dev/inherit-parent-matcher"];
const OVERRIDES: &str = "delegation.gateway.solo.io/enable-policy-overrides";
const PRIORITY: &str = "kgateway.dev/inherited-policy-priority";

/// An HTTPRoute that delegates. It is kept decoded, unlike others: all routes below it read it.
#[derive(Debug)]
pub(crate) struct Delegating(pub(crate) HttpRoute);

impl Delegating {
    /// An object, if it is such a route.
    pub(super) fn of_json(key: &ResourceKey, json: &[u8]) -> Option<Delegating> {
        if key.kind != Kind::HTTP_ROUTE {
            return None;
        }
        // Most routes lack the words for it, and are spared a second decoding.
        let text = str::from_utf8(json).ok()?;
        let spec = text.split_once("\"spec\"").map_or(text, |(_, spec)| spec);
        if !["HTTPRoute", "delegation.", "\\u"].iter().any(|word| spec.contains(word)) {
            return None;
        }
        Self::parse(key, json).ok().filter(|route| route.0.delegations(key).next().is_some())
    }
}

impl Model<GatewayApi> for Delegating {
    const KIND: Kind = Kind::HTTP_ROUTE;

    fn parse(key: &ResourceKey, json: &[u8]) -> Result<Self, Fault> {
        parse(key, json).map(Delegating)
    }

    fn of(decoded: &Decoded) -> Option<Arc<Self>> {
        match decoded {
            Decoded::Delegating(route) => Some(Arc::clone(route)),
            _ => None,
        }
    }
}

/// The routes that a reference delegates to.
pub(crate) enum Children {
    Named(ResourceKey),
    AllOf(Name),
    /// Of one namespace, or of all.
    Labelled {
        label: &'static str,
        value: ArcStr,
        namespace: Option<Name>,
    },
}

impl Children {
    /// Those of a route's backendRef; `None` if it is one to a backend.
    pub(crate) fn of(route: &ResourceKey, backend: &BackendRef) -> Option<Children> {
        let (group, kind) = (backend.group.as_deref()?, backend.kind.as_deref()?);
        if group.is_empty() || route.kind != Kind::HTTP_ROUTE {
            return None;
        }
        let namespace = backend.namespace.as_ref().unwrap_or(&route.namespace).clone();
        if (group, kind) == (route.kind.group(), route.kind.kind()) {
            return Some(match backend.name.as_str() {
                "" | ALL_NAMES => Children::AllOf(namespace),
                _ => Children::Named(route.sibling(Kind::HTTP_ROUTE, namespace, backend.name.clone())),
            });
        }
        let (_, label) = LABELS.into_iter().find(|(of, _)| *of == group && kind == "label")?;
        let namespace = (backend.namespace.as_deref() != Some("all")).then_some(namespace);
        Some(Children::Labelled { label, value: backend.name.clone(), namespace })
    }

    pub(crate) fn include(&self, key: &ResourceKey, route: &HttpRoute) -> bool {
        match self {
            Children::Named(named) => named == key,
            Children::AllOf(namespace) => *namespace == key.namespace,
            Children::Labelled { label, value, namespace } => {
                route.metadata.labels.get(*label) == Some(value)
                    && namespace.as_ref().is_none_or(|namespace| *namespace == key.namespace)
            }
        }
    }
}

impl ParentRef {
    /// The HTTPRoute that it names for a route, if it names one.
    pub(crate) fn route(&self, of: &ResourceKey) -> Option<ResourceKey> {
        let namespace = self.namespace.as_ref().unwrap_or(&of.namespace);
        (self.kind == "HTTPRoute" && self.group == Kind::HTTP_ROUTE.group())
            .then(|| of.sibling(Kind::HTTP_ROUTE, namespace.clone(), self.name.clone()))
    }
}

impl HttpRoute {
    /// Its references that delegate: the index of the rule, that of the reference, and to whom.
    pub(crate) fn delegations(&self, key: &ResourceKey) -> impl Iterator<Item = (usize, usize, Children)> {
        self.spec.rules.iter().flatten().enumerate().flat_map(move |(index, rule)| {
            let backends = rule.backend_refs.iter().enumerate();
            backends.filter_map(move |(number, backend)| Some((index, number, Children::of(key, backend)?)))
        })
    }

    /// False if it takes no route as a parent: it names parents, and none of them is one.
    pub(crate) fn may_be_child(&self, key: &ResourceKey) -> bool {
        let parents = &self.spec.parent_refs;
        (parents.is_empty() || parents.iter().any(|parent| parent.route(key).is_some()))
            && key.kind == Kind::HTTP_ROUTE
    }

    /// True if it lets that route delegate to it.
    pub(crate) fn takes_parent(&self, key: &ResourceKey, parent: &ResourceKey) -> bool {
        let parents = &self.spec.parent_refs;
        parents.is_empty() || parents.iter().any(|named| named.route(key).as_ref() == Some(parent))
    }

    /// The values by which parents may select it.
    pub(crate) fn delegation_labels(&self) -> impl Iterator<Item = &ArcStr> {
        LABELS.iter().filter_map(|(_, label)| self.metadata.labels.get(*label))
    }

    /// True if its matches are relative to those of its parents.
    pub(crate) fn inherits_matches(&self) -> bool {
        let mut said = INHERITS.iter().filter_map(|name| self.metadata.annotations.get(*name));
        said.any(|value| ["true", "yes", "enabled"].iter().any(|yes| value.eq_ignore_ascii_case(yes)))
    }

    /// True if its children may override what one of these fields of options stands for.
    pub(crate) fn lets_override(&self, fields: &[&str]) -> bool {
        let annotations = &self.metadata.annotations;
        let mut listed =
            annotations.get(OVERRIDES).into_iter().flat_map(|list| list.split(',')).map(str::trim);
        annotations.get(PRIORITY).is_some_and(|priority| priority.ends_with("MergePreferChild"))
            || listed.any(|name| name == "*" || fields.iter().any(|field| field.eq_ignore_ascii_case(name)))
    }
}
