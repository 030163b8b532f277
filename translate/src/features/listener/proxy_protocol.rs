//! A load balancer in front tells the client's address, by the PROXY protocol.

use envoy_types::pb::envoy::config::listener::v3::listener_filter::ConfigType;
use envoy_types::pb::envoy::config::listener::v3::{Listener, ListenerFilter};
use envoy_types::pb::envoy::extensions::filters::listener::proxy_protocol::v3 as envoy;
use envoy_types::pb::envoy::extensions::filters::listener::proxy_protocol::v3::proxy_protocol::{
    KeyValuePair, Rule,
};
use envoy_types::util::pack_any;

use super::ListenerFeature;
use crate::features::values::check_given;
use crate::model::options::listener::{ProxyProtocol, TlvRule};
use crate::resolve::RuleCx;

impl ListenerFeature for ProxyProtocol {
    fn check(&self, cx: &mut RuleCx<'_, '_>, field: &str) {
        for (index, rule) in self.rules.iter().enumerate() {
            check_given(cx, format!("{field}.rules[{index}].onTlvPresent.key"), &rule.on_tlv_present.key);
        }
    }

    fn on_listener(&self, listener: &mut Listener) {
        let rule = |rule: &TlvRule| Rule {
            tlv_type: rule.tlv_type.0,
            on_tlv_present: Some(KeyValuePair {
                metadata_namespace: rule.on_tlv_present.metadata_namespace.clone(),
                key: rule.on_tlv_present.key.clone(),
                ..KeyValuePair::default()
            }),
        };
        let config = envoy::ProxyProtocol {
            rules: self.rules.iter().map(rule).collect(),
            allow_requests_without_proxy_protocol: self.allow_requests_without_proxy_protocol,
            ..envoy::ProxyProtocol::default()
        };
        let filter = ListenerFilter {
            name: "envoy.filters.listener.proxy_protocol".to_owned(),
            config_type: Some(ConfigType::TypedConfig(pack_any(config))),
            ..ListenerFilter::default()
        };
        // Its header comes before TLS.
        listener.listener_filters.insert(0, filter);
    }
}
