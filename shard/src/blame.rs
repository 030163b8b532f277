//! Whose fault a NACK is.

use std::collections::BTreeMap;

use proto::{Blame, Cause, Feedback, Kind, ResourceKey, Revision, XdsKey, XdsKind};

/// Who is blamed for what proxies refuse.
#[derive(Debug, Default)]
pub struct Blames(BTreeMap<XdsKey, Refused>);

#[derive(Debug)]
struct Refused {
    /// The last revision at which the piece was good.
    good: Revision,
    message: String,
    blamed: Vec<Blame>,
}

impl Blames {
    /// Takes note of what a proxy said; the blame for a NACK. `owners` are the objects that went into a piece,
    /// `revision_of` says when one became what it is.
    pub fn feedback(
        &mut self,
        feedback: &Feedback,
        owners: impl Fn(&XdsKey) -> Vec<ResourceKey>,
        revision_of: impl Fn(&ResourceKey) -> Option<Revision>,
    ) -> Vec<Blame> {
        match feedback {
            Feedback::Healed { keys, .. } => {
                for key in keys {
                    self.0.remove(key);
                }
            }
            Feedback::Nacked { acked, keys, message, cause, .. } => {
                let refuse = |piece: &XdsKey| {
                    let suspects = |good| newer_owners(piece, message, owners(piece), good, &revision_of);
                    self.refuse(piece, message, *cause, *acked, suspects)
                };
                return keys.iter().flat_map(refuse).collect();
            }
            _ => {}
        }
        Vec::new()
    }

    fn refuse(
        &mut self,
        piece: &XdsKey,
        message: &str,
        cause: Cause,
        acked: Revision,
        suspects: impl FnOnce(Revision) -> Vec<ResourceKey>,
    ) -> Vec<Blame> {
        if let Some(refused) = self.0.get(piece)
            && refused.message == message
        {
            // The same complaint: whoever changed since did not cause it.
            return refused.blamed.iter().map(|blame| Blame { cause, ..blame.clone() }).collect();
        }
        let good = self.0.get(piece).map_or(acked, |refused| refused.good);
        let owners = suspects(good);
        let blame = |object| Blame { object, piece: piece.clone(), message: message.to_owned(), cause };
        let blamed: Vec<Blame> = owners.into_iter().map(blame).collect();
        let refused = Refused { good, message: message.to_owned(), blamed: blamed.clone() };
        self.0.insert(piece.clone(), refused);
        blamed
    }
}

/// The objects in a piece that changed after it was last good; all of them if none did.
fn newer_owners(
    piece: &XdsKey,
    message: &str,
    owners: Vec<ResourceKey>,
    good: Revision,
    revision_of: impl Fn(&ResourceKey) -> Option<Revision>,
) -> Vec<ResourceKey> {
    let is_newer = |owner: &&ResourceKey| revision_of(owner).is_some_and(|revision| revision > good);
    let newer: Vec<ResourceKey> = owners.iter().filter(is_newer).cloned().collect();
    let options: Vec<ResourceKey> =
        newer.iter().filter(|key| is_option_of(piece.kind, &key.kind)).cloned().collect();
    // Options have what only Envoy can judge, so they come before a Gateway that is as new. But they take no port.
    if options.is_empty() || message.contains("cannot bind") {
        likeliest(piece.kind, newer, owners)
    } else {
        options
    }
}

fn is_option_of(piece: XdsKind, kind: &Kind) -> bool {
    match piece {
        XdsKind::VirtualHost => *kind == Kind::VIRTUAL_HOST_OPTION,
        XdsKind::HttpFilters => *kind == Kind::HTTP_LISTENER_OPTION,
        XdsKind::Listener | XdsKind::ScopedListener => {
            [Kind::LISTENER_OPTION, Kind::HTTP_LISTENER_OPTION].contains(kind)
        }
        _ => false,
    }
}

/// A virtual host is made of routes, a listener of its Gateway: when such an object is among the owners, the
/// Gateways, Namespaces and Services that they read are not to blame, though they may be newer.
fn likeliest(piece: XdsKind, newer: Vec<ResourceKey>, owners: Vec<ResourceKey>) -> Vec<ResourceKey> {
    let kinds: &[Kind] = match piece {
        XdsKind::VirtualHost | XdsKind::Routes => &[Kind::HTTP_ROUTE, Kind::GRPC_ROUTE, Kind::ROUTE_OPTION],
        XdsKind::Listener | XdsKind::ScopedListener | XdsKind::HttpFilters | XdsKind::RouteTable => {
            &[Kind::GATEWAY]
        }
        XdsKind::Cluster => &[Kind::UPSTREAM, Kind::BACKEND_TLS_POLICY, Kind::SERVICE, Kind::SETTINGS],
        XdsKind::Endpoints => &[Kind::UPSTREAM, Kind::ENDPOINT_SLICE],
        XdsKind::Secret => &[Kind::SECRET, Kind::CONFIG_MAP],
    };
    let choices = [&newer, &owners].into_iter().flat_map(|of| kinds.iter().map(move |kind| (of, kind)));
    for (of, kind) in choices {
        let of_kind: Vec<ResourceKey> = of.iter().filter(|key| key.kind == *kind).cloned().collect();
        if !of_kind.is_empty() {
            return of_kind;
        }
    }
    if newer.is_empty() { owners } else { newer }
}

#[cfg(test)]
mod tests {
    use proto::{Kind, ResourceKey, XdsKind};

    use super::likeliest;

    #[test]
    fn a_route_is_blamed_for_its_virtual_host_before_its_namespace() {
        let route = ResourceKey::local(Kind::HTTP_ROUTE, "a", "r");
        let namespace = ResourceKey::local(Kind::NAMESPACE, "", "a");
        let both = vec![namespace.clone(), route.clone()];
        let blamed = |newer: &[ResourceKey]| likeliest(XdsKind::VirtualHost, newer.to_vec(), both.clone());
        for newer in [&both[..], &[], std::slice::from_ref(&namespace)] {
            assert_eq!(blamed(newer), std::slice::from_ref(&route), "{newer:?}");
        }
        let option = ResourceKey::local(Kind::ROUTE_OPTION, "a", "o");
        let newer = vec![option.clone()];
        assert_eq!(
            likeliest(XdsKind::Routes, newer.clone(), vec![route, option]),
            newer,
            "it changed, not the route"
        );
        let alone = vec![namespace];
        assert_eq!(likeliest(XdsKind::VirtualHost, alone.clone(), alone.clone()), alone);
    }
}
