//! The ways from a route that is attached to a Gateway down to one below it.

use proto::ResourceKey;

use super::ancestry::Ancestry;
use super::inheritance::Inheritance;
use super::{DEEPEST, WIDEST};
use crate::attach::{RuleCx, rule};
use crate::cx::Cx;
use crate::policies::route_option::RouteOptions;

/// One chain of rules that leads to a route.
pub(super) struct Way {
    /// The routes that have these rules, from the top down to the parent.
    pub(super) through: Vec<ResourceKey>,
    pub(super) inheritance: Inheritance,
}

/// All ways from `top` to `to`; `None` if they are beyond the limits.
pub(super) fn ways(
    top: &ResourceKey,
    to: &ResourceKey,
    ancestry: &Ancestry,
    cx: &mut Cx<'_>,
) -> Option<Vec<Way>> {
    let (mut ways, mut left) = (Vec::new(), WIDEST);
    let mut pending = vec![(top, Vec::new(), None)];
    while let Some((key, mut through, above)) = pending.pop() {
        let Some(ancestor) = ancestry.routes.get(key) else { continue };
        let route = &ancestor.route.0;
        through.push(key.clone());
        if through.len() > DEEPEST {
            return None;
        }
        let mut options = RouteOptions::of(key, cx);
        for (index, child) in ancestor.links.iter().filter(|(_, child)| !through.contains(child)) {
            let Some(written) = route.spec.rules.iter().flatten().nth(*index) else { continue };
            // What is wrong with it is told in the status of its own route.
            let rule = rule::resolve(*index, written, &mut options, &mut RuleCx::new(cx, key));
            let inheritance = Inheritance::of(route, rule, above.as_ref());
            left = left.checked_sub(inheritance.matches.len().max(1))?;
            if child == to {
                ways.push(Way { through: through.clone(), inheritance });
            } else if !inheritance.matches.is_empty() {
                pending.push((child, through.clone(), Some(inheritance)));
            }
        }
    }
    Some(ways)
}
