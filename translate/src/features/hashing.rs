//! What of a request a hashing load balancer chooses a host by: `lbHash`.

use envoy_types::pb::envoy::config::route::v3::Route;
use envoy_types::pb::envoy::config::route::v3::route::Action;
use envoy_types::pb::envoy::config::route::v3::route_action::HashPolicy as Policy;
use envoy_types::pb::envoy::config::route::v3::route_action::hash_policy::{
    ConnectionProperties, Cookie, Header, PolicySpecifier,
};

use super::values::{check_given, check_header, check_line, one_of};
use super::{EmitAt, Feature};
use crate::envoy::go_duration;
use crate::model::Options;
use crate::model::options::route::{HashCookie, HashPolicy};
use crate::resolve::RuleCx;

pub(crate) struct Hashing;

impl Feature for Hashing {
    type Ir = Vec<HashPolicy>;

    fn of_options(cx: &mut RuleCx<'_, '_>, field: &str, options: &Options) -> Option<Self::Ir> {
        let policies = &options.lb_hash.as_ref()?.hash_policies;
        for (index, policy) in policies.iter().enumerate() {
            let field = format!("{field}.lbHash.hashPolicies[{index}]");
            one_of(cx, &field, ["header", "cookie", "sourceIp"], sources(policy));
            if let Some(header) = &policy.header {
                check_header(cx, format!("{field}.header"), header);
            }
            if let Some(cookie) = &policy.cookie {
                check_given(cx, format!("{field}.cookie.name"), &cookie.name);
                check_line(cx, format!("{field}.cookie.path"), &cookie.path);
            }
        }
        Some(policies.clone())
    }

    fn on_route(policies: &Self::Ir, route: &mut Route, _: &EmitAt<'_>) {
        let Some(Action::Route(action)) = &mut route.action else { return };
        action.hash_policy.extend(policies.iter().map(|policy| Policy {
            terminal: policy.terminal,
            policy_specifier: sources(policy).into_iter().flatten().next(),
        }));
    }
}

fn sources(policy: &HashPolicy) -> [Option<PolicySpecifier>; 3] {
    let header = |header_name| Header { header_name, regex_rewrite: None };
    let cookie =
        |HashCookie { name, ttl, path }| Cookie { name, ttl: go_duration(ttl), path, ..Cookie::default() };
    [
        policy.header.clone().map(header).map(PolicySpecifier::Header),
        policy.cookie.clone().map(cookie).map(PolicySpecifier::Cookie),
        policy
            .source_ip
            .map(|source_ip| PolicySpecifier::ConnectionProperties(ConnectionProperties { source_ip })),
    ]
}
