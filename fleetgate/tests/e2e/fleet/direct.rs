//! `fleetgate agent --direct`: proxies have their ADS with the distributors.

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use bytes::Bytes;
use distribute::ResourceType;
use envoy_types::pb::envoy::config::core::v3::Node;
use envoy_types::pb::envoy::service::discovery::v3::DeltaDiscoveryRequest;
use http_body_util::{BodyExt, Full};
use hyper_util::rt::{TokioExecutor, TokioIo};
use identity::Issued;
use loadtest::local_hub::{Process, Size};
use prost::Message;
use proto::{ClusterId, Kind, ResourceKey};

use super::scene::{Fleet, NO_ISLAND, SMALL, is_island, sent};
use crate::harness::{
    Ask, Authority, Connection, Instance, Scene, Traffic, ask, certificate_secret, free_port, gateway, kill,
    sum_of, until,
};

const TO_V1: &str = "- backendRefs: [{name: v1, port: 80}]\n";
const DELTA_ADS: &str = "discovery.v3.AggregatedDiscoveryService/DeltaAggregatedResources";
const STREAMS: &str = "fleetgate_xds_streams";
const PACE: Duration = Duration::from_millis(20);

/// 0 of one that does not run.
async fn metric(distributor: &Process, name: &str) -> f64 {
    let page = ask(distributor.health, &Ask::get("localhost", "/metrics")).await;
    page.map_or(0.0, |page| sum_of(&String::from_utf8_lossy(&page.body), name))
}

/// Waits for a distributor with so many proxies, and gives its place.
async fn serving(fleet: &Fleet, proxies: f64) -> usize {
    until("a distributor has the proxies", async || {
        for (place, distributor) in fleet.hub.distributors.iter().enumerate() {
            if metric(distributor, STREAMS).await == proxies {
                return Ok(place);
            }
        }
        tokio::time::sleep(PACE * 5).await;
        Err("none has".to_owned())
    })
    .await
}

/// Waits until the agent knows that its proxies are connected, have all, and refuse nothing.
async fn in_sync(agent: &Instance) {
    until("the proxies are in sync", async || {
        match ask(agent.admin, &Ask::get("localhost", "/readyz")).await? {
            answer if answer.status == 200 => Ok(()),
            answer => Err(format!("{answer:?}")),
        }
    })
    .await;
}

