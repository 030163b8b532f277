//! An HTTP filter stays until the routes that used it are gone: it may be what guards them
//! (`docs/adr/0038-filters-leave-last.md`).

use bytes::Bytes;
use envoy_types::pb::envoy::config::core::v3::TypedExtensionConfig;
use envoy_types::pb::envoy::extensions::filters::http::filter_chain::v3::{FilterChain, FilterChainConfig};
use envoy_types::util::pack_any;
use prost::Message;

/// The `new` filters of a listener together with those of the `old` that they lack, each behind the one that it
/// followed; `None` if they lack none.
pub(super) fn keeping(old: &Bytes, new: &Bytes) -> Option<Bytes> {
    let (name, mut filters) = decode(new)?;
    let (count, mut place) = (filters.len(), 0);
    for filter in decode(old)?.1 {
        match filters.iter().position(|one| one.name == filter.name) {
            Some(found) => place = found,
            None => filters.insert(place, filter),
        }
        place += 1;
    }
    (filters.len() > count).then(|| encode(name, filters))
}

pub(super) fn decode(body: &Bytes) -> Option<(String, Vec<TypedExtensionConfig>)> {
    let resource = TypedExtensionConfig::decode(body.clone()).ok()?;
    let chain = FilterChainConfig::decode(&resource.typed_config?.value[..]).ok()?.default_filter_chain;
    Some((resource.name, chain.unwrap_or_default().filters))
}

pub(super) fn encode(name: String, filters: Vec<TypedExtensionConfig>) -> Bytes {
    let chain = FilterChainConfig { default_filter_chain: Some(FilterChain { filters }) };
    TypedExtensionConfig { name, typed_config: Some(pack_any(chain)) }.encode_to_vec().into()
}
