//! Options blocks as features: what they come to, alone and over a rule's own.

use engine::Engine;
use envoy_types::pb::envoy::config::route::v3::route::Action;
use envoy_types::pb::envoy::config::route::v3::route_action::HostRewriteSpecifier;
use envoy_types::pb::envoy::config::route::v3::{Route, RouteAction, VirtualHost};
use proto::{Kind, ResourceKey};
use serde_json::{Value, json};

use super::{At, EmitAt, FeatureIr, merged, of_options, of_rule, with_options};
use crate::cx::GatewayApi;
use crate::env::Env;
use crate::ir::{Context, Limits, Scheme};
use crate::model::{Match, Rule};
use crate::resolve::RuleCx;

fn with_cx<T>(run: impl FnOnce(&mut RuleCx<'_, '_>) -> T) -> (T, Vec<String>) {
    let engine = Engine::<GatewayApi>::new(Env::default());
    let key = ResourceKey::local(Kind::new("gateway.solo.io", "RouteOption"), "ns", "o");
    let mut cx = engine.context();
    let mut cx = RuleCx::new(&mut cx, &key);
    let result = run(&mut cx);
    let faults = cx.problems.iter().map(|problem| problem.fault().field.clone()).collect();
    (result, faults)
}

fn options(block: Value) -> Vec<FeatureIr> {
    let options = serde_json::from_value(block).unwrap();
    let (features, faults) = with_cx(|cx| of_options(cx, "spec.options", &options));
    assert_eq!(faults, [""; 0]);
    features
}

fn rule(filters: Value) -> Vec<FeatureIr> {
    let rule: Rule = serde_json::from_value(json!({"filters": filters})).unwrap();
    let at = At { field: "spec.rules[0]".to_owned(), filters: &rule.filters, rule: &rule, backend: false };
    with_cx(|cx| of_rule(cx, &at)).0
}

fn written(features: &[FeatureIr]) -> (Route, RouteAction) {
    let mut route = Route { action: Some(Action::Route(RouteAction::default())), ..Route::default() };
    let context = Context::new(Scheme::Http, 80);
    for feature in features {
        feature.on_route(&mut route, &EmitAt { matched: &Match::default(), context });
    }
    let Some(Action::Route(action)) = route.action.take() else { panic!("it routes") };
    (route, action)
}

fn seconds(duration: Option<&envoy_types::pb::google::protobuf::Duration>) -> Option<(i64, i32)> {
    duration.map(|duration| (duration.seconds, duration.nanos))
}

#[test]
fn each_option_is_written() {
    let features = options(json!({
        "timeout": "20s",
        "retries": {"retryOn": "5xx", "numRetries": 3, "perTryTimeout": "1.5s",
            "retryBackOff": {"baseInterval": "25ms", "maxInterval": "1s"}},
        "headerManipulation": {
            "requestHeadersToAdd": [{"header": {"key": "x-host", "value": "%REQ(host)%"}, "append": false}],
            "responseHeadersToRemove": ["server"]},
        "cors": {"allowOrigin": ["https://a.com"], "allowMethods": ["GET", "PUT"], "maxAge": "60"},
        "prefixRewrite": "/new",
        "hostRewrite": "b.com"
    }));
    let (route, action) = written(&features);
    assert_eq!(seconds(action.timeout.as_ref()), Some((20, 0)));
    let retries = action.retry_policy.unwrap();
    assert_eq!((retries.retry_on.as_str(), retries.num_retries.unwrap().value), ("5xx", 3));
    assert_eq!(seconds(retries.per_try_timeout.as_ref()), Some((1, 500_000_000)));
    assert_eq!(seconds(retries.retry_back_off.unwrap().max_interval.as_ref()), Some((1, 0)));
    assert_eq!(route.request_headers_to_add[0].header.as_ref().unwrap().value, "%REQ(host)%");
    assert_eq!(route.response_headers_to_remove, ["server"]);
    assert!(route.typed_per_filter_config.contains_key("envoy.filters.http.cors"));
    assert_eq!(action.prefix_rewrite, "/new/");
    let host = HostRewriteSpecifier::HostRewriteLiteral("b.com".to_owned());
    assert_eq!(action.host_rewrite_specifier, Some(host));
}

