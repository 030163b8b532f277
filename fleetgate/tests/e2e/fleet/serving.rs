//! What a fleet does while nothing fails, and what it refuses.

use super::scene::{Fleet, NO_ISLAND, SMALL, is_island, pieces, sent};
use crate::harness::{
    Ask, Authority, Connection, Instance, Scene, certificate_secret, free_port, gateway, until,
};

const TO_V1: &str = "- backendRefs: [{name: v1, port: 80}]\n";

/// True if a line has these words.
fn has_row(table: &str, words: &str) -> bool {
    table.lines().any(|line| words.split(' ').all(|word| line.split_whitespace().any(|cell| cell == word)))
}

#[tokio::test(flavor = "multi_thread")]
async fn clusters_with_the_same_names_are_served_apart_and_shown() {
    let Some(fleet) = Fleet::start(SMALL) else { return };
    let agents = [fleet.join("east", &[NO_ISLAND]).await, fleet.join("west", &[NO_ISLAND]).await];
    let [mut east, mut west] = agents.each_ref().map(|agent| Scene::on(agent, "shop"));
    let _backends = [east.backend("v1").await, west.backend("v2").await];
    let before = fleet.status(|_| true).await["clusters"][0]["revision"].take();
    east.apply_rules(TO_V1).await;
    west.apply_rules(&TO_V1.replace("v1", "v2")).await;
    assert_eq!(
        [east.get("/").await.brief(), west.get("/").await.brief()],
        [(200, "v1".into()), (200, "v2".into())]
    );
    east.expect_healthy_route("route").await;
    assert_eq!(agents[0].metric("fleetgate_island").await, 0.0);
    fleet.has_directory("east", &agents[0]).await;

    let rows = ["east SYNCED 1/1", "west SYNCED 1/1", "1 translator-0", "east infra/shared SYNCED"];
    fleet.expect("status", |tables| rows.iter().all(|row| has_row(tables, row))).await;
    fleet.expect("get routes --cluster east", |table| has_row(table, "shop route HTTPRoute True")).await;
    fleet.expect("get gateways --cluster east", |table| table.matches("True").count() == 2).await;
    fleet.expect("get proxies --cluster west", |table| has_row(table, "infra/shared true")).await;
    fleet
        .expect("log --cluster east", |log| log.contains("Service shop/v1") && !log.contains("shop/v2"))
        .await;
    let after = fleet.status(|_| true).await["clusters"][0]["revision"].take();
    let diff = format!("diff --cluster east --from {before} --to {after}");
    fleet.expect(&diff, |diff| has_row(diff, "+ cluster: service/shop/v1/80")).await;
    let unknown = fleet.hub.operate(&["log", "--cluster", "north"]).unwrap_err().to_string();
    assert!(unknown.contains("no cluster north"), "{unknown}");

    let as_east = rpc::Channel::new(&fleet.hub.addresses()[0], &fleet.as_agent("east"));
    assert_eq!(pieces(&as_east, "west").await.unwrap_err().code(), rpc::Code::PermissionDenied);
    for method in ["/fleetgate.v1.Distributor/Propose", "/fleetgate.v1.Raft/Call", hub::inspection::LOG] {
        assert_eq!(
            as_east.unary::<(), ()>(method, ()).await.unwrap_err().code(),
            rpc::Code::PermissionDenied
        );
    }
    fleet.expect("cluster remove west", |_| true).await;
    fleet.expect("status", |tables| !tables.contains("west")).await;
    assert_eq!(west.get("/").await.status, 200, "a cluster that is removed serves on");
}

