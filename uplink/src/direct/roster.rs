//! Makes the feedback of several xDS servers that of one. A proxy that moves may be heard of at its new server before
//! the old one misses it.

use std::collections::{BTreeMap, BTreeSet};

use proto::{Feedback, ResourceKey, XdsKey, XdsKind};

/// A number that no other server has.
pub(super) type Server = u64;

#[derive(Default)]
pub(super) struct Roster {
    proxies: BTreeMap<(ResourceKey, String), BTreeSet<Server>>,
    refused: BTreeMap<XdsKey, BTreeSet<Server>>,
}

impl Roster {
    /// What of it is news.
    pub(super) fn heard(&mut self, server: Server, feedback: Feedback) -> Vec<Feedback> {
        let Feedback::Disconnected { scope, .. } = &feedback else {
            return Vec::from_iter(self.note(server, feedback));
        };
        let scope = scope.clone();
        let mut news = Vec::from_iter(self.note(server, feedback));
        // A server without proxies of a Gateway never learns that something is mended. Secrets have their own streams.
        let mut others =
            self.proxies.range((scope.clone(), String::new())..).take_while(|((of, _), _)| *of == scope);
        if !others.any(|(_, servers)| servers.contains(&server)) {
            let keys = self
                .refused
                .keys()
                .filter(|key| key.scope == scope && key.kind != XdsKind::Secret)
                .cloned()
                .collect();
            news.extend(self.note(server, Feedback::Healed { scope, keys }));
        }
        news
    }

    fn note(&mut self, server: Server, mut feedback: Feedback) -> Option<Feedback> {
        let is_news = match &mut feedback {
            Feedback::Connected { proxy, scope, .. } => {
                let servers = self.proxies.entry((scope.clone(), proxy.clone())).or_default();
                servers.insert(server) && servers.len() == 1
            }
            Feedback::Disconnected { proxy, scope } => {
                leave(&mut self.proxies, &(scope.clone(), proxy.clone()), server)
            }
            Feedback::Nacked { keys, .. } => {
                for key in keys {
                    self.refused.entry(key.clone()).or_default().insert(server);
                }
                true
            }
            Feedback::Healed { keys, .. } => {
                keys.retain(|key| leave(&mut self.refused, key, server));
                !keys.is_empty()
            }
            Feedback::Acked { .. } | Feedback::FellBack { .. } => true,
        };
        is_news.then_some(feedback)
    }

    /// A server is gone, with its proxies and what they refused.
    pub(super) fn lost(&mut self, server: Server) -> Vec<Feedback> {
        let gone = self.proxies.keys().cloned().map(|(scope, proxy)| Feedback::Disconnected { proxy, scope });
        let all: Vec<Feedback> = gone.collect();
        all.into_iter().flat_map(|feedback| self.heard(server, feedback)).collect()
    }
}

/// True if the server was the last with this key.
fn leave<K: Ord>(at: &mut BTreeMap<K, BTreeSet<Server>>, key: &K, server: Server) -> bool {
    at.get_mut(key).is_some_and(|servers| servers.remove(&server) && servers.is_empty())
        && at.remove(key).is_some()
}

#[cfg(test)]
mod tests {
    use proto::{Cause, Feedback, Kind, ResourceKey, Revision, XdsKey, XdsKind};

    #[test]
    fn a_proxy_and_its_refusal_stay_until_their_last_server_is_lost() {
        let (scope, proxy) = (ResourceKey::local(Kind::GATEWAY, "a", "b"), "p".to_owned());
        let connected =
            Feedback::Connected { proxy: proxy.clone(), scope: scope.clone(), filters: Vec::new() };
        let (keys, revision) = (vec![XdsKey::new(scope.clone(), XdsKind::Cluster, "c")], Revision(1));
        let (message, cause) = (String::new(), Cause::Content);
        let nacked = Feedback::Nacked { proxy, scope, acked: revision, revision, keys, message, cause };
        let mut roster = super::Roster::default();
        for server in [1, 2] {
            assert_eq!(roster.heard(server, connected.clone()).is_empty(), server == 2);
            assert_eq!(roster.heard(server, nacked.clone()).len(), 1);
        }
        assert!(roster.lost(1).is_empty() && roster.lost(3).is_empty());
        assert!(matches!(roster.lost(2)[..], [Feedback::Disconnected { .. }, Feedback::Healed { .. }]));
    }
}
