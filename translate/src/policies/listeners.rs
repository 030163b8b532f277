//! Policies that aim at listeners of a Gateway.

use std::collections::BTreeSet;

use proto::{Fault, ResourceKey};

use super::{Aimed, Policy};
use crate::cx::Cx;
use crate::ir::{NodeKey, ParentListener, Scheme, Value};
use crate::resolve::fault;

impl<P> Aimed<P> {
    /// A section is a listener of the Gateway itself; the whole has those of its ListenerSets too.
    pub(super) fn is_for(&self, gateway: &ResourceKey, listener: &ParentListener) -> bool {
        self.section.as_ref().is_none_or(|name| *name == listener.name && listener.owner == *gateway)
    }
}

pub(super) fn is_http(scheme: Option<Scheme>) -> bool {
    scheme.is_some_and(Scheme::is_http)
}

/// Why a policy has a say on none of the listeners that it aims at. `having_a_say` is given one listener, and all that
/// serve.
pub(super) fn overruled<P: Policy>(
    key: &ResourceKey,
    gateway: &ResourceKey,
    cx: &mut Cx<'_>,
    having_a_say: impl Fn(&ParentListener, &[ParentListener], &mut Cx<'_>) -> Vec<ResourceKey>,
) -> Option<Fault> {
    let Some(Value::Parent(parent)) = cx.node(NodeKey::Parent(gateway.clone())) else { return None };
    let serving: Vec<_> = parent.listeners.iter().filter(|one| one.serves_as.is_some()).cloned().collect();
    let mut aims = super::of::<P>(gateway, cx);
    aims.retain(|aimed| aimed.key == *key);
    let mut own = serving.iter().filter(|one| aims.iter().any(|aimed| aimed.is_for(gateway, one))).peekable();
    // A listener that does not serve says why itself.
    own.peek()?;
    let winners: BTreeSet<ResourceKey> =
        own.flat_map(|listener| having_a_say(listener, &serving, cx)).collect();
    let names: Vec<String> = winners.iter().map(ResourceKey::namespaced_name).collect();
    let (why, remedy) = match names.is_empty() {
        true => ("it is not for the protocols of these listeners".to_owned(), "aim at another listener"),
        false => (format!("precedence is with {}", names.join(", ")), "move its options there, or remove it"),
    };
    let problem = format!("has no effect on Gateway {}: {why}", gateway.namespaced_name());
    (!winners.contains(key)).then(|| fault(key, "spec.targetRefs", problem, remedy))
}
