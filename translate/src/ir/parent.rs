//! A Gateway as those see it that are many: its routes, and the domains of its route tables.

use std::collections::BTreeMap;

use bytes::Bytes;
use proto::{ArcStr, Kind, ResourceKey};

use super::Scheme;
use crate::hostname::{covers, specificity};
use crate::model::AllowedRoutes;

/// A Gateway as the parent of routes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ParentIr {
    pub(crate) listeners: Vec<ParentListener>,
}

/// What decides whether a route attaches to a listener, and where.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ParentListener {
    /// The Gateway or ListenerSet that has it.
    pub(crate) owner: ResourceKey,
    pub(crate) name: ArcStr,
    pub(crate) port: u16,
    /// `None`: a protocol that we do not serve.
    pub(crate) scheme: Option<Scheme>,
    /// `*` if it has none.
    pub(crate) hostname: ArcStr,
    pub(crate) allowed: AllowedRoutes,
    pub(crate) supported_kinds: Vec<Kind>,
    /// The name that it serves under; `None` if it does not serve.
    pub(crate) serves_as: Option<ArcStr>,
    /// True if TLS is left to the backends.
    pub(crate) passthrough: bool,
}

impl ParentListener {
    /// True if it is this very listener: names are unique in their owner only.
    fn is(&self, other: &ParentListener) -> bool {
        self.name == other.name && self.owner == other.owner
    }
}

impl ParentIr {
    /// The listeners of the Gateway itself, or of one of its ListenerSets.
    pub(crate) fn of<'a>(&'a self, owner: &'a ResourceKey) -> impl Iterator<Item = &'a ParentListener> {
        self.listeners.iter().filter(move |listener| listener.owner == *owner)
    }

    /// Listeners that serve on the port of another, which a hostname tells from each other.
    fn beside<'a>(&'a self, listener: &'a ParentListener) -> impl Iterator<Item = &'a ParentListener> {
        self.listeners.iter().filter(move |other| {
            let schemes = other.scheme.zip(listener.scheme);
            other.serves_as.is_some()
                && other.port == listener.port
                && schemes.is_some_and(|(other, scheme)| other.shares_ports_with(scheme))
        })
    }

    /// True if a listener serves a domain that it matches, and not a more specific listener.
    pub(crate) fn serves(&self, listener: &ParentListener, domain: &str) -> bool {
        let matching = self.beside(listener).filter(|other| covers(&other.hostname, domain));
        let owner = matching.max_by_key(|other| specificity(&other.hostname));
        listener.serves_as.is_some() && owner.is_some_and(|owner| owner.is(listener))
    }

    /// The hostnames that a route table answers for; `None` if no listener has the table.
    pub(crate) fn table(&self, name: &str) -> Option<TableIr> {
        let has_it = |listener: &&ParentListener| listener.serves_as.as_deref() == Some(name);
        let listener = self.listeners.iter().find(has_it)?;
        // An HTTP table is shared by the listeners of its port, an HTTPS table belongs to one.
        let is_shared = listener.scheme == Some(Scheme::Http);
        let hostname = |other: &ParentListener| (other.hostname.clone(), is_shared || other.is(listener));
        Some(TableIr { hostnames: self.beside(listener).map(hostname).collect(), settings: BTreeMap::new() })
    }
}

/// Whose the domains of a route table are.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TableIr {
    /// Those of all listeners of the port, of protocol TLS too; true where the table has the listener's routes.
    pub(crate) hostnames: BTreeMap<ArcStr, bool>,
    /// By a listener's hostname, what all its virtual hosts have: encoded fields of Envoy's message.
    pub(crate) settings: BTreeMap<ArcStr, Bytes>,
}

/// What a domain of a route table is for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum VirtualHostRole {
    /// It serves the routes of a listener with this hostname.
    Routes(ArcStr),
    /// Its requests came over a connection to another listener: 421.
    Misdirected,
}

impl TableIr {
    /// What a domain is for: it is the listener's with the most specific hostname.
    pub(crate) fn role(&self, domain: &str) -> Option<VirtualHostRole> {
        let matching = self.hostnames.iter().filter(|(hostname, _)| covers(hostname, domain));
        let (hostname, is_ours) = matching.max_by_key(|(hostname, _)| specificity(hostname))?;
        Some(if *is_ours { VirtualHostRole::Routes(hostname.clone()) } else { VirtualHostRole::Misdirected })
    }
}
