//! The routes above a route: those that delegate to it, those that delegate to these, and so on.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use proto::{Kind, ResourceKey};

use super::{DEEPEST, WIDEST};
use crate::cx::Cx;
use crate::ir::IndexKey;
use crate::model::{ALL_NAMES, Delegating, HttpRoute};

pub(super) struct Ancestor {
    pub(super) route: Arc<Delegating>,
    /// Its rules by index, each with a child through which it leads to the route.
    pub(super) links: BTreeSet<(usize, ResourceKey)>,
}

#[derive(Default)]
pub(super) struct Ancestry {
    /// Without the route itself, even if it is part of a cycle.
    pub(super) routes: BTreeMap<ResourceKey, Ancestor>,
    /// True if there are more than the limits allow; the nearest are here.
    pub(super) is_cut: bool,
    links: usize,
}

impl Ancestry {
    pub(super) fn of(key: &ResourceKey, route: &HttpRoute, cx: &mut Cx<'_>) -> Ancestry {
        let mut ancestry = Ancestry::default();
        let mut level = ancestry.add_parents(key, route, key, cx);
        for _ in 0..DEEPEST {
            let above =
                level.iter().flat_map(|(child, route)| ancestry.add_parents(child, &route.0, key, cx));
            level = above.collect();
        }
        ancestry.is_cut |= !level.is_empty();
        ancestry
    }

    /// Those that delegate to a route themselves.
    pub(super) fn parents_of(&self, key: &ResourceKey) -> impl Iterator<Item = &ResourceKey> {
        let parents =
            self.routes.iter().filter(move |(_, one)| one.links.iter().any(|(_, child)| child == key));
        parents.map(|(parent, _)| parent)
    }

    /// Adds the parents of a route, but for `lowest`, and returns those that are new.
    fn add_parents(
        &mut self,
        key: &ResourceKey,
        route: &HttpRoute,
        lowest: &ResourceKey,
        cx: &mut Cx<'_>,
    ) -> Vec<(ResourceKey, Arc<Delegating>)> {
        let mut new = Vec::new();
        if self.is_cut {
            return new;
        }
        for parent in
            candidates(key, route, cx).into_iter().filter(|parent| parent != key && parent != lowest)
        {
            let Some(found) = cx.object::<Delegating>(&parent) else { continue };
            for (rule, ..) in
                found.0.delegations(&parent).filter(|(.., children)| children.include(key, route))
            {
                self.links += 1;
                if self.links > WIDEST {
                    self.is_cut = true;
                    return new;
                }
                let ancestor = self.routes.entry(parent.clone()).or_insert_with(|| {
                    new.push((parent.clone(), Arc::clone(&found)));
                    Ancestor { route: Arc::clone(&found), links: BTreeSet::new() }
                });
                ancestor.links.insert((rule, key.clone()));
            }
        }
        new
    }
}

/// The routes that a route names as its parents; if it names none, all that may select it.
fn candidates(key: &ResourceKey, route: &HttpRoute, cx: &mut Cx<'_>) -> BTreeSet<ResourceKey> {
    if !route.spec.parent_refs.is_empty() {
        return route.spec.parent_refs.iter().filter_map(|parent| parent.route(key)).collect();
    }
    let all = key.sibling(Kind::HTTP_ROUTE, key.namespace.clone(), ALL_NAMES);
    let labels = route
        .delegation_labels()
        .map(|value| IndexKey::DelegatingToLabel(key.cluster.clone(), value.clone()));
    let indexes = [key.clone(), all].map(IndexKey::DelegatingTo).into_iter().chain(labels);
    indexes.flat_map(|index| cx.members(index)).cloned().collect()
}
