//! ListenerOption and HttpListenerOption: options for a port, whose listeners are one to Envoy. Of each kind the first
//! that aims at one of them counts whole.

use std::collections::BTreeSet;

use proto::{Fault, ResourceKey};

use super::listeners::{self, is_http};
use super::options::OptionsBlock;
use super::{Aimed, Policy};
use crate::cx::{Cx, Output};
use crate::features::{self, ListenerFeatures};
use crate::ir::{IndexKey, Limits, NodeKey, ParentListener, Scheme, UpstreamClusterKey};
use crate::model::options::http_listener::HttpListenerOptions;
use crate::model::options::listener::ListenerOptions;
use crate::model::{HttpListenerOption, ListenerOption};
use crate::resolve::RuleCx;

/// Whether a kind is for listeners of a scheme.
type Takes = fn(Option<Scheme>) -> bool;

impl OptionsBlock for ListenerOptions {
    fn check(&self, cx: &mut RuleCx<'_, '_>) {
        features::of_listener(cx, self);
    }

    fn overruled(&self, key: &ResourceKey, gateway: &ResourceKey, cx: &mut Cx<'_>) -> Option<Fault> {
        overruled::<ListenerOption>(key, gateway, is_over_tcp, cx)
    }
}

impl OptionsBlock for HttpListenerOptions {
    fn check(&self, cx: &mut RuleCx<'_, '_>) {
        features::of_http_listener(cx, self, "");
    }

    fn overruled(&self, key: &ResourceKey, gateway: &ResourceKey, cx: &mut Cx<'_>) -> Option<Fault> {
        overruled::<HttpListenerOption>(key, gateway, is_http, cx)
    }
}

/// What the options of a port come to. What is wrong is told in their own statuses.
pub(crate) struct PortOptions {
    pub(crate) features: ListenerFeatures,
    /// Where logs and spans go.
    clusters: BTreeSet<UpstreamClusterKey>,
}

impl PortOptions {
    /// Of a port with these listeners.
    pub(crate) fn of(gateway: &ResourceKey, listeners: &[ParentListener], cx: &mut Cx<'_>) -> PortOptions {
        let of_all = first::<ListenerOption>(gateway, listeners, is_over_tcp, cx);
        let of_http = first::<HttpListenerOption>(gateway, listeners, is_http, cx);
        let (mut cx, mut features) = (RuleCx::new(cx, gateway), Vec::new());
        if let Some(Aimed { key, policy, .. }) = of_all {
            features.extend(cx.for_object(&key, |cx| features::of_listener(cx, policy.options())));
        }
        if let Some(Aimed { key, policy, .. }) = of_http {
            features.extend(
                cx.for_object(&key, |cx| features::of_http_listener(cx, policy.options(), &gateway.name)),
            );
        }
        PortOptions { features, clusters: cx.clusters }
    }

    /// Asks for their clusters, and tells what [`limits`] reads.
    pub(crate) fn contribute(self, gateway: &ResourceKey, port: u16, output: &mut Output) {
        for cluster in self.clusters {
            output.entries.push((IndexKey::GatewaysOf(cluster.backend.object()), gateway.clone()));
            output.demands.push(NodeKey::UpstreamCluster(gateway.clone(), cluster));
        }
        let limits = self.features.iter().find_map(|feature| feature.limits()).unwrap_or_default();
        let told = [limits.per_connection, limits.in_headers].into_iter().zip(buckets(gateway, port));
        output.entries.extend(told.filter(|(holds, _)| *holds).map(|(_, bucket)| (bucket, gateway.clone())));
    }
}

/// How rate limits count at a port. No other option wakes the reader.
pub(crate) fn limits(gateway: &ResourceKey, port: u16, cx: &mut Cx<'_>) -> Limits {
    let [per_connection, in_headers] = buckets(gateway, port).map(|bucket| cx.count(bucket) > 0);
    Limits { per_connection, in_headers }
}

fn buckets(gateway: &ResourceKey, port: u16) -> [IndexKey; 2] {
    [IndexKey::LimitsPerConnection(gateway.clone(), port), IndexKey::LimitsInHeaders(gateway.clone(), port)]
}

fn is_over_tcp(scheme: Option<Scheme>) -> bool {
    matches!(scheme, Some(Scheme::Http | Scheme::Https | Scheme::Tls | Scheme::Tcp))
}

fn first<P: Policy>(
    gateway: &ResourceKey,
    port: &[ParentListener],
    takes: Takes,
    cx: &mut Cx<'_>,
) -> Option<Aimed<P>> {
    let applies = |aimed: &Aimed<P>| port.iter().any(|one| takes(one.scheme) && aimed.is_for(gateway, one));
    super::of::<P>(gateway, cx).into_iter().find(applies)
}

fn overruled<P: Policy>(
    key: &ResourceKey,
    gateway: &ResourceKey,
    takes: Takes,
    cx: &mut Cx<'_>,
) -> Option<Fault> {
    listeners::overruled::<P>(key, gateway, cx, |listener, all, cx| {
        let port: Vec<_> = all.iter().filter(|one| one.port == listener.port).cloned().collect();
        first::<P>(gateway, &port, takes, cx).map(|aimed| aimed.key).into_iter().collect()
    })
}
