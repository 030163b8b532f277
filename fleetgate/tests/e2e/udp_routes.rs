//! UDPRoute: datagrams there and back, by weight, each client staying with its backend.

use std::time::Duration;

use tokio::net::UdpSocket;

use crate::harness::{Scene, free_port, gateway, service, until};

/// A Service whose backend answers with its name and what it got.
async fn backend(scene: &mut Scene<'_>, name: &'static str) {
    let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let objects = service(&scene.name, name, "", &[socket.local_addr().unwrap().port()]);
    scene.add(&objects.replace("TCP", "UDP").replace("port: 80}", "port: 80, protocol: UDP}"));
    tokio::spawn(async move {
        let mut buffer = vec![0; 65_536];
        while let Ok((length, from)) = socket.recv_from(&mut buffer).await {
            socket.send_to(&[name.as_bytes(), &buffer[..length]].concat(), from).await.unwrap();
        }
    });
}

/// The backend that answers a datagram. It is sent again until one does.
async fn answering(client: &UdpSocket, port: u16, text: &str) -> String {
    until("a datagram is answered", async || {
        client.send_to(text.as_bytes(), ("127.0.0.1", port)).await.unwrap();
        let mut buffer = vec![0; 65_536];
        let answer = tokio::time::timeout(Duration::from_secs(1), client.recv(&mut buffer)).await;
        let length = answer.map_err(|_| "no answer")?.unwrap();
        Ok(String::from_utf8_lossy(&buffer[..length]).strip_suffix(text).ok_or("another answer")?.to_owned())
    })
    .await
}

async fn client() -> UdpSocket {
    UdpSocket::bind("127.0.0.1:0").await.unwrap()
}

#[tokio::test]
async fn datagrams_go_by_weight_and_session_beside_tcp_on_one_port() {
    let Some(mut scene) = Scene::open("udp").await else { return };
    let port = free_port();
    for name in ["a", "b", "c"] {
        backend(&mut scene, name).await;
    }
    let listener = |name: &str| format!("{{name: {name}, port: {port}, protocol: {}}}", name.to_uppercase());
    scene.add(&gateway(&scene.name, "web", &["udp", "http"].map(listener)));
    (scene.parent, scene.port) = ("{name: web}".to_owned(), port);
    let route = |backends: &str| {
        format!(
            "---\napiVersion: gateway.networking.k8s.io/v1\nkind: UDPRoute\nmetadata: {{name: route, namespace: udp}}\n\
             spec: {{parentRefs: [{{name: web}}], rules: [{{backendRefs: [{backends}]}}]}}\n"
        )
    };
    scene
        .apply(&route("{name: a, port: 80, weight: 4}, {name: b, port: 80}, {name: c, port: 80, weight: 0}"))
        .await;
    scene.expect_healthy("UDPRoute", "route").await;
    scene.expect_condition("Gateway", "web", "/listeners/0", "Programmed=True Programmed").await;
    let mut answers = String::new();
    for _ in 0..200 {
        let client = client().await;
        let first = answering(&client, port, "hello").await;
        assert_eq!(answering(&client, port, &"x".repeat(4096)).await, first, "a session has one backend");
        answers += &first;
    }
    assert!((10..80).contains(&answers.matches('b').count()) && !answers.contains('c'), "{answers}");

    scene.apply(&route("{name: c, port: 80}")).await;
    until("the new backend answers", async || {
        let name = answering(&client().await, port, "hello").await;
        if name == "c" { Ok(()) } else { Err(name) }
    })
    .await;
}
