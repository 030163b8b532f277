//! Requests that change something must come from a known origin: `csrf`, at all levels. The most specific counts whole.

use envoy_types::pb::envoy::config::route::v3::{Route, VirtualHost};
use envoy_types::pb::envoy::extensions::filters::http::csrf::v3::CsrfPolicy as Policy;
use envoy_types::pb::envoy::r#type::matcher::v3::StringMatcher;
use envoy_types::pb::envoy::r#type::matcher::v3::string_matcher::MatchPattern;
use envoy_types::pb::google::protobuf::Any;
use envoy_types::util::pack_any;

use super::values::{check_pattern, like, one_of, runtime_share};
use super::{ChainFilter, Configured, EmitAt, Feature, ListenerFeature, Stage};
use crate::ir::Limits;
use crate::model::Options;
use crate::model::options::shared::{Csrf, TextMatch};
use crate::resolve::RuleCx;

const NAME: &str = "envoy.filters.http.csrf";

pub(crate) struct CsrfPolicy;

impl Feature for CsrfPolicy {
    type Ir = Csrf;

    const IN_CHAIN: Option<ChainFilter> =
        Some(ChainFilter { stage: Stage::Guard, name: NAME, config: || policy(&Csrf::default()) });

    fn of_options(cx: &mut RuleCx<'_, '_>, field: &str, options: &Options) -> Option<Csrf> {
        options.csrf.as_deref().inspect(|csrf| csrf.check(cx, &format!("{field}.csrf"))).cloned()
    }

    fn on_virtual_host(csrf: &Csrf, host: &mut VirtualHost, _: Limits) {
        host.typed_per_filter_config.insert(NAME.to_owned(), policy(csrf));
    }

    fn on_route(csrf: &Csrf, route: &mut Route, _: &EmitAt<'_>) {
        route.typed_per_filter_config.insert(NAME.to_owned(), policy(csrf));
    }
}

impl ListenerFeature for Csrf {
    fn check(&self, cx: &mut RuleCx<'_, '_>, field: &str) {
        for (index, origin) in self.additional_origins.iter().enumerate() {
            let field = format!("{field}.additionalOrigins[{index}]");
            let names = ["exact", "prefix", "suffix", "contains", "safeRegex"];
            if let Some(pattern) = one_of(cx, &field, names, patterns(origin)) {
                check_pattern(cx, field, &pattern);
            }
        }
    }

    fn http_filter(&self) -> Option<Configured> {
        Some(((Stage::Guard, NAME), policy(self)))
    }
}

fn patterns(origin: &TextMatch) -> [Option<MatchPattern>; 5] {
    [
        origin.exact.clone().map(MatchPattern::Exact),
        origin.prefix.clone().map(MatchPattern::Prefix),
        origin.suffix.clone().map(MatchPattern::Suffix),
        origin.contains.clone().map(MatchPattern::Contains),
        origin.safe_regex.as_ref().map(|pattern| like(&pattern.regex)),
    ]
}

fn policy(csrf: &Csrf) -> Any {
    let matcher = |origin: &TextMatch| StringMatcher {
        match_pattern: patterns(origin).into_iter().flatten().next(),
        // Envoy refuses it beside an expression.
        ignore_case: origin.ignore_case && origin.safe_regex.is_none(),
    };
    pack_any(Policy {
        filter_enabled: Some(runtime_share(&csrf.filter_enabled.clone().unwrap_or_default())),
        shadow_enabled: csrf.shadow_enabled.as_ref().map(runtime_share),
        additional_origins: csrf.additional_origins.iter().map(matcher).collect(),
    })
}
