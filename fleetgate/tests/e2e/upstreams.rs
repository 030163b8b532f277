//! Backends that are no Services: Upstreams. `examples/rows/` has more of them.

use loadtest::backend::{Backend, Options};
use tokio::io::{AsyncReadExt, copy_bidirectional};
use tokio::net::{TcpListener, TcpStream, UnixListener};

use crate::harness::{Ask, Authority, Scene, certificate_secret, free_port, indent, until};

fn upstream(namespace: &str, name: &str, hosts: &str) -> String {
    with_spec(namespace, name, &format!("static: {{hosts: [{hosts}]}}"))
}

/// An Upstream, and a route to it at the path of its name.
fn routed(scene: &Scene<'_>, name: &str, spec: &str) -> String {
    let rule = format!(
        "- matches: [{{path: {{value: /{name}}}}}]\n  backendRefs: [{{group: gloo.solo.io, kind: Upstream, name: {name}}}]\n"
    );
    with_spec(&scene.name, name, spec) + &scene.route(name, &rule)
}

fn with_spec(namespace: &str, name: &str, spec: &str) -> String {
    format!(
        "---\napiVersion: gloo.solo.io/v1\nkind: Upstream\nmetadata: {{name: {name}, namespace: {namespace}}}\n\
         spec: {{{spec}}}\n"
    )
}

#[tokio::test]
async fn hosts_are_reached_by_address_and_by_name() {
    let Some(scene) = Scene::open("upstreams").await else { return };
    let backend = Backend::start(Options::named("static")).await.unwrap();
    let port = backend.addr.port();
    let address = upstream(&scene.name, "address", &format!("{{addr: 127.0.0.1, port: {port}}}"));
    let name = upstream(&scene.name, "name", &format!("{{addr: localhost, port: {port}}}"));
    let rules = "- matches: [{path: {value: /address}}]
  backendRefs: [{group: gloo.solo.io, kind: Upstream, name: address}]
- matches: [{path: {value: /name}}]
  backendRefs: [{group: gloo.solo.io, kind: Upstream, name: name}]
";
    scene.apply(&(address + &name + &scene.route("route", rules))).await;
    for path in ["/address", "/name"] {
        assert_eq!(scene.expect_status(path, 200).await.echo().pod, "static");
    }
    scene.expect_healthy_route("route").await;

    // Another host, at once.
    let other = Backend::start(Options::named("other")).await.unwrap();
    let address =
        upstream(&scene.name, "address", &format!("{{addr: 127.0.0.1, port: {}}}", other.addr.port()));
    scene.apply(&(address + &name + &scene.route("route", rules))).await;
    assert_eq!(
        scene
            .expect(&Ask::get(&scene.host, "/address"), |answer| {
                answer.status == 200 && answer.echo().pod == "other"
            })
            .await
            .echo()
            .pod,
        "other"
    );
}

#[tokio::test]
async fn what_is_not_supported_is_told() {
    let Some(scene) = Scene::open("upstreams-refused").await else { return };
    let upstream = with_spec(&scene.name, "machines", "awsEc2: {region: us-east-1}");
    let rules = "- backendRefs: [{group: gloo.solo.io, kind: Upstream, name: machines}]\n";
    scene.apply(&(upstream + &scene.route("route", rules))).await;
    assert_eq!(scene.get("/").await.status, 500);
    let condition = "ResolvedRefs=False UnsupportedValue";
    scene.expect_condition("HTTPRoute", "route", "/parents/0", condition).await;
}

#[tokio::test]
async fn tls_verifies_hosts_and_shows_a_certificate() {
    let Some(mut scene) = Scene::open("upstreams-tls").await else { return };
    let [ours, theirs] = [Authority::new(), Authority::new()];
    let mut tls = ours.issue(&["inner.test"]).options();
    tls.client_ca = Some(ours.pem());
    let backend =
        scene.backend_with("tls", "https", Options { tls: Some(tls), ..Options::named("tls") }).await;
    for (name, authority) in [("ours", &ours), ("theirs", &theirs)] {
        let secret = certificate_secret(&scene.name, name, &ours.issue(&["gateway.test"]));
        scene.add(&format!("{secret}  ca.crt: |\n{}", indent(&authority.pem(), 4)));
    }
    let objects = [
        ("mutual", "secretRef: {name: ours}, sni: inner.test, verifySubjectAltName: [inner.test]"),
        (
            "one-way",
            "secretRef: {name: ours}, oneWayTls: true, parameters: {minimumProtocolVersion: TLSv1_3}",
        ),
        ("wrong-ca", "secretRef: {name: theirs}"),
        ("wrong-name", "secretRef: {name: ours}, verifySubjectAltName: [other.test]"),
    ];
    let spec = |tls| format!("kube: {{serviceName: tls, servicePort: 80}}, sslConfig: {{{tls}}}");
    scene.apply(&objects.map(|(name, tls)| routed(&scene, name, &spec(tls))).concat()).await;
    let seen = scene.expect_status("/mutual", 200).await.echo().tls.unwrap();
    assert_eq!(seen.sni.as_deref(), Some("inner.test"));
    assert!(seen.client_cert_subject.is_some());
    assert!(scene.expect_status("/one-way", 200).await.echo().tls.unwrap().client_cert_subject.is_none());
    for path in ["/wrong-ca", "/wrong-name"] {
        scene.expect_status(path, 503).await;
    }
    assert!(backend.seen().iter().all(|echo| !echo.path.starts_with("/wrong")));
}

