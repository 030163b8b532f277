//! Changes of a request's URL: URLRewrite, `hostRewrite`, `prefixRewrite`, `regexRewrite`; and the path changes that
//! redirects share with it.

use envoy_types::pb::envoy::config::route::v3::Route;
use envoy_types::pb::envoy::config::route::v3::route::Action;
use envoy_types::pb::envoy::config::route::v3::route_action::HostRewriteSpecifier;
use envoy_types::pb::envoy::r#type::matcher::v3::{RegexMatchAndSubstitute, RegexMatcher};
use envoy_types::pb::google::protobuf::BoolValue;
use proto::ArcStr;

use super::header_names::host_refusal;
use super::headers::good;
use super::values::{at_most_one_of, check_header, check_line};
use super::{At, EmitAt, Feature, FilterType};
use crate::model::options::route::{HOST_REWRITES, RegexRewrite};
use crate::model::{Match, Options, PathModifier};
use crate::resolve::{RuleCx, check_regex, path};

pub(super) const FILTER: FilterType =
    FilterType::new("URLRewrite", "urlRewrite", |filter| filter.url_rewrite.is_some());

pub(crate) struct UrlRewriting;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Ir {
    host: Option<NewHost>,
    path: Option<NewPath>,
    /// True if the host that came goes into `x-forwarded-host`.
    tells_host: Option<bool>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum NewHost {
    Named(ArcStr),
    OfBackend(bool),
    OfPath(Box<RegexRewrite>),
    OfHeader(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum NewPath {
    Modified(PathModifier),
    Substituted(Box<RegexRewrite>),
}

impl Feature for UrlRewriting {
    type Ir = Ir;

    const FILTER: Option<FilterType> = Some(FILTER);
    const CHANGES_HEADERS: bool = true;
    const COUNTS_BEFORE_OPTIONS: bool = true;

    fn of_rule(cx: &mut RuleCx<'_, '_>, at: &At<'_>) -> Option<Ir> {
        let (field, rewrite) = at.all(&FILTER, |filter| filter.url_rewrite.as_ref()).next()?;
        if let Some(path) = &rewrite.path {
            check_path(cx, at, &format!("{field}.path"), path);
        }
        check_host(cx, format!("{field}.hostname"), rewrite.hostname.as_ref());
        let path = rewrite.path.clone().map(NewPath::Modified);
        Some(Ir { host: rewrite.hostname.clone().map(NewHost::Named), path, tells_host: None })
    }

    fn of_options(cx: &mut RuleCx<'_, '_>, field: &str, options: &Options) -> Option<Ir> {
        let host = new_host(cx, field, options);
        let prefix = options.prefix_rewrite.as_ref().map(ArcStr::from).map(|prefix| {
            check_plain(cx, format!("{field}.prefixRewrite"), &prefix);
            NewPath::Modified(PathModifier::ReplacePrefixMatch { replace_prefix_match: prefix })
        });
        let regex = options.regex_rewrite.as_ref().map(|rewrite| {
            check_rewrite(cx, &format!("{field}.regexRewrite"), rewrite);
            NewPath::Substituted(rewrite.clone())
        });
        if prefix.is_some() && regex.is_some() {
            cx.refuse(format!("{field}.regexRewrite"), "stands beside prefixRewrite", "remove one of them");
        }
        let ir = Ir { host, path: prefix.or(regex), tells_host: options.append_x_forwarded_host };
        (ir.host.is_some() || ir.path.is_some() || ir.tells_host.is_some()).then_some(ir)
    }

    fn merge(specific: &mut Ir, general: &Ir) {
        specific.host = specific.host.take().or_else(|| general.host.clone());
        specific.path = specific.path.take().or_else(|| general.path.clone());
        specific.tells_host = specific.tells_host.or(general.tells_host);
    }

    fn on_route(ir: &Ir, route: &mut Route, at: &EmitAt<'_>) {
        let Some(Action::Route(action)) = &mut route.action else { return };
        if let Some(host) = &ir.host {
            action.host_rewrite_specifier = Some(match host {
                NewHost::Named(host) => HostRewriteSpecifier::HostRewriteLiteral(host.to_string()),
                NewHost::OfBackend(value) => {
                    HostRewriteSpecifier::AutoHostRewrite(BoolValue { value: *value })
                }
                NewHost::OfPath(by) => {
                    HostRewriteSpecifier::HostRewritePathRegex(regex(&by.pattern.regex, &by.substitution))
                }
                NewHost::OfHeader(name) => HostRewriteSpecifier::HostRewriteHeader(name.clone()),
            });
        }
        action.append_x_forwarded_host |= ir.tells_host == Some(true);
        let rewrite = match &ir.path {
            None => None,
            Some(NewPath::Modified(path)) => rewrite_of(path, at.matched),
            Some(NewPath::Substituted(by)) => {
                Some(PathRewrite::Regex(regex(&by.pattern.regex, &by.substitution)))
            }
        };
        match rewrite {
            None => {}
            Some(PathRewrite::Prefix(prefix)) => action.prefix_rewrite = prefix,
            Some(PathRewrite::Regex(regex)) => action.regex_rewrite = Some(regex),
            Some(PathRewrite::Full(path)) => action.regex_rewrite = Some(regex("^/.*$", &path)),
        }
    }
}

fn new_host(cx: &mut RuleCx<'_, '_>, field: &str, options: &Options) -> Option<NewHost> {
    let hosts = [
        options.host_rewrite.as_ref().map(|host| NewHost::Named(host.into())),
        options.auto_host_rewrite.map(NewHost::OfBackend),
        options.host_rewrite_path_regex.clone().map(NewHost::OfPath),
        options.host_rewrite_header.clone().map(NewHost::OfHeader),
    ];
    at_most_one_of(cx, field, HOST_REWRITES, hosts).inspect(|host| match host {
        NewHost::Named(host) => _ = good(cx, format!("{field}.hostRewrite"), host_refusal(host)),
        NewHost::OfBackend(_) => {}
        NewHost::OfPath(by) => check_rewrite(cx, &format!("{field}.hostRewritePathRegex"), by),
        NewHost::OfHeader(name) => check_header(cx, format!("{field}.hostRewriteHeader"), name),
    })
}

fn check_rewrite(cx: &mut RuleCx<'_, '_>, field: &str, rewrite: &RegexRewrite) {
    check_regex(cx, format!("{field}.pattern.regex"), &rewrite.pattern.regex);
    check_line(cx, format!("{field}.substitution"), &rewrite.substitution);
}

pub(super) fn check_host(cx: &mut RuleCx<'_, '_>, field: String, host: Option<&ArcStr>) {
    if let Some(host) = host
        && let Some(problem) = crate::hostname::precise_problem(host)
    {
        cx.refuse(field, format!("{host:?} {problem}"), "use a DNS name");
    }
}

/// How Envoy is to change a path. The query always stays.
pub(super) enum PathRewrite {
    /// Replace all of it.
    Full(String),
    /// Replace the matched prefix.
    Prefix(String),
    /// Replace by regular expression.
    Regex(RegexMatchAndSubstitute),
}

/// Refuses paths that Envoy would, and prefix replacement without a prefix.
pub(super) fn check_path(cx: &mut RuleCx<'_, '_>, at: &At<'_>, field: &str, path: &PathModifier) {
    let (name, value) = match path {
        PathModifier::ReplaceFullPath { replace_full_path } => ("replaceFullPath", replace_full_path),
        PathModifier::ReplacePrefixMatch { replace_prefix_match } => {
            ("replacePrefixMatch", replace_prefix_match)
        }
    };
    check_plain(cx, format!("{field}.{name}"), value);
    let by_prefix = |matched: &Match| matched.path.kind == "PathPrefix";
    if matches!(path, PathModifier::ReplacePrefixMatch { .. }) && !at.rule.matches.iter().all(by_prefix) {
        let problem = "only rules whose matches are all of type PathPrefix have a prefix to replace";
        cx.refuse(format!("{field}.type"), problem, "use ReplaceFullPath or PathPrefix matches");
    }
}

fn check_plain(cx: &mut RuleCx<'_, '_>, field: String, path: &str) {
    if path.len() > 1024 || path.bytes().any(|byte| byte.is_ascii_control() || b"?# ".contains(&byte)) {
        let problem = "has a query, a fragment, blanks or control characters, or is longer than 1024 bytes";
        cx.refuse(field, problem, "give a plain path");
    }
}

/// The change for one match, so that there is never a double or a missing slash; `None` if nothing changes.
pub(super) fn rewrite_of(path: &PathModifier, matched: &Match) -> Option<PathRewrite> {
    let replacement = match path {
        PathModifier::ReplaceFullPath { replace_full_path } => {
            return Some(PathRewrite::Full(absolute(replace_full_path)));
        }
        // An options block may want it of rules without a prefix: what they match is the whole path.
        PathModifier::ReplacePrefixMatch { replace_prefix_match } if matched.path.kind != "PathPrefix" => {
            return Some(PathRewrite::Full(absolute(replace_prefix_match)));
        }
        PathModifier::ReplacePrefixMatch { replace_prefix_match } => absolute(replace_prefix_match),
    };
    let replacement = replacement.trim_end_matches('/');
    let prefix = matched.path.value.trim_end_matches('/');
    match (prefix.is_empty(), replacement.is_empty()) {
        (true, true) => None,
        // Prefix "/": Envoy's prefix includes the slash that must stay.
        (true, false) => Some(PathRewrite::Prefix(format!("{replacement}/"))),
        (false, false) => Some(PathRewrite::Prefix(replacement.to_owned())),
        // Replacement "/": what follows the prefix begins with a slash, or is nothing.
        (false, true) => {
            Some(PathRewrite::Regex(regex(&format!("^{}/*", regex_syntax::escape(prefix)), "/")))
        }
    }
}

fn absolute(path: &str) -> String {
    let path = path::encoded(path);
    if path.starts_with('/') { path } else { format!("/{path}") }
}

fn regex(pattern: &str, substitution: &str) -> RegexMatchAndSubstitute {
    RegexMatchAndSubstitute {
        pattern: Some(RegexMatcher { regex: pattern.to_owned(), ..Default::default() }),
        substitution: substitution.to_owned(),
    }
}
