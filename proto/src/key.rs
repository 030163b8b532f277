//! Names of Kubernetes objects across clusters.

use std::cmp::Ordering;
use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

use arcstr::{ArcStr, literal};
use serde::{Deserialize, Serialize};

/// A name or namespace of a Kubernetes object.
pub type Name = ArcStr;

/// Name of a cluster in the fleet; `local` where there is only one.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ClusterId(pub ArcStr);

impl ClusterId {
    /// The only cluster of a standalone process.
    pub const LOCAL: ClusterId = ClusterId(literal!("local"));
}

impl fmt::Display for ClusterId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// Group and kind of an object as one string: `HTTPRoute.gateway.networking.k8s.io`,
/// or just `Service` for the core group. Those that are read are constants, made of [`crate::KINDS`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Kind(pub ArcStr);

impl Kind {
    /// A resource that an API server serves, told as an object of its own: its name is `plural.group`.
    pub const API_RESOURCE: Kind = Kind(literal!("APIResource.meta.k8s.io"));

    /// Builds a kind from its group (empty for the core group) and its name.
    pub fn new(group: &str, kind: &str) -> Kind {
        if group.is_empty() { Kind(ArcStr::from(kind)) } else { Kind(arcstr::format!("{kind}.{group}")) }
    }

    /// The kind without its group, e.g. `HTTPRoute`.
    pub fn kind(&self) -> &str {
        self.0.split_once('.').map_or(self.0.as_str(), |(kind, _)| kind)
    }

    /// The group, empty for the core group.
    pub fn group(&self) -> &str {
        self.0.split_once('.').map_or("", |(_, group)| group)
    }

    /// True for kinds without a namespace.
    pub fn is_cluster_scoped(&self) -> bool {
        *self == Kind::API_RESOURCE || self.row().is_some_and(|row| row.cluster_scoped)
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// One object in one cluster. `Ord` is the canonical order everywhere. Copies share what they say: each event, node and
/// piece of configuration has some.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ResourceKey(Arc<ResourceName>);

/// What a [`ResourceKey`] says.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ResourceName {
    /// The cluster the object lives in.
    pub cluster: ClusterId,
    /// Its group and kind.
    pub kind: Kind,
    /// Its namespace; empty for objects of cluster scope.
    pub namespace: Name,
    /// Its name.
    pub name: Name,
}

/// Field by field. Neighbours in a sorted map share all but their names, and shared text need not be read.
impl Ord for ResourceName {
    fn cmp(&self, other: &Self) -> Ordering {
        let cmp = |a: &ArcStr, b: &ArcStr| if ArcStr::ptr_eq(a, b) { Ordering::Equal } else { a.cmp(b) };
        cmp(&self.cluster.0, &other.cluster.0)
            .then_with(|| cmp(&self.kind.0, &other.kind.0))
            .then_with(|| cmp(&self.namespace, &other.namespace))
            .then_with(|| cmp(&self.name, &other.name))
    }
}

impl PartialOrd for ResourceName {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Deref for ResourceKey {
    type Target = ResourceName;

    fn deref(&self) -> &ResourceName {
        &self.0
    }
}

impl ResourceKey {
    /// The key of an object; its namespace is empty if it is of cluster scope.
    pub fn new(cluster: ClusterId, kind: Kind, namespace: impl Into<Name>, name: impl Into<Name>) -> Self {
        ResourceKey(Arc::new(ResourceName { cluster, kind, namespace: namespace.into(), name: name.into() }))
    }

    /// A key in the cluster of a standalone process.
    pub fn local(kind: Kind, namespace: impl Into<Name>, name: impl Into<Name>) -> Self {
        ResourceKey::new(ClusterId::LOCAL, kind, namespace, name)
    }

    /// The key of an object with the same names in another cluster.
    pub fn in_cluster(&self, cluster: ClusterId) -> Self {
        ResourceKey::new(cluster, self.kind.clone(), self.namespace.clone(), self.name.clone())
    }

    /// A key in the same cluster as this one.
    pub fn sibling(&self, kind: Kind, namespace: impl Into<Name>, name: impl Into<Name>) -> Self {
        ResourceKey::new(self.cluster.clone(), kind, namespace, name)
    }

    /// `namespace/name`, or `name` for objects of cluster scope.
    pub fn namespaced_name(&self) -> String {
        if self.namespace.is_empty() {
            self.name.to_string()
        } else {
            format!("{}/{}", self.namespace, self.name)
        }
    }

    /// The same with `cluster:` in front, unless that is [`ClusterId::LOCAL`].
    pub fn name_in_fleet(&self) -> String {
        let name = self.namespaced_name();
        if self.cluster == ClusterId::LOCAL { name } else { format!("{}:{name}", self.cluster) }
    }

    /// Reads what [`ResourceKey::name_in_fleet`] wrote of an object with a namespace; `None` if it is no such name.
    pub fn named(kind: Kind, text: &str) -> Option<ResourceKey> {
        let (cluster, name) = match text.split_once(':') {
            Some((cluster, name)) => (ClusterId(cluster.into()), name),
            None => (ClusterId::LOCAL, text),
        };
        let (namespace, name) = name.split_once('/')?;
        let is_name = |part: &str| !part.is_empty() && !part.contains(['/', ':']);
        if ![cluster.0.as_str(), namespace, name].into_iter().all(is_name) {
            return None;
        }
        Some(ResourceKey::new(cluster, kind, namespace, name))
    }
}

/// `HTTPRoute default/web`, with the cluster in front when there are several.
impl fmt::Display for ResourceKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.cluster != ClusterId::LOCAL {
            write!(f, "{}:", self.cluster)?;
        }
        write!(f, "{} {}", self.kind.kind(), self.namespaced_name())
    }
}

#[cfg(test)]
mod tests {
    use super::{ClusterId, Kind, ResourceKey};

    #[test]
    fn a_name_carries_its_cluster_but_for_the_local_one() {
        let local = ResourceKey::local(Kind::GATEWAY, "default", "web.v2");
        let east = ResourceKey::new(ClusterId("east".into()), Kind::GATEWAY, "default", "web.v2");
        assert_eq!([local.name_in_fleet(), east.name_in_fleet()], ["default/web.v2", "east:default/web.v2"]);
        assert_eq!(
            [local.to_string(), east.to_string()],
            ["Gateway default/web.v2", "east:Gateway default/web.v2"]
        );
        for key in [local, east] {
            assert_eq!(ResourceKey::named(Kind::GATEWAY, &key.name_in_fleet()), Some(key));
        }
        for bad in ["", "a", "/b", "a/", "a/b/c", ":a/b", "a:b", "a:b:c/d", "a/b:c"] {
            assert_eq!(ResourceKey::named(Kind::GATEWAY, bad), None, "{bad}");
        }
    }
}