#[test]
fn a_rewrite_takes_what_it_lacks_from_the_next_block_and_cors_nothing() {
    let first = options(json!({"hostRewrite": "a.com", "cors": {"allowOrigin": ["https://a.com"]}}));
    let second = options(json!({"hostRewrite": "b.com", "prefixRewrite": "/b", "timeout": "1s",
        "cors": {"allowOrigin": ["https://b.com"], "allowCredentials": true}}));
    let alone = written(&first).0.typed_per_filter_config;
    let (route, action) = written(&merged(first, second));
    let host = HostRewriteSpecifier::HostRewriteLiteral("a.com".to_owned());
    assert_eq!((action.host_rewrite_specifier, action.prefix_rewrite.as_str()), (Some(host), "/b/"));
    assert_eq!(seconds(action.timeout.as_ref()), Some((1, 0)));
    assert_eq!(route.typed_per_filter_config, alone, "origins and credentials of two blocks are not mixed");
}

#[test]
fn options_count_before_filters_of_the_rule_but_for_its_url_rewrite() {
    let of_rule = rule(json!([
        {"type": "RequestHeaderModifier", "requestHeaderModifier": {"set": [{"name": "x-filter", "value": "1"}]}},
        {"type": "URLRewrite", "urlRewrite": {"hostname": "filter.com"}}]));
    let options = options(json!({
        "headerManipulation": {"requestHeadersToAdd": [{"header": {"key": "x-option", "value": "1"}}]},
        "hostRewrite": "option.com", "prefixRewrite": "/option"}));
    let (route, action) = written(&with_options(of_rule, options));
    let names = route.request_headers_to_add.iter().map(|one| one.header.as_ref().unwrap().key.as_str());
    assert!(names.eq(["x-option"]));
    let host = HostRewriteSpecifier::HostRewriteLiteral("filter.com".to_owned());
    assert_eq!((action.host_rewrite_specifier, action.prefix_rewrite.as_str()), (Some(host), "/option/"));
}

#[test]
fn what_has_a_fault_is_left_out_and_the_rest_stays() {
    let block = serde_json::from_value(json!({
        "timeout": "1s",
        "retries": {"retryBackOff": {"baseInterval": "1s", "maxInterval": "1ms"}},
        "cors": {"allowMethods": ["GET"]},
        "headerManipulation": {"requestHeadersToAdd": [{"header": {"key": "host", "value": "a"}, "append": false}]},
        "regexRewrite": {"pattern": {"regex": "("}},
        "shadowing": {"upstream": {"name": "u"}, "percentage": 100}
    }));
    let (features, faults) = with_cx(|cx| of_options(cx, "spec.options", &block.unwrap()));
    assert!(matches!(features[..], [FeatureIr::RouteTimeouts(_)]), "{features:?}");
    assert_eq!(
        faults,
        [
            "spec.options.cors",
            "spec.options.headerManipulation",
            "spec.options.shadowing.upstream",
            "spec.options.retries.retryBackOff.maxInterval",
            "spec.options.regexRewrite.pattern.regex",
        ]
    );
}

#[test]
fn headers_and_retries_hold_for_a_virtual_host() {
    let mut host = VirtualHost::default();
    for feature in options(json!({"retries": {"retryOn": "5xx"},
        "headerManipulation": {"responseHeadersToAdd": [{"header": {"key": "x-a", "value": "b"}}]}}))
    {
        feature.on_virtual_host(&mut host, Limits::default());
    }
    assert_eq!(
        (host.retry_policy.unwrap().retry_on.as_str(), host.response_headers_to_add.len()),
        ("5xx", 1)
    );
}
