//! A path at which the proxy tells a load balancer whether it serves.

use envoy_types::pb::envoy::extensions::filters::http::health_check::v3 as envoy;
use envoy_types::pb::envoy::extensions::filters::network::http_connection_manager::v3::HttpConnectionManager;
use envoy_types::pb::envoy::r#type::matcher::v3::string_matcher::MatchPattern;
use envoy_types::util::pack_any;

use super::{ListenerFeature, own_filter};
use crate::envoy::boolean;
use crate::features::values::header;
use crate::model::options::http_listener::HealthCheck;
use crate::resolve::RuleCx;

impl ListenerFeature for HealthCheck {
    fn check(&self, cx: &mut RuleCx<'_, '_>, field: &str) {
        if !self.path.starts_with('/') {
            cx.refuse(format!("{field}.path"), "does not begin with /", "write a path, such as /healthz");
        }
    }

    /// First of all: a probe needs no authorization, no route and no token.
    fn on_connection_manager(&self, manager: &mut HttpConnectionManager) {
        let check = envoy::HealthCheck {
            pass_through_mode: boolean(Some(false)),
            headers: vec![header(":path", MatchPattern::Exact(self.path.clone()))],
            ..envoy::HealthCheck::default()
        };
        manager.http_filters.insert(0, own_filter("envoy.filters.http.health_check", pack_any(check)));
    }
}
