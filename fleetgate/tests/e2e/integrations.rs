//! The files of `examples/integrations/`. The tools themselves are not run: the tests do what they do.

use std::process::Command;

use serde_json::{Value, json};

use crate::harness::{Authority, Scene, certificate_secret, free_port, until};

#[tokio::test]
async fn cert_manager_solves_its_challenge_and_the_listener_follows() {
    let Some(mut scene) = Scene::open("cert-manager").await else { return };
    let _solver = scene.backend("solver").await;
    (scene.parent, scene.port) = ("{name: web}".to_owned(), free_port());
    let example = include_str!("../../../examples/integrations/cert-manager.yaml")
        .replace("namespace: default", "namespace: cert-manager")
        .replace("port: 80,", &format!("port: {},", scene.port))
        .replace("port: 443,", &format!("port: {},", free_port()));
    scene.add(&format!("---\n{example}"));
    let challenge = "/.well-known/acme-challenge/token";
    let rule = format!(
        "- matches: [{{path: {{type: Exact, value: {challenge}}}}}]\n  backendRefs: [{{name: solver, port: 80}}]\n"
    );
    scene.apply_rules(&rule).await;
    scene
        .expect_condition("Gateway", "web", "/listeners/1", "ResolvedRefs=False InvalidCertificateRef")
        .await;
    assert_eq!(scene.expect_status(challenge, 200).await.echo().pod, "solver");
    scene.apply(&certificate_secret(&scene.name, "web-tls", &Authority::new().issue(&[&scene.host]))).await;
    scene.expect_condition("Gateway", "web", "/listeners/1", "Programmed=True Programmed").await;
    scene.expect_status(challenge, 301).await;
}

#[tokio::test]
async fn the_dashboard_asks_for_metrics_that_there_are() {
    let Some(mut scene) = Scene::open("dashboard").await else { return };
    let _backend = scene.backend("app").await;
    scene.apply_rules("- backendRefs: [{name: app, port: 80}]\n").await;
    let dashboard: Value =
        serde_json::from_str(include_str!("../../../examples/integrations/dashboard.json")).unwrap();
    let queries = dashboard["panels"]
        .as_array()
        .unwrap()
        .iter()
        .map(|panel| panel["targets"][0]["expr"].as_str().unwrap());
    let words = queries.flat_map(|query| query.split(['(', ')', '[']));
    let names: Vec<&str> =
        words.filter(|word| word.starts_with("fleetgate_") || word.starts_with("envoy_")).collect();
    assert!(names.len() > 5, "{names:?}");
    until("all metrics are there", async || {
        let of_envoy = scene.instance.envoy_text("infra_shared", "/stats/prometheus?usedonly").await;
        let all = scene.instance.page("/metrics").await + &String::from_utf8_lossy(&of_envoy);
        names.iter().find(|name| !all.contains(**name)).map_or(Ok(()), |name| Err(format!("{name} is not")))
    })
    .await;
}

/// Envoy has a Lua 5.1, as Argo CD does, and runs a filter's script once when it validates it.
#[tokio::test]
async fn argo_cd_reads_the_health_of_statuses() {
    let (Some(scene), Some(envoy)) = (Scene::open("argo").await, needs::envoy()) else { return };
    let upstream = |name| {
        format!(
            "---\napiVersion: gloo.solo.io/v1\nkind: Upstream\nmetadata: {{name: {name}, namespace: argo}}\n"
        )
    };
    scene.write(
        &(upstream("bad") + "spec: {consul: {}}\n" + &upstream("good") + "spec: {pipe: {path: /a}}\n"),
    );
    let object =
        async |name| until(name, async || scene.object("Upstream", name).await.ok_or_else(String::new)).await;
    let (good, bad) = (object("good").await, object("bad").await);
    let edited = json!({"metadata": {"generation": 99}, "status": good["status"]});
    let all = [good, bad, edited, json!({})].map(|object| format!("health({}).status", lua(&object)));
    let health = include_str!("../../../examples/integrations/health.lua");
    let script = format!("local function health(obj)\n{health}end\nerror({})", all.join(" .. ' ' .. "));
    let of = |name| format!("type.googleapis.com/envoy.extensions.filters.{name}");
    let filter = json!({"@type": of("http.lua.v3.Lua"), "default_source_code": {"inline_string": script}});
    let manager = json!({"@type": of("network.http_connection_manager.v3.HttpConnectionManager"),
        "stat_prefix": "a", "route_config": {}, "http_filters": [{"name": "lua", "typed_config": filter},
            {"name": "router", "typed_config": {"@type": of("http.router.v3.Router")}}]});
    let config = json!({"static_resources": {"listeners": [{"address": {"pipe": {"path": "@unused"}},
        "filter_chains": [{"filters": [{"name": "manager", "typed_config": manager}]}]}]}});
    let output = Command::new(envoy)
        .args(["--mode", "validate", "--config-yaml", &config.to_string()])
        .output()
        .unwrap();
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(said.contains("Healthy Degraded Progressing Healthy"), "{said}");
}

fn lua(value: &Value) -> String {
    let parts: Vec<String> = match value {
        Value::Array(items) => items.iter().map(lua).collect(),
        Value::Object(fields) => {
            fields.iter().map(|(name, value)| format!("[{name:?}] = {}", lua(value))).collect()
        }
        scalar => return scalar.to_string(),
    };
    format!("{{{}}}", parts.join(", "))
}
