//! The resources of an installation of k8sgateway 1.18 (`examples/migration/`), in a cluster, all at once.

use crate::harness::Bed;
use crate::managed::Scene;

/// A path with more arguments of curl, and what the answer comes to have.
const REQUESTS: [(&str, &str); 18] = [
    ("/first", "x-gateway: edge"),
    ("/healthz", "x-envoy-upstream-healthchecked-cluster"),
    ("/robots.txt", "Disallow: /"),
    ("/old", "location: http://new.example.com/old"),
    ("/ -H 'version: v2'", "HTTP/2.0"),
    ("/group", "200 OK"),
    ("/cors -H 'origin: https://a.example.com'", "access-control-allow-origin: https://a.example.com"),
    ("/csrf -X POST", "Invalid origin"),
    ("/fault", "HTTP/1.1 418"),
    ("/limit", "HTTP/1.1 429"),
    // Each attempt has a name of its own, which fails twice.
    ("/retry/$(date +%N)'?succeedAfter=2&responseCode=503'", "200 OK"),
    ("/rewrite/a", "/rewritten/a"),
    ("/timeout'?delay=30s'", "HTTP/1.1 504"),
    ("/ -d $(seq -s, 1000)", "HTTP/1.1 413"),
    (":81/ --haproxy-protocol", "200 OK"),
    ("/shadow", "200 OK"),
    ("/_seen", "example.com-shadow"),
    ("/_seen", "/checked"),
];

/// Waits until a command line prints a text; if it never does, what it printed last is shown.
fn prints(bed: &Bed, line: &str, text: &str) {
    bed.shell(&format!(
        "end=$(($(date +%s) + ${{PATIENCE%s}})); \
         until said=$({line} 2>&1); printf %s \"$said\" | grep -qF -e '{text}'; do \
         [ $(date +%s) -lt $end ] || {{ echo \"$said\"; exit 1; }}; sleep 0.3; done"
    ));
}

#[test]
fn an_installation_of_k8sgateway_works_as_it_is() {
    let Some(scene) = Scene::start("gloo-system", &["--controller-name", "solo.io/gloo-gateway"]) else {
        return;
    };
    let bed = &scene.bed;
    prints(bed, "kubectl apply -f examples/migration && echo all is applied", "all is applied");
    bed.shell("kubectl wait -n gloo-system gateway/http --for=condition=Programmed --timeout=$PATIENCE");
    let gateway = bed.object("-n gloo-system gateway http");
    let address = gateway["status"]["addresses"][0]["value"].as_str().unwrap();
    for (request, answer) in REQUESTS {
        prints(bed, &format!("curl -si -m 20 -H 'host: example.com' http://{address}{request}"), answer);
    }
    prints(bed, "kubectl logs -n gloo-system deployment/gloo-proxy-http", r#""logged":"/first""#);
    for (object, field, text) in [
        ("gloo-system service gloo-proxy-http", "metadata.annotations", "aws-load-balancer-type"),
        ("gloo-system deployment gloo-proxy-http", "spec.template.metadata.labels", "ambient"),
        (
            "gloo-system httproute site",
            r#"status.parents[0].conditions[?(@.type=="Accepted")].status"#,
            "True",
        ),
        ("shop httproute app", "status.parents[0].controllerName", "solo.io/gloo-gateway"),
        ("shop routeoption fault", "status.statuses.*.state", "Accepted"),
        ("shop upstream legacy", "status.statuses.*.state", "Accepted"),
        ("shop upstreamgroup all", "status.statuses.*.state", "Accepted"),
        ("gloo-system virtualhostoption http", "status.statuses.*.state", "Accepted"),
        ("gloo-system listeneroption http", "status.statuses.*.state", "Accepted"),
        ("gloo-system settings default", "status.ancestors", "spec.refreshRate"),
    ] {
        prints(bed, &format!("kubectl get -n {object} -o jsonpath='{{.{field}}}'"), text);
    }
    let two_types =
        r#"kubectl patch -n shop upstream legacy --type merge -p '{"spec": {"pipe": {"path": "/a"}}}'"#;
    prints(bed, two_types, "only one of kube, static, pipe may be set");
}