/// Gives the Gateway `tls/web` a new certificate, and waits until it is shown.
async fn rotate(agent: &Instance, port: u16) {
    let (authority, host) = (Authority::new(), "tls.example.com");
    let listener =
        format!("{{name: s, port: {port}, protocol: HTTPS, tls: {{certificateRefs: [{{name: c}}]}}}}");
    agent.write(
        "web.yaml",
        &(certificate_secret("tls", "c", &authority.issue(&[host])) + &gateway("tls", "web", &[listener])),
    );
    until("the certificate is served", async || {
        Connection::tls(port, host, authority.der(), "h2").await?.0.ask(&Ask::get(host, "/")).await
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn edits_come_from_the_hub_keys_from_the_agent_and_statuses_stay_true() {
    let Some(mut fleet) = Fleet::start(SMALL) else { return };
    let mut agent = fleet.join("east", &["--direct", NO_ISLAND, "--keep-envoys"]).await;
    rotate(&agent, free_port()).await;
    let envoy = agent.envoy_pid("tls_web");
    agent.signal("TERM");
    agent.restart().await;
    serving(&fleet, 2.0).await;
    // A listener from the hub, then a key alone.
    let port = free_port();
    rotate(&agent, port).await;
    rotate(&agent, port).await;
    assert_eq!(agent.envoy_pid("tls_web"), envoy);
    assert_eq!(metric(&fleet.hub.distributors[0], "fleetgate_xds_resources_total{type=\"sds\"}").await, 0.0);
    Scene::on(&agent, "tls").expect_condition("Gateway", "web", "", "Programmed=True Programmed").await;

    let (mut scene, relayed) = (Scene::on(&agent, "shop"), sent(&agent).await);
    let _backend = scene.backend("v1").await;
    scene.apply_rules(TO_V1).await;
    in_sync(&agent).await;
    assert_eq!((scene.get("/").await.status, sent(&agent).await), (200, relayed));
    let poison = format!("{TO_V1}  matches: [{{path: {{type: RegularExpression, value: '/x{{1001}}'}}}}]\n");
    scene.write(&scene.route("route", &poison));
    let blamed = async || {
        scene.expect_condition("HTTPRoute", "route", "/parents/0", "Accepted=False UnsupportedValue").await
    };
    blamed().await;
    assert_eq!(scene.get("/").await.status, 200);
    fleet.hub.distributors[0].restart().unwrap();
    serving(&fleet, 2.0).await;
    blamed().await;
    fleet.expect("status", |tables| tables.contains("NACK")).await;
    scene.apply_rules(&format!("{TO_V1}  timeouts: {{request: 60s}}\n")).await;
    scene.expect_healthy_route("route").await;
    in_sync(&agent).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn distributors_are_killed_and_restarted_in_turn_and_nothing_fails_or_is_resent() {
    let Some(mut fleet) = Fleet::start(Size { distributors: 3, ..SMALL }) else { return };
    let agent = fleet.join("east", &["--direct", NO_ISLAND]).await;
    let mut scene = Scene::on(&agent, "shop");
    let _backend = scene.backend("v1").await;
    scene.apply_rules(TO_V1).await;
    in_sync(&agent).await;
    let traffic = Traffic::paced(scene.port, &Ask::get(&scene.host, "/"), PACE).await;
    let resources = async |of: &Process| metric(of, "fleetgate_xds_resources_total").await;
    let (first, relayed, mut before) = (serving(&fleet, 1.0).await, sent(&agent).await, Vec::new());
    for distributor in &fleet.hub.distributors {
        before.push(resources(distributor).await);
    }
    for (signal, place) in [("KILL", first), ("TERM", 0), ("TERM", 1), ("TERM", 2)] {
        let distributor = &mut fleet.hub.distributors[place];
        kill(signal, distributor.pid().unwrap());
        until("it has ended", async || distributor.ended().ok_or_else(String::new)).await;
        before[place] = 0.0;
        assert_ne!(serving(&fleet, 1.0).await, place);
        in_sync(&agent).await;
        fleet.hub.distributors[place].restart().unwrap();
        fleet.hub.wait_ready().unwrap();
        for (distributor, before) in fleet.hub.distributors.iter().zip(&before) {
            assert_eq!(
                (resources(distributor).await, sent(&agent).await),
                (*before, relayed),
                "{signal} {place}"
            );
        }
    }
    scene.apply_rules(TO_V1).await;
    println!("figure: 0 of {} requests failed", traffic.stop_with_only(&[(200, "v1")]).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_agent_takes_its_proxies_back_on_an_island_and_new_ones_start_without_a_hub() {
    let Some(mut fleet) = Fleet::start(SMALL) else { return };
    let agent = fleet.join("east", &["--direct", "--island-after=2s"]).await;
    let mut scene = Scene::on(&agent, "shop");
    let _backends = [scene.backend("v1").await, scene.backend("v2").await];
    scene.apply_rules(TO_V1).await;
    serving(&fleet, 1.0).await;
    // The distributor lives on, with what is old.
    fleet.hub.translators[0].kill();
    scene.apply_rules(&TO_V1.replace("v1", "v2")).await;
    let traffic = Traffic::paced(scene.port, &Ask::get(&scene.host, "/"), PACE).await;
    fleet.hub.distributors[0].kill();
    rotate(&agent, free_port()).await;
    fleet.hub.distributors[0].restart().unwrap();
    fleet.hub.translators[0].restart().unwrap();
    is_island(&agent, false).await;
    serving(&fleet, 2.0).await;
    in_sync(&agent).await;
    println!("figure: 0 of {} requests failed", traffic.stop_with_only(&[(200, "v2")]).await);
}

/// Asks the server of `east` for the one resource of a type that `tls/web` has, with the node id of that Gateway.
async fn call(port: u16, issued: &Issued, method: &str, kind: ResourceType) -> anyhow::Result<String> {
    let tls = tokio_rustls::TlsConnector::from(Arc::new(identity::tls::client(issued)?));
    let name = link::direct::server_name(&ClusterId("east".into())).try_into()?;
    let stream = tls.connect(name, tokio::net::TcpStream::connect(("127.0.0.1", port)).await?).await?;
    let (mut sender, connection) =
        hyper::client::conn::http2::handshake(TokioExecutor::new(), TokioIo::new(stream)).await?;
    tokio::spawn(connection);
    let request = DeltaDiscoveryRequest {
        node: Some(Node { id: "tls/web".to_owned(), ..Node::default() }),
        type_url: kind.url().to_owned(),
        resource_names_subscribe: Vec::from_iter(
            (kind == ResourceType::Secret).then(|| "secret/tls/c".to_owned()),
        ),
        ..DeltaDiscoveryRequest::default()
    };
    let body = [&[0][..], &(request.encoded_len() as u32).to_be_bytes(), &request.encode_to_vec()].concat();
    let request = http::Request::post(format!("https://hub/envoy.service.{method}"))
        .body(Full::new(Bytes::from(body)))?;
    let answer = sender.send_request(request).await?;
    if let Some(code) = answer.headers().get("grpc-status") {
        return Ok(format!("status {}", code.to_str()?));
    }
    Ok(String::from_utf8_lossy(&answer.collect().await?.to_bytes()).into_owned())
}

fn authority(state: &Path) -> identity::Authority {
    let [certificate, key] =
        ["direct/tls.crt", "direct/tls.key"].map(|file| std::fs::read_to_string(state.join(file)).unwrap());
    identity::Authority::open(&certificate, &key, "").unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_proxy_gets_its_own_gateway_of_its_own_cluster_by_delta_ads_and_nothing_else() {
    let Some(mut fleet) = Fleet::start(SMALL) else { return };
    let (port, https) = (free_port(), free_port());
    fleet.hub.distributors[0].arguments.push(format!("--xds-listen=127.0.0.1:{port}"));
    fleet.hub.distributors[0].restart().unwrap();
    let flags = ["--direct", NO_ISLAND, &format!("--hub-xds=localhost:{port}")];
    let (east, west) = (fleet.join("east", &flags).await, fleet.join("west", &flags).await);
    rotate(&east, https).await;
    serving(&fleet, 3.0).await;
    let (ours, now, day) = (authority(&east.state()), SystemTime::now(), Duration::from_secs(86_400));
    let trusting = |issued| Issued { authorities: ours.trusted().to_owned(), ..issued };
    let of = |by: &identity::Authority, gateway: &str, from: SystemTime| {
        trusting(
            agent::proxy_certificate(
                by,
                &ResourceKey::named(Kind::GATEWAY, gateway).unwrap(),
                from..from + day,
            )
            .unwrap(),
        )
    };
    let listeners = async |issued: &Issued| call(port, issued, DELTA_ADS, ResourceType::Listener).await;
    let web = of(&ours, "tls/web", now);
    assert!(listeners(&web).await.unwrap().contains("secret/tls/c"));
    let other = listeners(&of(&ours, "infra/shared", now)).await.unwrap();
    assert!(
        other.contains(&format!("/{}", east.http)) && !other.contains("secret/"),
        "a node id gives nothing: {other}"
    );
    assert_eq!(
        listeners(&of(&ours, "west:infra/shared", now)).await.unwrap(),
        "",
        "east signs for east alone"
    );
    let secret = call(port, &web, DELTA_ADS, ResourceType::Secret).await.unwrap();
    assert!(secret.contains("secret/tls/c") && !secret.contains("PRIVATE KEY"), "{secret}");

    let (certificate, key) = identity::Authority::make("fleetgate xDS", now).unwrap();
    for (what, issued) in [
        ("wrong authority", of(&identity::Authority::open(&certificate, &key, "").unwrap(), "tls/web", now)),
        ("expired", of(&ours, "tls/web", now - day * 2)),
        ("of another cluster", of(&authority(&west.state()), "tls/web", now)),
        ("of the fleet", trusting(fleet.as_agent("east").issued())),
    ] {
        listeners(&issued).await.expect_err(what);
    }
    for method in [
        "discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources",
        "listener.v3.ListenerDiscoveryService/FetchListeners",
    ] {
        assert_eq!(call(port, &web, method, ResourceType::Listener).await.unwrap(), "status 12", "{method}");
    }
    fleet.expect("cluster remove east", |_| true).await;
    serving(&fleet, 1.0).await;
    listeners(&web).await.expect_err("of a cluster that is removed");
}
