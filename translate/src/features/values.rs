//! Values that options of many features have: their checks, and their form for Envoy.

use envoy_types::pb::envoy::config::core::v3::RuntimeFractionalPercent;
use envoy_types::pb::envoy::config::route::v3::HeaderMatcher;
use envoy_types::pb::envoy::config::route::v3::header_matcher::HeaderMatchSpecifier;
use envoy_types::pb::envoy::r#type::matcher::v3::string_matcher::MatchPattern;
use envoy_types::pb::envoy::r#type::matcher::v3::{RegexMatcher, StringMatcher};
use envoy_types::pb::envoy::r#type::v3::FractionalPercent;
use envoy_types::pb::envoy::r#type::v3::fractional_percent::DenominatorType;

use super::is_token;
use crate::model::Percent;
use crate::model::options::shared::{RuntimeShare, Share};
use crate::resolve::{RuleCx, check_regex};

/// All requests.
pub(super) const ALL: Percent = Percent { millionths: 1_000_000 };

/// The one of some fields that is set; none and several are refused.
pub(super) fn one_of<T, const N: usize>(
    cx: &mut RuleCx<'_, '_>,
    field: &str,
    names: [&str; N],
    values: [Option<T>; N],
) -> Option<T> {
    let mut set = values.into_iter().flatten();
    let problem = match (set.next(), set.next()) {
        (Some(only), None) => return Some(only),
        (None, _) => "lacks a field",
        _ => "has fields that exclude each other",
    };
    cx.refuse(field, problem, &format!("set one of {}", names.join(", ")));
    None
}

/// The same where none need be set.
pub(super) fn at_most_one_of<T, const N: usize>(
    cx: &mut RuleCx<'_, '_>,
    field: &str,
    names: [&str; N],
    values: [Option<T>; N],
) -> Option<T> {
    if values.iter().all(Option::is_none) { None } else { one_of(cx, field, names, values) }
}

/// Refuses control characters.
pub(super) fn check_line(cx: &mut RuleCx<'_, '_>, field: String, text: &str) {
    if text.chars().any(char::is_control) {
        cx.refuse(field, "has a line break or another control character", "write it in one line");
    }
}

/// Refuses an empty text too.
pub(super) fn check_given(cx: &mut RuleCx<'_, '_>, field: String, text: &str) {
    if text.is_empty() { cx.refuse(field, "is empty", "set it") } else { check_line(cx, field, text) }
}

/// Refuses what names no header that could be read.
pub(super) fn check_header(cx: &mut RuleCx<'_, '_>, field: String, name: &str) {
    if !is_token(name.strip_prefix(':').unwrap_or(name)) {
        cx.refuse(field, format!("{name:?} is not a header name"), "use letters, digits and '-'");
    }
}

/// Refuses a pattern that Envoy would.
pub(super) fn check_pattern(cx: &mut RuleCx<'_, '_>, field: String, pattern: &MatchPattern) {
    match pattern {
        MatchPattern::SafeRegex(matcher) => check_regex(cx, field, &matcher.regex),
        MatchPattern::Prefix(text) | MatchPattern::Suffix(text) | MatchPattern::Contains(text) => {
            check_given(cx, field, text);
        }
        _ => {}
    }
}

/// Refuses a text for Envoy's formatter in which a `%` begins no command. Which commands there are, Envoy knows.
pub(super) fn check_format(cx: &mut RuleCx<'_, '_>, field: String, text: &str) {
    let mut rest = text;
    while let Some((_, command)) = rest.split_once('%') {
        let Some(after) = after_command(command) else {
            return cx.refuse(field, "has a % that begins no command", "write %COMMAND%, or %% for the sign");
        };
        rest = after;
    }
}

/// What follows `NAME(ARGUMENTS):LENGTH%`.
fn after_command(text: &str) -> Option<&str> {
    let text = text.trim_start_matches(|c: char| c.is_ascii_uppercase() || c.is_ascii_digit() || c == '_');
    let end = |from: usize| {
        text[from..].trim_start_matches(|c: char| c == ':' || c.is_ascii_digit()).strip_prefix('%')
    };
    if text.starts_with('(') { text.match_indices(')').find_map(|(place, _)| end(place + 1)) } else { end(0) }
}

pub(super) fn percent(percent: Percent) -> FractionalPercent {
    FractionalPercent { numerator: percent.millionths, denominator: DenominatorType::Million.into() }
}

pub(super) fn share(share: &Share) -> FractionalPercent {
    FractionalPercent { numerator: share.numerator, denominator: share.denominator as i32 }
}

pub(super) fn runtime_share(of: &RuntimeShare) -> RuntimeFractionalPercent {
    RuntimeFractionalPercent {
        default_value: Some(share(&of.default_value)),
        runtime_key: of.runtime_key.clone(),
    }
}

pub(super) fn like(regex: &str) -> MatchPattern {
    MatchPattern::SafeRegex(RegexMatcher { regex: regex.to_owned(), ..RegexMatcher::default() })
}

pub(super) fn text(pattern: MatchPattern) -> StringMatcher {
    StringMatcher { match_pattern: Some(pattern), ignore_case: false }
}

pub(super) fn header(name: &str, pattern: MatchPattern) -> HeaderMatcher {
    let header_match_specifier = Some(HeaderMatchSpecifier::StringMatch(text(pattern)));
    HeaderMatcher { name: name.to_owned(), header_match_specifier, ..HeaderMatcher::default() }
}
