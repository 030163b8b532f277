//! The four kinds of options: variants for the equivalence test, and input that is too large for a golden file.

use serde_json::{Value, json};

pub(crate) fn object(kind: &str, v: usize) -> Value {
    let limit = json!({"localRatelimit": {"maxTokens": 1 + v % 2}});
    let cors = json!({"allowOrigin": ["*"], "exposeHeaders": ["a"]});
    let map = json!({"a": "1", "b": {"c": 2, "d": [{"e": 3, "f": 4}]}});
    let log = |log: Value| json!({"accessLoggingService": {"accessLog": [log]}});
    let options = match kind {
        "RouteOption" => {
            json!([{"timeout": "1s", "ratelimit": limit}, {"hostRewrite": "h.example", "odd": 1},
            {"shadowing": {"upstream": {"name": "u"}, "percentage": 50}}, {"cors": {}},
            {"cors": cors, "csrf": {}, "ratelimit": limit, "envoyMetadata": {"a": map, "b": map}}])
        }
        "VirtualHostOption" => json!([{"cors": cors, "csrf": {}, "ratelimit": limit}, {"ratelimit": limit},
            {"corsPolicyMergeSettings": {"exposeHeaders": "UNION"}}, {"retries": 1},
            {"headerManipulation": {"requestHeadersToRemove": ["a"]}}]),
        "ListenerOption" => json!([{"proxyProtocol": {}}, {"tcpStats": true, "odd": 1},
            log(json!({"fileSink": {"path": "/dev/stdout", "jsonFormat": map}})),
            log(json!({"grpcService": {"logName": "a", "staticClusterName": "kube-svc:infra-y-80_infra"}})),
            log(json!({"grpcService": {"logName": "a", "staticClusterName": "u_apps"}}))]),
        _ => json!([{"csrf": {}, "gzip": {}}, {"healthCheck": {"path": ""}},
            {"httpLocalRatelimit": {"enableXRatelimitHeaders": true}},
            {"httpLocalRatelimit": {"localRateLimitPerDownstreamConnection": true}},
            {"httpConnectionManagerSettings": {"tracing": {
                "openTelemetryConfig": {"clusterName": "kube-svc:infra-y-80_infra"}}}}]),
    };
    let (target, names, sections) = match kind {
        "RouteOption" => ("HTTPRoute", ["a", "b", "z"], json!([])),
        _ => ("Gateway", ["one", "two", "one"], json!(["second", "tls-a", "pass"])),
    };
    let aims = json!([{"group": "gateway.networking.k8s.io", "kind": target, "name": names[v % 3],
        "sectionName": sections[v % 7]}]);
    json!({"metadata": {"creationTimestamp": format!("2026-01-0{}T00:00:00Z", 1 + v % 2)},
        "spec": {"targetRefs": if v.is_multiple_of(4) { json!([]) } else { aims }, "options": options[v / 2 % 5]}})
}

#[test]
fn an_option_of_nearly_a_megabyte_is_told_in_few_words() {
    let object = json!({"apiVersion": "gateway.solo.io/v1", "kind": "RouteOption",
        "metadata": {"name": "large", "namespace": "default"},
        "spec": {"options": {"timeout": "1s", "cors": {"allowOrigin": ["a".repeat(900_000)]}}}});
    let snapshot =
        translate::translate(crate::yaml::events(&[&object.to_string()]), &translate::Env::default());
    let faults: Vec<String> =
        snapshot.reports.values().flat_map(|one| &one.faults).map(ToString::to_string).collect();
    assert_eq!(
        faults,
        ["RouteOption default/large: spec.options.cors: is larger than 256 KiB; correct the field"]
    );
}
