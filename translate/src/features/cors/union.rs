//! `corsPolicyMergeSettings.exposeHeaders: UNION`. A filter adds the virtual host's names to each answer that allows an
//! origin, so that no route has to know of them.

use envoy_types::pb::envoy::config::common::mutation_rules::v3::HeaderMutation as Mutation;
use envoy_types::pb::envoy::config::common::mutation_rules::v3::header_mutation::Action;
use envoy_types::pb::envoy::config::core::v3::header_value_option::HeaderAppendAction;
use envoy_types::pb::envoy::config::route::v3::VirtualHost;
use envoy_types::pb::envoy::extensions::filters::http::header_mutation::v3::{
    HeaderMutation, HeaderMutationPerRoute, Mutations,
};
use envoy_types::util::pack_any;
use proto::ArcStr;

use crate::features::{ChainFilter, Feature, Stage, headers, is_token};
use crate::ir::Limits;
use crate::model::options::virtual_host::VirtualHostOptions;
use crate::resolve::RuleCx;

const NAME: &str = "fleetgate.dev/exposed-headers";

pub(crate) struct ExposedHeaders;

impl Feature for ExposedHeaders {
    type Ir = Vec<ArcStr>;

    const IN_CHAIN: Option<ChainFilter> = Some(ChainFilter {
        stage: Stage::Answers,
        name: NAME,
        config: || pack_any(HeaderMutation::default()),
    });

    fn of_virtual_host(_: &mut RuleCx<'_, '_>, _: &str, options: &VirtualHostOptions) -> Option<Vec<ArcStr>> {
        let names = &options.cors.as_ref().filter(|_| options.unites_exposed_headers())?.expose_headers;
        let names = super::names(names);
        // The policy tells of wrong names.
        (!names.is_empty() && names.iter().all(|name| is_token(name))).then_some(names)
    }

    fn on_virtual_host(names: &Vec<ArcStr>, host: &mut VirtualHost, _: Limits) {
        // A token has no quotes and no brackets. An empty value adds no header.
        let names = names.join(",");
        let value = format!(r#"%CEL("access-control-allow-origin" in response.headers ? "{names}" : "")%"#);
        let header =
            headers::option("access-control-expose-headers", &value, HeaderAppendAction::AppendIfExistsOrAdd);
        let response_mutations = vec![Mutation { action: Some(Action::Append(header)) }];
        let mutations = Some(Mutations { response_mutations, ..Mutations::default() });
        host.typed_per_filter_config.insert(NAME.to_owned(), pack_any(HeaderMutationPerRoute { mutations }));
    }
}
