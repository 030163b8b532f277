//! Options of a socket that is open already.

use crate::harness::{Instance, Scene, kill, until};

const KEEPALIVE: &str = "apiVersion: gateway.solo.io/v1
kind: ListenerOption
metadata: {name: keepalive, namespace: infra}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: shared}]
  options: {socketOptions: [{level: 1, name: 9, intValue: 1}]}
";

#[tokio::test]
async fn the_port_serves_on_and_a_new_proxy_has_the_options() {
    let Some(instance) = Instance::start().await else { return };
    let scene = Scene::on(&instance, "infra");
    let accepted =
        async |how| scene.expect_condition("ListenerOption", "keepalive", "/ancestors/0", how).await;
    scene.write(KEEPALIVE);
    accepted("Accepted=False UnsupportedValue").await;
    let told = scene.object("ListenerOption", "keepalive").await.unwrap().to_string();
    assert!(told.contains("restart the proxy"), "{told}");
    assert_eq!(scene.get("/").await.status, 404);

    kill("KILL", instance.envoy_pid("infra_shared"));
    accepted("Accepted=True Accepted").await;
    scene.expect_status("/", 404).await;
    let _open = scene.connect().await;
    until("the kernel keeps the connection alive", async || {
        let sockets = std::fs::read_to_string("/proc/net/tcp").unwrap();
        let mut rows = sockets.lines().map(|line| line.split_whitespace().collect::<Vec<_>>());
        // The local address, and the kind of timer that runs.
        let port = format!(":{:04X}", scene.port);
        let is_kept = rows.any(|row| row[1].ends_with(&port) && row[5].starts_with("02:"));
        is_kept.then_some(()).ok_or_else(|| "no timer".to_owned())
    })
    .await;
}
