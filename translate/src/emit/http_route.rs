//! An HTTPRoute or GRPCRoute: its rules, as Envoy has them, at the places where it is served.

use std::collections::BTreeMap;
use std::sync::Arc;

use proto::{ArcStr, ClusterId, Put, ResourceKey, RouteEntry, RouteSet, Routing, XdsKey};

use super::http_filters;
use super::route::{entries, name_of};
use crate::attach::delegation::{self, Delegated};
use crate::attach::health::{invalid, with_report};
use crate::attach::parent::Attempt;
use crate::attach::placement::{Placement, Wanted};
use crate::attach::rules::{self, Rules};
use crate::cx::{Cx, Output};
use crate::hostname;
use crate::ir::{Attachment, Context, IndexKey, NodeKey, Rooted, Value};
use crate::model::HttpRoute;

pub(crate) fn compute(key: &ResourceKey, cx: &mut Cx<'_>) -> Output {
    let mut output = Output::of(Value::Absent);
    let route = match rules::decode(key, cx) {
        Some(Ok(route)) => route,
        Some(Err(fault)) => return with_report(output, key, invalid(fault), cx),
        None => return output,
    };
    let content = rules::resolve(key, &route, cx);
    let wanted = Wanted {
        parents: &route.spec.parent_refs,
        hostnames: &route.spec.hostnames,
        default_gateways: route.spec.use_default_gateways.as_deref(),
    };
    let mut placement = Placement::of(key, &wanted, cx);
    http_filters::tell_limits(&content.rules, &mut placement.attempts, cx);
    for attempt in &placement.attempts {
        contribute(&mut output, attempt, &content);
    }
    output.entries.extend(http_filters::needed(&content.rules, placement.attachments()));
    let created = &route.metadata.creation_timestamp;
    output.puts = puts(key, placement.attachments(), created, |near, context| {
        entries(&name_of(near, key), &content.rules, context)
    });
    let faults = content.problems.iter().map(|problem| problem.fault().clone()).collect();
    let mut output = placement.report(output, &content.health(), faults, cx);
    if route.may_be_child(key) {
        let mut delegated = delegation::resolve(key, &route, &content, cx);
        for (attempts, rules) in &mut delegated.served {
            http_filters::tell_limits(rules, attempts, cx);
        }
        add_delegated(&mut output, key, created, &content, delegated);
    }
    output
}

/// Adds what a route serves for those that delegate to it.
fn add_delegated(
    output: &mut Output,
    key: &ResourceKey,
    created: &ArcStr,
    content: &Rules,
    delegated: Delegated,
) {
    for (attempts, rules) in &delegated.served {
        for attempt in attempts {
            contribute(output, attempt, content);
        }
        let attachments = || attempts.iter().flat_map(|attempt| &attempt.attachments);
        output.entries.extend(http_filters::needed(rules, attachments()));
        let encode = |near: &ClusterId, context| entries(&name_of(near, key), rules, context);
        output.puts.extend(puts(key, attachments(), created, encode));
    }
    // Several parents may bring it to one domain, where it has one piece.
    output.puts.sort_by(|a, b| a.key.cmp(&b.key));
    output.puts.dedup_by(|later, first| later.key == first.key && absorb(first, later));
    if let Some(status) = output.report.as_mut().and_then(|report| report.status.as_mut()) {
        status.parents.extend(delegated.parents);
        status.faults.extend(delegated.faults);
    }
}

/// Adds the routes of one piece to another; false if they are no routes.
fn absorb(first: &mut Put, later: &Put) -> bool {
    let (Some(Routing::Routes(set)), Some(Routing::Routes(more))) = (&mut first.routing, &later.routing)
    else {
        return false;
    };
    let set = Arc::make_mut(set);
    let mut entries = [&set.entries[..], &more.entries[..]].concat();
    entries.sort_by_key(|entry| entry.order);
    (set.entries, set.specificity) = (entries.into(), set.specificity.max(more.specificity));
    first.version = set.version();
    true
}

fn contribute(output: &mut Output, attempt: &Attempt, content: &Rules) {
    let gateway = &attempt.gateway;
    for attachment in &attempt.attachments {
        let (table, domain) = (attachment.serves_as.clone(), attachment.domain.clone());
        output.demands.push(NodeKey::VirtualHost(gateway.clone(), table, domain));
    }
    if attempt.attachments.is_empty() {
        return;
    }
    let used = content.options.iter().map(|option| (IndexKey::GatewaysOf(option.clone()), gateway.clone()));
    output.entries.extend(used);
    for cluster in &content.clusters {
        output.entries.push((IndexKey::GatewaysOf(cluster.backend.object()), gateway.clone()));
        output.demands.push(NodeKey::UpstreamCluster(gateway.clone(), cluster.clone()));
    }
}

/// The routes as pieces, one for each domain; a domain that several hostnames lead to counts as the most
/// specific of them.
fn puts<'a>(
    key: &ResourceKey,
    attachments: impl Iterator<Item = &'a Attachment>,
    created: &ArcStr,
    entries: impl Fn(&ClusterId, Context) -> Vec<RouteEntry>,
) -> Vec<Put> {
    let mut domains: BTreeMap<(&ResourceKey, &ArcStr, &ArcStr), (u16, Context)> = BTreeMap::new();
    for attachment in attachments {
        let specificity = hostname::rank(&attachment.written);
        let place = (&attachment.gateway, &attachment.serves_as, &attachment.domain);
        let best = domains.entry(place).or_insert((specificity, attachment.context));
        best.0 = best.0.max(specificity);
    }
    let mut encoded: BTreeMap<(&ClusterId, Context), Arc<[RouteEntry]>> = BTreeMap::new();
    let mut all: Vec<Put> = Vec::with_capacity(domains.len());
    for ((gateway, table, domain), (specificity, context)) in domains {
        let shared = encoded.values().next().cloned();
        let entries = encoded.entry((&gateway.cluster, context)).or_insert_with(|| {
            let made: Arc<[RouteEntry]> = entries(&gateway.cluster, context).into();
            // Routes without redirects are the same in every context: keep them once.
            shared.filter(|shared| *shared == made).unwrap_or(made)
        });
        if entries.is_empty() {
            continue;
        }
        let set = RouteSet { specificity, created: created.clone(), entries: Arc::clone(entries) };
        let route = name_of(&gateway.cluster, key);
        let key = XdsKey::routes(gateway.clone(), table.clone(), domain.clone(), route);
        let (version, body) = (set.version(), bytes::Bytes::new());
        all.push(Put { key, version, body, private_key: None, routing: Some(Routing::Routes(set.into())) });
    }
    all
}

impl Rooted for HttpRoute {
    const REPORTER: Option<fn(ResourceKey) -> NodeKey> = Some(NodeKey::Route);
}
