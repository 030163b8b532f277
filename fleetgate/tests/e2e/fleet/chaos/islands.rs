//! Clusters without their hub.

use std::process::Command;

use super::{Chaos, Cluster, amount, is_island, sent};
use crate::harness::{Program, until};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn island() {
    let Some(mut chaos) = Chaos::start().await else { return };
    for _ in 0..amount(2, 1) {
        chaos.recover().await;
        let before = sent(&chaos.east.agent).await;
        chaos.cable.cut(true);
        is_island(&chaos.east.agent, true).await;
        chaos.fleet.status(|status| status["clusters"][0]["state"] == "STALE").await;
        chaos.is_level().await;
        assert_eq!(sent(&chaos.east.agent).await, before, "going over");
        chaos.churn(1).await;
        chaos.east.serves(chaos.east.routes).await;
        chaos.east.move_pod(&chaos.traffic[0]).await;
        chaos.east.agent.ready().await;
        let before = sent(&chaos.east.agent).await;
        chaos.cable.cut(false);
        is_island(&chaos.east.agent, false).await;
        chaos.traffic[0].more(50).await;
        assert_eq!(sent(&chaos.east.agent).await, before, "coming back");
    }
    // Once more while objects change: events that were under way come late.
    chaos.cable.cut(true);
    chaos.churn(4).await;
    chaos.cable.cut(false);
    chaos.churn(2).await;
    chaos.end("0 resources resent").await;
}

/// One more Envoy of the cluster's Gateway, in a network of its own, once it has all routes.
async fn proxy(cluster: &Cluster, number: u64) -> Program {
    let (state, module) = (cluster.agent.state(), needs::built("libfleetgate_proxy.so").unwrap());
    let dir = state.join(format!("proxy-{number}"));
    std::fs::create_dir(&dir).unwrap();
    let mut command = Command::new("unshare");
    command
        .args(["--net", "sh", "-c", "ip link set lo up && exec \"$0\" \"$@\""])
        .arg(needs::envoy().unwrap());
    command.args([
        "--disable-hot-restart",
        "--concurrency",
        "1",
        "--service-node",
        &format!("proxy-{number}"),
        "-c",
    ]);
    command.arg(state.join("envoy/infra_shared.json")).current_dir(&dir);
    let proxy = Program::start(
        command.env("ENVOY_DYNAMIC_MODULES_SEARCH_PATH", module.parent().unwrap()),
        &dir.join("log"),
    );
    // The backend is not in its network: 503 says that it has the route, 404 that it has not.
    let (pid, host, port) = (proxy.pid(), cluster.routes, cluster.agent.http);
    let line = format!(
        "nsenter -t {pid} -n curl --noproxy '*' -so /dev/null -w '%{{http_code}}' -H 'Host: r{host}' 127.0.0.1:{port}"
    );
    until("the new proxy serves", async || {
        let status = Command::new("sh").args(["-c", &line]).output().unwrap().stdout;
        assert_ne!(status, b"404");
        (status == b"503").then_some(()).ok_or_else(|| std::fs::read_to_string(dir.join("log")).unwrap())
    })
    .await;
    proxy
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn hub_gone() {
    let Some(mut chaos) = Chaos::start().await else { return };
    let Some(()) =
        needs::root().and_then(|()| ["ip", "nsenter", "curl"].into_iter().try_for_each(needs::system))
    else {
        return;
    };
    chaos.recover().await;
    let hub = &mut chaos.fleet.hub;
    hub.translators.iter_mut().chain(&mut hub.distributors).for_each(|process| process.kill());
    (0..3).for_each(|server| hub.nats.kill(server));
    chaos.west.agent.signal("TERM");
    chaos.west.agent.restart().await;
    assert!(chaos.west.agent.log().contains("the last good resources are served"));
    let mut proxies = Vec::new();
    for number in 0..amount(9, 2) {
        proxies.push(proxy(&chaos.west, number).await);
        chaos.east.move_pod(&chaos.traffic[0]).await;
    }
    assert_eq!(chaos.west.agent.metric("fleetgate_island").await, 0.0, "they were served from the disk");
    let hub = &mut chaos.fleet.hub;
    hub.translators.iter_mut().chain(&mut hub.distributors).for_each(|process| process.restart().unwrap());
    (0..3).for_each(|server| hub.nats.restart(server).unwrap());
    chaos.end(&format!("1 -> {} proxies", proxies.len() + 1)).await;
}
