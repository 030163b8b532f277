//! A TLSRoute, TCPRoute or UDPRoute: where it attaches, where its connections go, and its status. Listeners are made of it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use proto::{Fault, Kind, ResourceKey};

use super::health::{Health, invalid, with_report};
use super::parent::Attempt;
use super::placement::{Placement, Wanted};
use super::{Problem, RuleCx, fault, rule};
use crate::cx::{Cx, Output};
use crate::ir::{
    IndexKey, L4Backend, L4RouteIr, NodeKey, Rooted, UpstreamClusterKey, UpstreamProtocol, Value,
};
use crate::model::{TcpRoute, TlsRoute, TlsSpec, UdpRoute};
use crate::resolve::group;

/// What of the rule is reached by one protocol.
struct Reached {
    backends: Vec<L4Backend>,
    clusters: BTreeSet<UpstreamClusterKey>,
    problems: Vec<Problem>,
}

pub(crate) fn compute(key: &ResourceKey, cx: &mut Cx<'_>) -> Output {
    let mut output = Output::of(Value::Absent);
    let route = match decode(key, cx) {
        Some(Ok(route)) => route,
        Some(Err(fault)) => return with_report(output, key, invalid(fault), cx),
        None => return output,
    };
    let wanted = Wanted {
        parents: &route.spec.parent_refs,
        hostnames: &route.spec.hostnames,
        default_gateways: route.spec.use_default_gateways.as_deref(),
    };
    let placement = Placement::of(key, &wanted, cx);
    let own: BTreeSet<&ResourceKey> = placement.attempts.iter().map(|attempt| &attempt.gateway).collect();
    let mut modes: BTreeMap<bool, Reached> = BTreeMap::new();
    for passthrough in placement.attachments().map(|attachment| attachment.passthrough) {
        modes.entry(passthrough).or_insert_with(|| reach(key, &route, passthrough, &own, cx));
    }
    if modes.is_empty() {
        // For the references to be checked.
        modes.insert(false, reach(key, &route, false, &own, cx));
    }
    // A listener of UDP has one cluster for all backends.
    for attempt in placement.attempts.iter().filter(|_| key.kind != Kind::UDP_ROUTE) {
        contribute(&mut output, attempt, &modes);
    }
    let mut faults = Vec::new();
    check_rules(key, &route, &mut faults);
    let problems = modes.values().next().map(|reached| reached.problems.clone()).unwrap_or_default();
    faults.extend(problems.iter().map(|problem| problem.fault().clone()));
    let mut backends =
        |passthrough| modes.remove(&passthrough).map(|reached| reached.backends).unwrap_or_default();
    output.value = Value::L4Route(Arc::new(L4RouteIr {
        created: route.metadata.creation_timestamp.clone(),
        terminated: backends(false),
        passed: backends(true),
        attachments: placement.attachments().cloned().collect(),
    }));
    placement.report(output, &Health::of(&problems, 0, 1), faults, cx)
}

/// True of the kinds that are routes of connections or datagrams.
pub(crate) fn takes(kind: &Kind) -> bool {
    *kind == Kind::TLS_ROUTE || *kind == Kind::TCP_ROUTE || *kind == Kind::UDP_ROUTE
}

/// The route in the form that all kinds are served in: only a TLSRoute has hostnames.
fn decode(key: &ResourceKey, cx: &mut Cx<'_>) -> Option<Result<TlsRoute, Fault>> {
    if key.kind == Kind::TLS_ROUTE {
        return cx.decode(key);
    }
    let as_tls = |TcpRoute { metadata, spec }| {
        let spec = TlsSpec {
            parent_refs: spec.parent_refs,
            hostnames: Vec::new(),
            rules: spec.rules,
            use_default_gateways: spec.use_default_gateways,
        };
        TlsRoute { metadata, spec }
    };
    if key.kind == Kind::UDP_ROUTE {
        return cx.decode(key).map(|route| route.map(|UdpRoute(route)| as_tls(route)));
    }
    cx.decode::<TcpRoute>(key).map(|route| route.map(as_tls))
}

/// What an API server would not let in.
fn check_rules(key: &ResourceKey, route: &TlsRoute, faults: &mut Vec<Fault>) {
    if route.spec.rules.len() > 1 {
        faults.push(fault(
            key,
            "spec.rules[1]",
            format!("a {} has one rule", key.kind.kind()),
            "remove all but the first",
        ));
    }
    for (index, backend) in route.spec.rules.iter().flat_map(|rule| &rule.backend_refs).enumerate() {
        if !backend.filters.is_empty() {
            let field = format!("spec.rules[0].backendRefs[{index}].filters");
            faults.push(fault(key, field, format!("a {} has no filters", key.kind.kind()), "remove them"));
        }
    }
}

fn reach(
    key: &ResourceKey,
    route: &TlsRoute,
    passthrough: bool,
    own: &BTreeSet<&ResourceKey>,
    cx: &mut Cx<'_>,
) -> Reached {
    let protocol = match passthrough {
        true => UpstreamProtocol::Passthrough,
        false if key.kind == Kind::UDP_ROUTE => UpstreamProtocol::Udp,
        false => UpstreamProtocol::Tcp,
    };
    let mut rule_cx = RuleCx::raw(cx, key, protocol);
    let mut backends = Vec::new();
    let written = route.spec.rules.first().map(|rule| rule.backend_refs.as_slice()).unwrap_or_default();
    for (index, backend) in written.iter().enumerate() {
        let field = format!("spec.rules[0].backendRefs[{index}]");
        let weight = rule::weight(&mut rule_cx, backend, &field) * group::scale(written);
        let shares = group::shares(&mut rule_cx, backend, &field, weight);
        // Nothing in a connection tells how often it has been here: it would come back until no more can be opened.
        let leads_back = std::mem::take(&mut rule_cx.gateways).iter().any(|gateway| own.contains(gateway));
        if leads_back {
            let remedy = "refer to the Service that the connections are for";
            rule_cx.refuse(&field, "leads back to the Gateway of the route", remedy);
        }
        backends.extend(
            shares.map(|(weight, cluster)| L4Backend { weight, cluster: cluster.filter(|_| !leads_back) }),
        );
    }
    Reached { backends, clusters: rule_cx.clusters, problems: rule_cx.problems }
}

fn contribute(output: &mut Output, attempt: &Attempt, modes: &BTreeMap<bool, Reached>) {
    let gateway = &attempt.gateway;
    let used: BTreeSet<bool> = attempt.attachments.iter().map(|attachment| attachment.passthrough).collect();
    for cluster in used.iter().filter_map(|mode| modes.get(mode)).flat_map(|reached| &reached.clusters) {
        if cluster.protocol != UpstreamProtocol::Passthrough {
            output.entries.push((IndexKey::GatewaysOf(cluster.backend.object()), gateway.clone()));
        }
        output.demands.push(NodeKey::UpstreamCluster(gateway.clone(), cluster.clone()));
    }
}

impl Rooted for TlsRoute {
    const REPORTER: Option<fn(ResourceKey) -> NodeKey> = Some(NodeKey::Route);
}

impl Rooted for TcpRoute {
    const REPORTER: Option<fn(ResourceKey) -> NodeKey> = Some(NodeKey::Route);
}

impl Rooted for UdpRoute {
    const REPORTER: Option<fn(ResourceKey) -> NodeKey> = Some(NodeKey::Route);
}
