//! Mutual TLS into a mesh. The sidecar is a stand-in that speaks SDS, beside an Envoy with the cluster that pods have for it.

use std::process::Command;
use std::sync::Arc;

use bytes::Bytes;
use envoy_types::pb::envoy::config::core::v3::{DataSource, data_source::Specifier};
use envoy_types::pb::envoy::extensions::transport_sockets::tls::v3::{
    CertificateValidationContext, Secret, TlsCertificate, secret::Type,
};
use envoy_types::pb::envoy::service::discovery::v3::{DiscoveryRequest, DiscoveryResponse};
use envoy_types::util::pack_any;
use futures_util::stream::{self, StreamExt};
use http_body_util::{BodyExt, StreamBody};
use hyper::body::{Frame, Incoming};
use hyper::server::conn::http2;
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::{TokioExecutor, TokioIo};
use loadtest::backend::{Backend, Options, TlsOptions};
use prost::Message;
use serde_json::{Value, json};
use tokio::net::TcpListener;

use crate::harness::{Ask, Authority, CLASS, Program, ask, backend_service, free_port, gateway, until};

const OBJECTS: &str = "---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: app, namespace: default}
spec:
  kube: {serviceName: app, servicePort: 80}
  sslConfig:
    verifySubjectAltName: [app.mesh]
    sds: {clusterName: gateway_proxy_sds, certificatesSecretName: istio_server_cert, validationContextName: istio_validation_context}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec: {parentRefs: [{name: web}], rules: [{backendRefs: [{group: gloo.solo.io, kind: Upstream, name: app}]}]}
";

/// The answer to a request for a secret, both as messages of gRPC.
fn answer(mesh: &Authority, request: &[u8]) -> Bytes {
    let DiscoveryRequest { mut resource_names, type_url, .. } = Message::decode(&request[5..]).unwrap();
    let inline =
        |text| Some(DataSource { specifier: Some(Specifier::InlineString(text)), ..Default::default() });
    let (name, own) = (resource_names.remove(0), mesh.issue(&["gateway.mesh"]));
    let content = match name.as_str() {
        "istio_server_cert" => Type::TlsCertificate(TlsCertificate {
            certificate_chain: inline(own.certificate),
            private_key: inline(own.private_key),
            ..Default::default()
        }),
        _ => Type::ValidationContext(CertificateValidationContext {
            trusted_ca: inline(mesh.pem()),
            ..Default::default()
        }),
    };
    let resources = vec![pack_any(Secret { name, r#type: Some(content) })];
    let message = DiscoveryResponse { resources, type_url, ..Default::default() }.encode_to_vec();
    [&[0][..], &u32::try_from(message.len()).unwrap().to_be_bytes(), &message].concat().into()
}

async fn sidecar(listener: TcpListener, mesh: Arc<Authority>) {
    while let Ok((connection, _)) = listener.accept().await {
        let mesh = Arc::clone(&mesh);
        let service = service_fn(move |request: Request<Incoming>| {
            let mesh = Arc::clone(&mesh);
            async move {
                let (mut body, mut first) = (request.into_body(), Vec::new());
                while first.len() < 5
                    || first.len() < 5 + u32::from_be_bytes(first[1..5].try_into().unwrap()) as usize
                {
                    first.extend(body.frame().await.unwrap().unwrap().into_data().unwrap());
                }
                let frames = stream::iter([Ok::<_, String>(Frame::data(answer(&mesh, &first)))]);
                Response::builder()
                    .header("content-type", "application/grpc")
                    .body(StreamBody::new(frames.chain(stream::pending())))
            }
        });
        tokio::spawn(
            http2::Builder::new(TokioExecutor::new()).serve_connection(TokioIo::new(connection), service),
        );
    }
}

fn cluster(port: u16) -> Value {
    let endpoint =
        json!({"endpoint": {"address": {"socket_address": {"address": "127.0.0.1", "port_value": port}}}});
    json!({"name": "gateway_proxy_sds", "http2_protocol_options": {},
        "load_assignment": {"cluster_name": "gateway_proxy_sds", "endpoints": [{"lb_endpoints": [endpoint]}]}})
}

#[tokio::test]
async fn a_backend_sees_the_certificate_of_the_sidecar() {
    let Some(envoy) = needs::envoy() else { return };
    let (mesh, dir, port) = (Authority::new(), tempfile::tempdir().unwrap(), free_port());
    let tls = TlsOptions { client_ca: Some(mesh.pem()), ..mesh.issue(&["app.mesh"]).options() };
    let backend = Backend::start(Options { tls: Some(tls), ..Options::named("app") }).await.unwrap();
    let web = gateway("default", "web", &[format!("{{name: http, port: {port}, protocol: HTTP}}")]);
    std::fs::create_dir(dir.path().join("config")).unwrap();
    let objects = [CLASS, &web, &backend_service("default", "app", &backend), OBJECTS].concat();
    std::fs::write(dir.path().join("config/all.yaml"), objects).unwrap();
    let xds = format!("127.0.0.1:{}", free_port());
    let fleetgate = |line: &str| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_fleetgate"));
        command.current_dir(dir.path()).args(line.split(' ')).args(["--state-dir", "state", "--xds", &xds]);
        command
    };
    let bootstrap = fleetgate("bootstrap --gateway default/web").output().unwrap();
    let mut bootstrap: Value = serde_json::from_slice(&bootstrap.stdout).unwrap();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    bootstrap["static_resources"]["clusters"]
        .as_array_mut()
        .unwrap()
        .push(cluster(listener.local_addr().unwrap().port()));
    tokio::spawn(sidecar(listener, Arc::new(mesh)));
    let log = dir.path().join("log");
    let _fleetgate =
        Program::start(&mut fleetgate("standalone --config config --envoy none --admin 127.0.0.1:0"), &log);
    let flags = [
        "--disable-hot-restart",
        "--concurrency",
        "1",
        "-l",
        "warn",
        "--config-yaml",
        &bootstrap.to_string(),
    ];
    let _envoy = Program::start(Command::new(envoy).args(flags), &log);
    let seen = until("the backend answers", async || {
        let answer = ask(port, &Ask::get("example.com", "/")).await;
        answer.ok().and_then(|answer| answer.seen()).ok_or_else(|| std::fs::read_to_string(&log).unwrap())
    })
    .await;
    assert!(seen.tls.unwrap().client_cert_subject.is_some());
}
