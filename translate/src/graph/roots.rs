//! Which nodes and buckets there are for an object: its model says so.

use proto::{Kind, ResourceKey};

use crate::cx::IndexEntry;
use crate::ir::{NodeKey, Rooted, Roots};
use crate::model::{self, Decoded, models};

macro_rules! rooted {
    (
        kept { $($kind:ident => $model:ident, $_exact:ident;)* }
        on_demand { $($lazy_kind:ident => $lazy:ident, $_lazy_exact:ident;)* }
    ) => {
        /// The node that has an object's status.
        pub(super) fn reporter(object: &ResourceKey) -> Option<NodeKey> {
            $(if object.kind == Kind::$kind {
                return <model::$model as Rooted>::REPORTER.map(|node| node(object.clone()));
            })*
            $(if object.kind == Kind::$lazy_kind {
                return <model::$lazy as Rooted>::REPORTER.map(|node| node(object.clone()));
            })*
            None
        }

        fn own(key: &ResourceKey, decoded: &Decoded, roots: &mut Roots) {
            match decoded {
                $(Decoded::$model(model) => model.root(key, roots),)*
                Decoded::Delegating(route) => route.root(key, roots),
                Decoded::OnDemand | Decoded::Other => {}
            }
        }
    };
}
models!(rooted);

/// What an object puts into indexes, and which nodes live as long as it does.
pub(super) fn roots(key: &ResourceKey, decoded: &Decoded) -> (Vec<IndexEntry>, Vec<NodeKey>) {
    let mut roots = Roots::default();
    roots.nodes.extend(reporter(key));
    own(key, decoded, &mut roots);
    let Roots { mut entries, mut nodes } = roots;
    entries.sort();
    entries.dedup();
    nodes.sort();
    nodes.dedup();
    (entries, nodes)
}

#[cfg(test)]
mod tests {
    use proto::{KINDS, ResourceKey};

    use crate::model::{self, Decoded};

    #[test]
    fn every_kind_that_is_read_has_a_model_and_who_writes_its_status() {
        for row in KINDS {
            let key = ResourceKey::local(row.kind.clone(), "a", "b");
            assert!(!matches!(model::decode(&key, b"{}"), Ok(Decoded::Other)), "{} has no model", row.kind);
            assert_eq!(super::reporter(&key).is_some(), row.status.is_some(), "{}", row.kind);
        }
    }
}