#[tokio::test]
async fn each_host_is_asked_for_its_own_name() {
    let Some(scene) = Scene::open("upstreams-sni").await else { return };
    let tls = Some(Authority::new().issue(&["any.test"]).options());
    let start =
        async |name| Backend::start(Options { tls: tls.clone(), ..Options::named(name) }).await.unwrap();
    let (a, b) = (start("a.test").await, start("localhost").await);
    let hosts = format!(
        "{{addr: 127.0.0.1, port: {}, sniAddr: a.test}}, {{addr: localhost, port: {}}}",
        a.addr.port(),
        b.addr.port()
    );
    scene.apply(&routed(&scene, "both", &format!("static: {{useTls: true, hosts: [{hosts}]}}"))).await;
    for name in ["a.test", "localhost"] {
        let answer = scene
            .expect(&Ask::get(&scene.host, "/both"), |answer| answer.brief() == (200, name.into()))
            .await;
        assert_eq!(answer.echo().tls.unwrap().sni.as_deref(), Some(name));
    }
}

#[tokio::test]
async fn a_unix_socket_is_reached() {
    let Some(mut scene) = Scene::open("upstreams-pipe").await else { return };
    let (backend, dir) = (scene.backend("behind").await, tempfile::tempdir().unwrap());
    let (path, address) = (dir.path().join("app.sock"), backend.addr);
    let socket = UnixListener::bind(&path).unwrap();
    tokio::spawn(async move {
        let (mut stream, _) = socket.accept().await?;
        copy_bidirectional(&mut stream, &mut TcpStream::connect(address).await?).await
    });
    scene.apply(&routed(&scene, "pipe", &format!("pipe: {{path: {}}}", path.display()))).await;
    assert_eq!(scene.expect_status("/pipe", 200).await.echo().pod, "behind");
}

#[tokio::test]
async fn connections_begin_with_the_proxy_protocol() {
    let Some(scene) = Scene::open("upstreams-proxy").await else { return };
    for (name, header) in [("v1", b"PROXY TCP4 127"), ("v2", b"\r\n\r\n\0\r\nQUIT\n\x21\x11")] {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let (port, version) = (listener.local_addr().unwrap().port(), name.to_uppercase());
        let first = tokio::spawn(async move {
            let mut bytes = [0; 14];
            listener.accept().await?.0.read_exact(&mut bytes).await.map(|_| bytes)
        });
        let spec = format!(
            "proxyProtocolVersion: {version}, static: {{hosts: [{{addr: 127.0.0.1, port: {port}}}]}}"
        );
        scene.apply(&routed(&scene, name, &spec)).await;
        scene.expect(&Ask::get(&scene.host, &format!("/{name}")), |_| first.is_finished()).await;
        assert_eq!(&first.await.unwrap().unwrap(), header);
    }
}

#[tokio::test]
async fn envoy_takes_every_field() {
    let Some(mut scene) = Scene::open("upstreams-fields").await else { return };
    let _backend = scene.backend("one").await;
    let (dir, port) = (tempfile::tempdir().unwrap(), free_port());
    let authority = dir.path().join("ca.crt");
    std::fs::write(&authority, Authority::new().pem()).unwrap();
    let objects = include_str!("../../../translate/testdata/golden/upstreams/every_field.yaml")
        .replace("namespace: default", "namespace: upstreams-fields")
        .replace("8080", &port.to_string())
        .replace("/etc/ssl/certs/ca-certificates.crt", authority.to_str().unwrap());
    (scene.parent, scene.port) = ("{name: web}".to_owned(), port);
    scene.apply(&format!("---\n{objects}")).await;
    until("Envoy has a cluster for each Upstream", async || {
        let page = scene.instance.envoy_text("upstreams-fields_web", "/clusters").await;
        let taken = String::from_utf8_lossy(&page).matches("added_via_api::true").count();
        let all = objects.matches("\nkind: Upstream").count();
        if taken == all { Ok(()) } else { Err(scene.instance.status().await["faults"].to_string()) }
    })
    .await;
}

#[tokio::test]
async fn a_hash_keeps_each_user_with_one_host() {
    let Some(mut scene) = Scene::open("upstreams-hash").await else { return };
    let backends = [scene.backend("a").await, scene.backend("b").await];
    let hosts =
        backends.each_ref().map(|one| format!("{{addr: 127.0.0.1, port: {}}}", one.addr.port())).join(", ");
    for (name, way) in [("ring", "ringHash"), ("maglev", "maglev")] {
        let option = format!(
            "---\napiVersion: gateway.solo.io/v1\nkind: RouteOption\nmetadata: {{name: hash, namespace: upstreams-hash}}\n\
             spec:\n  targetRefs: [{{group: gateway.networking.k8s.io, kind: HTTPRoute, name: {name}}}]\n  \
             options: {{lbHash: {{hashPolicies: [{{header: x-user}}]}}}}\n"
        );
        let spec = format!("static: {{hosts: [{hosts}]}}, loadBalancerConfig: {{{way}: {{}}}}");
        scene.apply(&(routed(&scene, name, &spec) + &option)).await;
        let mut pods = String::new();
        for user in 0..40 {
            let ask = Ask::get(&scene.host, &format!("/{name}")).header("x-user", &user.to_string());
            let first = scene.expect(&ask, |answer| answer.status == 200).await.echo().pod;
            assert_eq!(scene.ask(&ask).await.echo().pod, first, "{way}");
            pods += &first;
        }
        assert!(pods.contains('a') && pods.contains('b'), "{way}: {pods}");
    }
}
