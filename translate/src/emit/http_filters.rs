//! HTTP filters that routes of a port need, beside its listener: a listener that changes closes its connections, so
//! they are a resource of their own, which changes alone (`docs/adr/0022-filters-beside-listeners.md`).

use std::collections::{BTreeMap, BTreeSet};

use envoy_types::pb::envoy::config::core::v3::{ExtensionConfigSource, TypedExtensionConfig};
use envoy_types::pb::envoy::extensions::filters::http::filter_chain::v3::{FilterChain, FilterChainConfig};
use envoy_types::pb::envoy::extensions::filters::network::http_connection_manager::v3::HttpFilter;
use envoy_types::pb::envoy::extensions::filters::network::http_connection_manager::v3::http_filter::ConfigType;
use envoy_types::util::pack_any;
use prost::Name;
use proto::{Put, ResourceKey, XdsKey, XdsKind};

use super::{ads, put};
use crate::attach::parent::Attempt;
use crate::attach::rule::RuleIr;
use crate::cx::{Cx, IndexEntry};
use crate::features::{self, ListenerFeatures};
use crate::ir::{Attachment, IndexKey, names};
use crate::policies::listener_option;

/// The one filter of a listener's chain that stands for them all.
pub(super) fn discovered(port: u16) -> HttpFilter {
    let source = ExtensionConfigSource {
        config_source: Some(ads()),
        type_urls: vec![FilterChainConfig::type_url()],
        ..ExtensionConfigSource::default()
    };
    HttpFilter {
        name: names::listener(port),
        config_type: Some(ConfigType::ConfigDiscovery(source)),
        ..HttpFilter::default()
    }
}

/// What it stands for: the filters that some route of the port needs, and those of its options, in the order of all.
pub(super) fn of_port(gateway: &ResourceKey, port: u16, options: &ListenerFeatures, cx: &mut Cx<'_>) -> Put {
    let needed = features::chain()
        .filter(|filter| cx.count(IndexKey::FilterAt(gateway.clone(), port, filter.name)) > 0);
    let mut chain: BTreeMap<_, _> =
        needed.map(|filter| ((filter.stage, filter.name), (filter.config)())).collect();
    chain.extend(options.iter().filter_map(|feature| feature.http_filter()));
    let filters: Vec<TypedExtensionConfig> = chain
        .into_iter()
        .map(|((_, name), config)| TypedExtensionConfig { name: name.to_owned(), typed_config: Some(config) })
        .collect();
    let chain = (!filters.is_empty()).then_some(FilterChain { filters });
    let name = names::listener(port);
    let config = TypedExtensionConfig {
        name: name.clone(),
        typed_config: Some(pack_any(FilterChainConfig { default_filter_chain: chain })),
    };
    put(XdsKey::new(gateway.clone(), XdsKind::HttpFilters, name), &config)
}

/// The filters that a route's rules need where it is attached.
pub(super) fn needed<'a>(
    rules: &[RuleIr],
    attachments: impl Iterator<Item = &'a Attachment>,
) -> BTreeSet<IndexEntry> {
    let served = rules.iter().filter(|rule| !rule.refused);
    let features = served.flat_map(|rule| {
        rule.features.iter().chain(rule.backends.iter().flat_map(|backend| &backend.features))
    });
    let places: BTreeSet<_> = attachments.map(|one| (&one.gateway, one.context)).collect();
    let entry = |gateway: &ResourceKey, port, filter| {
        (IndexKey::FilterAt(gateway.clone(), port, filter), gateway.clone())
    };
    features
        .flat_map(|feature| {
            places.iter().filter_map(move |(gateway, context)| {
                feature.filter(*context).map(|filter| entry(gateway, context.port, filter))
            })
        })
        .collect()
}

/// Tells a route with rate limits how they count where it is attached. Other routes read nothing.
pub(super) fn tell_limits(rules: &[RuleIr], attempts: &mut [Attempt], cx: &mut Cx<'_>) {
    if rules.iter().any(|rule| features::need_limits(&rule.features)) {
        for one in attempts.iter_mut().flat_map(|attempt| &mut attempt.attachments) {
            one.context.limits = listener_option::limits(&one.gateway, one.context.port, cx);
        }
    }
}
