//! What an access log takes.

use envoy_types::pb::envoy::config::accesslog::v3::access_log_filter::FilterSpecifier as Kind;
use envoy_types::pb::envoy::config::accesslog::v3::{
    AccessLogFilter, AndFilter, ComparisonFilter, DurationFilter, GrpcStatusFilter, HeaderFilter,
    NotHealthCheckFilter, OrFilter, ResponseFlagFilter, RuntimeFilter, StatusCodeFilter, TraceableFilter,
};
use envoy_types::pb::envoy::config::core::v3::RuntimeUInt32;
use envoy_types::pb::envoy::config::route::v3::HeaderMatcher;
use envoy_types::pb::envoy::config::route::v3::header_matcher::HeaderMatchSpecifier as By;
use envoy_types::pb::envoy::r#type::matcher::v3::string_matcher::MatchPattern;
use envoy_types::pb::envoy::r#type::v3::Int64Range;

use crate::features::values::{
    at_most_one_of, check_given, check_header, check_pattern, like, one_of, share, text,
};
use crate::model::options::access_log::{Compared, HeaderMatch, LogFilter, LogFilters, Sampled};
use crate::resolve::RuleCx;

const KINDS: [&str; 10] = [
    "statusCodeFilter",
    "durationFilter",
    "notHealthCheckFilter",
    "traceableFilter",
    "runtimeFilter",
    "andFilter",
    "orFilter",
    "headerFilter",
    "responseFlagFilter",
    "grpcStatusFilter",
];
/// `ResponseFlagFilter.flags`
const FLAGS: &str =
    "LH UH UT LR UR UF UC UO NR DI FI RL UAEX RLSE DC URX SI IH DPE UMSDR RFCF NFCF DT UPE NC OM DF DO DR";
/// Filters in filters: protobuf's parsers have a limit.
const DEEPEST: usize = 16;

pub(super) fn read(
    cx: &mut RuleCx<'_, '_>,
    field: &str,
    filter: &LogFilter,
    depth: usize,
) -> AccessLogFilter {
    let and =
        filter.and_filter.as_ref().map(|all| list(cx, &format!("{field}.andFilter.filters"), all, depth));
    let or = filter.or_filter.as_ref().map(|all| list(cx, &format!("{field}.orFilter.filters"), all, depth));
    let kinds = [
        filter
            .status_code_filter
            .as_ref()
            .map(|by| Kind::StatusCodeFilter(StatusCodeFilter { comparison: Some(comparison(by)) })),
        filter
            .duration_filter
            .as_ref()
            .map(|by| Kind::DurationFilter(DurationFilter { comparison: Some(comparison(by)) })),
        filter.not_health_check_filter.as_ref().map(|_| Kind::NotHealthCheckFilter(NotHealthCheckFilter {})),
        filter.traceable_filter.as_ref().map(|_| Kind::TraceableFilter(TraceableFilter {})),
        filter.runtime_filter.as_ref().map(|by| sampled(cx, field, by)),
        and.map(|filters| Kind::AndFilter(AndFilter { filters })),
        or.map(|filters| Kind::OrFilter(OrFilter { filters })),
        filter.header_filter.as_ref().map(|by| header(cx, field, &by.header)),
        filter.response_flag_filter.as_ref().map(|by| flags(cx, field, &by.flags)),
        filter.grpc_status_filter.as_ref().map(|by| {
            let statuses = by.statuses.iter().map(|status| *status as i32).collect();
            Kind::GrpcStatusFilter(GrpcStatusFilter { statuses, exclude: by.exclude })
        }),
    ];
    AccessLogFilter { filter_specifier: one_of(cx, field, KINDS, kinds) }
}

fn list(cx: &mut RuleCx<'_, '_>, field: &str, all: &LogFilters, depth: usize) -> Vec<AccessLogFilter> {
    if depth == DEEPEST {
        cx.refuse(field, format!("stands in {DEEPEST} other lists"), "make the filter flatter");
        return Vec::new();
    }
    if all.filters.len() < 2 {
        cx.refuse(field, "has fewer than two filters", "add one, or use the filter alone");
    }
    all.filters
        .iter()
        .enumerate()
        .map(|(index, one)| read(cx, &format!("{field}[{index}]"), one, depth + 1))
        .collect()
}

fn comparison(Compared { comparison }: &Compared) -> ComparisonFilter {
    let (default_value, runtime_key) = (comparison.value.default_value, comparison.value.runtime_key.clone());
    ComparisonFilter { op: comparison.op as i32, value: Some(RuntimeUInt32 { default_value, runtime_key }) }
}

fn sampled(cx: &mut RuleCx<'_, '_>, field: &str, by: &Sampled) -> Kind {
    check_given(cx, format!("{field}.runtimeFilter.runtimeKey"), &by.runtime_key);
    Kind::RuntimeFilter(RuntimeFilter {
        runtime_key: by.runtime_key.clone(),
        percent_sampled: Some(share(&by.percent_sampled)),
        use_independent_randomness: by.use_independent_randomness,
    })
}

fn flags(cx: &mut RuleCx<'_, '_>, field: &str, flags: &[String]) -> Kind {
    if let Some(flag) = flags.iter().find(|flag| !FLAGS.split(' ').any(|known| known == *flag)) {
        let field = format!("{field}.responseFlagFilter.flags");
        cx.refuse(field, format!("{flag:?} is no response flag"), &format!("use some of {FLAGS}"));
    }
    Kind::ResponseFlagFilter(ResponseFlagFilter { flags: flags.to_vec() })
}

fn header(cx: &mut RuleCx<'_, '_>, field: &str, header: &HeaderMatch) -> Kind {
    let field = format!("{field}.headerFilter.header");
    check_header(cx, format!("{field}.name"), &header.name);
    let mut by_text = |pattern| {
        check_pattern(cx, field.clone(), &pattern);
        By::StringMatch(text(pattern))
    };
    let ways = [
        header.exact_match.clone().map(MatchPattern::Exact).map(&mut by_text),
        header.prefix_match.clone().map(MatchPattern::Prefix).map(&mut by_text),
        header.suffix_match.clone().map(MatchPattern::Suffix).map(&mut by_text),
        header.safe_regex_match.as_ref().map(|pattern| by_text(like(&pattern.regex))),
        header
            .range_match
            .as_ref()
            .map(|range| By::RangeMatch(Int64Range { start: range.start.0, end: range.end.0 })),
        header.present_match.map(By::PresentMatch),
    ];
    let names = ["exactMatch", "prefixMatch", "suffixMatch", "safeRegexMatch", "rangeMatch", "presentMatch"];
    let matcher = HeaderMatcher {
        name: header.name.clone(),
        invert_match: header.invert_match,
        header_match_specifier: at_most_one_of(cx, &field, names, ways),
        ..HeaderMatcher::default()
    };
    Kind::HeaderFilter(HeaderFilter { header: Some(matcher) })
}
