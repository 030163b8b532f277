//! Matches of a child under those of its parent. A child never gets a request that its parent does not match.

use regex_syntax::hir::literal::Extractor;

use crate::model::{Match, NameMatch, PathMatch};

/// Bytes of a joined path; the Gateway API allows as many for one that is written.
const LONGEST: usize = 1024;

/// True if all requests of the child's match are requests of the parent's.
pub(super) fn is_within(parent: &Match, child: &Match) -> bool {
    is_below(&parent.path, &child.path)
        && (parent.method.is_none() || parent.method == child.method)
        && has_all(&parent.headers, &child.headers, str::eq_ignore_ascii_case)
        && has_all(&parent.query_params, &child.query_params, str::eq)
}

/// The child's match, taken as relative to the parent's. Where both speak of one thing, the parent counts.
pub(super) fn joined(parent: &Match, child: &Match) -> Option<Match> {
    Some(Match {
        path: joined_path(&parent.path, &child.path)?,
        headers: union(&parent.headers, &child.headers, str::eq_ignore_ascii_case),
        query_params: union(&parent.query_params, &child.query_params, str::eq),
        method: parent.method.clone().or_else(|| child.method.clone()),
        rpc: None,
    })
}

type SameName = fn(&str, &str) -> bool;

fn has_all(parent: &[NameMatch], child: &[NameMatch], same: SameName) -> bool {
    // Of conditions on one name, the first counts.
    let first = |list: &[NameMatch], name: &str| {
        let found = list.iter().find(|one| same(&one.name, name))?;
        Some((found.kind.as_deref() == Some("RegularExpression"), found.value.clone()))
    };
    parent.iter().all(|wanted| first(child, &wanted.name) == first(parent, &wanted.name))
}

fn union(parent: &[NameMatch], child: &[NameMatch], same: SameName) -> Vec<NameMatch> {
    let added = child.iter().filter(|own| !parent.iter().any(|other| same(&other.name, &own.name)));
    parent.iter().chain(added).cloned().collect()
}

fn joined_path(parent: &PathMatch, child: &PathMatch) -> Option<PathMatch> {
    if *child == PathMatch::default() {
        return Some(parent.clone());
    }
    let prefix = parent.value.trim_end_matches('/');
    let value = match child.value.as_str() {
        regex if child.kind == "RegularExpression" => {
            let regex = regex.trim_start_matches('^');
            let slash = if continues("", regex) { "" } else { "/" };
            format!("{}{slash}(?:{regex})", regex_syntax::escape(prefix))
        }
        "/" => parent.value.to_string(),
        path => format!("{prefix}{path}"),
    };
    let path = PathMatch { kind: child.kind.clone(), value: value.into() };
    (parent.kind == "PathPrefix" && path.value.len() <= LONGEST).then_some(path)
}

fn is_below(parent: &PathMatch, child: &PathMatch) -> bool {
    let prefix = parent.value.trim_end_matches('/');
    match child.kind.as_str() {
        _ if parent.kind != "PathPrefix" => false,
        "RegularExpression" => prefix.is_empty() || continues(prefix, &child.value),
        _ => child.value.strip_prefix(prefix).is_some_and(|rest| rest.is_empty() || rest.starts_with('/')),
    }
}

/// True if all that a regular expression matches is the prefix, or goes on after it with a slash. How its text begins
/// does not tell: `/a/x|/admin`.
fn continues(prefix: &str, regex: &str) -> bool {
    let Ok(parsed) = regex_syntax::parse(regex) else { return false };
    let beginnings = Extractor::new().limit_class(1).limit_literal_len(prefix.len() + 1).extract(&parsed);
    beginnings.literals().is_some_and(|all| {
        all.iter().all(|one| match one.as_bytes().strip_prefix(prefix.as_bytes()) {
            Some([]) => one.is_exact(),
            rest => rest.is_some_and(|rest| rest.starts_with(b"/")),
        })
    })
}

#[cfg(test)]
mod tests {
    use super::{PathMatch, is_below, joined_path};

    fn path(kind: &str, value: &str) -> PathMatch {
        PathMatch { kind: kind.into(), value: value.into() }
    }

    #[test]
    fn no_regular_expression_leaves_the_prefix() {
        let parent = path("PathPrefix", "/a/");
        for inside in ["/a", "/a/.*", "^/a/[0-9]+$", "/a(/.*)?", "/a/x|/a/y", r"/a/\d+"] {
            assert!(is_below(&parent, &path("RegularExpression", inside)), "{inside}");
        }
        for outside in
            ["/a.*", "/a/x|/admin", "/a/?dmin", "/a/*dmin", "(?i)/a/x", ".*", "/x|dmin", "/a/{0}dmin"]
        {
            let child = path("RegularExpression", outside);
            assert!(!is_below(&parent, &child), "{outside}");
            assert!(is_below(&parent, &joined_path(&parent, &child).unwrap()), "{outside}");
        }
    }
}
