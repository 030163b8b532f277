//! Changes of a request's headers before a route is chosen.

use envoy_types::pb::envoy::config::common::mutation_rules::v3::HeaderMutation as Mutation;
use envoy_types::pb::envoy::config::common::mutation_rules::v3::header_mutation::Action;
use envoy_types::pb::envoy::config::core::v3::TypedExtensionConfig;
use envoy_types::pb::envoy::extensions::filters::network::http_connection_manager::v3::HttpConnectionManager;
use envoy_types::pb::envoy::extensions::http::early_header_mutation::header_mutation::v3::HeaderMutation;
use envoy_types::util::pack_any;

use super::ListenerFeature;
use crate::features::header_names::Message;
use crate::features::headers::{self, Headers};
use crate::model::options::connection_manager::EarlyHeaders;
use crate::resolve::RuleCx;

pub(super) struct Early(Headers);

pub(super) fn read(cx: &mut RuleCx<'_, '_>, field: &str, early: &EarlyHeaders) -> Option<Early> {
    let add = (format!("{field}.headersToAdd"), &early.headers_to_add[..]);
    let remove = (format!("{field}.headersToRemove"), &early.headers_to_remove[..]);
    let mut headers = headers::of_options(cx, add, remove, Message::Request)?;
    if headers.drop("host") {
        cx.refuse(field, "writes the host, which is no header to Envoy", "use hostRewrite of a RouteOption");
    }
    Some(Early(headers))
}

impl ListenerFeature for Early {
    /// Removals come last, so that a header can be moved to another name.
    fn on_connection_manager(&self, manager: &mut HttpConnectionManager) {
        let (mut add, mut remove) = (Vec::new(), Vec::new());
        self.0.write(&mut add, &mut remove);
        let actions = add.into_iter().map(Action::Append).chain(remove.into_iter().map(Action::Remove));
        let mutations = actions.map(|action| Mutation { action: Some(action) }).collect();
        manager.early_header_mutation_extensions.push(TypedExtensionConfig {
            name: "envoy.http.early_header_mutation.header_mutation".to_owned(),
            typed_config: Some(pack_any(HeaderMutation { mutations })),
        });
    }
}