#[tokio::test(flavor = "multi_thread")]
async fn what_envoy_refuses_is_blamed_on_its_route_and_heals() {
    let Some(fleet) = Fleet::start(SMALL) else { return };
    let agent = fleet.join("east", &[NO_ISLAND]).await;
    let mut scene = Scene::on(&agent, "bad");
    let _backend = scene.backend("v1").await;
    scene.apply_rules(TO_V1).await;
    let poison = format!("{TO_V1}  matches: [{{path: {{type: RegularExpression, value: '/x{{1001}}'}}}}]\n");
    scene.write(&scene.route("route", &poison));
    scene.expect_condition("HTTPRoute", "route", "/parents/0", "Accepted=False UnsupportedValue").await;
    assert_eq!(scene.get("/").await.status, 200);
    fleet.expect("status", |tables| has_row(tables, "east infra/shared NACK")).await;
    scene.apply_rules(TO_V1).await;
    scene.expect_healthy_route("route").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn certificates_change_by_the_hub_and_on_an_island_and_keys_stay_at_home() {
    let Some(mut fleet) = Fleet::start(SMALL) else { return };
    let agent = fleet.join("east", &["--island-after=2s"]).await;
    let (authority, port, host) = (Authority::new(), free_port(), "tls.example.com");
    let listener =
        format!("{{name: s, port: {port}, protocol: HTTPS, tls: {{certificateRefs: [{{name: c}}]}}}}");
    agent.write("web.yaml", &gateway("tls", "web", &[listener]));
    let rotate = async || {
        let identity = authority.issue(&[host]);
        agent.write("secret.yaml", &certificate_secret("tls", "c", &identity));
        let served = async || {
            let (mut connection, shown) = Connection::tls(port, host, authority.der(), "h2").await?;
            if shown == identity.der {
                connection.ask(&Ask::get(host, "/")).await
            } else {
                Err("the old one".into())
            }
        };
        until("the certificate is served", served).await;
        identity
    };
    let identity = rotate().await;
    fleet.has_directory("east", &agent).await;
    let log = fleet.expect("log --cluster east -o json", |log| log.contains("\"Secret\"")).await;
    let encoded = base64::Engine::encode(&base64::engine::general_purpose::STANDARD, &identity.private_key);
    assert!(!log.contains(&encoded) && !log.contains(identity.private_key.lines().nth(1).unwrap()), "{log}");
    fleet.hub.translators[0].kill();
    rotate().await;
    fleet.expect("status", |tables| has_row(tables, "east ISLAND")).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_agent_without_its_log_publishes_only_what_differs() {
    let Some(fleet) = Fleet::start(SMALL) else { return };
    let mut agent = fleet.join("east", &[NO_ISLAND, "--keep-envoys"]).await;
    let scene = Scene::on(&agent, "shop");
    let route = scene.route("route", TO_V1);
    drop(scene);
    agent.write("route.yaml", &route);
    agent.write("unused.yaml", &crate::harness::service("shop", "unused", "", &[]));
    let before = fleet
        .expect("log --cluster east", |log| log.contains("shop/unused") && log.contains("shop/route"))
        .await;
    Scene::on(&agent, "shop").expect_status("/", 500).await;
    agent.ready().await;
    agent.signal("TERM");
    agent.remove("unused.yaml");
    for lost in ["log", "last-good"] {
        std::fs::remove_dir_all(agent.state().join(lost)).unwrap();
    }
    agent.restart().await;
    is_island(&agent, false).await;
    let after = fleet.expect("log --cluster east", |log| has_row(log, "delete Service shop/unused")).await;
    assert_eq!((after.lines().count() - before.lines().count(), sent(&agent).await), (1, 0.0), "{after}");
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_not_of_this_fleet_is_refused_with_a_remedy() {
    let (Some(mut fleet), Some(mut other)) = (Fleet::start(SMALL), Fleet::start(SMALL)) else { return };
    let flags = fleet.invite("east").await;
    let flags = flags.each_ref().map(String::as_str);
    let _first = Instance::spawn_as("agent", &flags).unwrap();
    fleet.status(|status| status["clusters"][0]["name"] == "east").await;
    let second = Instance::spawn_as("agent", &flags).unwrap();
    says(|| second.log(), "fleetgate cluster").await;
    let taken = fleet.hub.operate(&["cluster", "join", "east"]).unwrap_err().to_string();
    assert!(taken.contains("fleetgate cluster remove"), "{taken}");

    let translator = &mut fleet.hub.translators[0];
    translator.arguments.retain(|flag| !flag.starts_with("--nats-replicas"));
    translator.restart().unwrap();
    says(|| translator.log(), "--nats-replicas").await;
    let (ours, theirs) = (&mut fleet.hub.distributors[0], &mut other.hub.distributors[0]);
    ours.kill();
    theirs.kill();
    std::fs::remove_dir_all(&ours.dir).unwrap();
    std::fs::rename(&theirs.dir, &ours.dir).unwrap();
    ours.restart().unwrap();
    says(|| ours.log(), "belongs to fleet").await;
    for refused in [translator, ours] {
        assert_eq!(
            until("it ends", async || refused.ended().ok_or_else(|| refused.log())).await.code(),
            Some(1)
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_object_that_is_too_large_for_nats_is_told_and_makes_an_island_until_it_goes() {
    let Some(fleet) = Fleet::start(SMALL) else { return };
    let agent = fleet.join("east", &["--island-after=1s"]).await;
    let mut scene = Scene::on(&agent, "shop");
    let _backend = scene.backend("v1").await;
    let header = |number| format!("{{name: h{number}, value: {}}}", "v".repeat(4090));
    let headers = Vec::from_iter((0..16).map(header)).join(",");
    let rule = format!(
        "- filters: [{{type: RequestHeaderModifier, requestHeaderModifier: {{set: [{headers}]}}}}]\n"
    );
    scene.write_file("-large", &scene.route_for("large", "[large]", &rule.repeat(16)));
    says(|| agent.log(), "HTTPRoute shop/large: the event log refuses it").await;
    scene.apply_rules(TO_V1).await;
    is_island(&agent, true).await;
    scene.remove_file("-large");
    is_island(&agent, false).await;
    fleet.has_directory("east", &agent).await;
}

async fn says(log: impl Fn() -> String, words: &str) {
    until(words, async || log().contains(words).then_some(()).ok_or_else(&log)).await;
}
