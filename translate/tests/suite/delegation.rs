//! Trees of routes that are too large for a file.

use proto::{Change, ClusterId, Epoch, Event, Kind, ResourceKey, Revision, XdsKind};
use serde_json::{Value, json};
use translate::{Engine, Env};

fn event(kind: Kind, name: &str, spec: &Value) -> Event {
    let mut event = Event::synced(ClusterId::LOCAL, kind.clone(), Epoch(0), Epoch(0), 0);
    let namespace = if kind == Kind::GATEWAY_CLASS { "" } else { "default" };
    event.key = ResourceKey::local(kind, namespace, name);
    event.resource_version = spec.to_string().into();
    event.change = Change::Upsert(json!({"spec": spec}).to_string().into());
    event
}

fn to(child: &str) -> Value {
    json!({"backendRefs": [{"group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "name": child}]})
}

fn serving(path: &str) -> Value {
    json!({"matches": [{"path": {"value": path}}], "backendRefs": [{"name": "app", "port": 80}]})
}

fn child(number: usize, rules: &[Value]) -> Event {
    event(Kind::HTTP_ROUTE, &format!("r{number}"), &json!({"rules": rules}))
}

fn tree(top: &[Value], children: impl Iterator<Item = Event>) -> Engine {
    let listeners = json!([{"name": "http", "port": 80, "protocol": "HTTP"}]);
    let mut events = vec![
        event(Kind::GATEWAY_CLASS, "ours", &json!({"controllerName": "fleetgate.dev/gateway"})),
        event(Kind::GATEWAY, "web", &json!({"gatewayClassName": "ours", "listeners": listeners})),
        event(Kind::SERVICE, "app", &json!({"ports": [{"port": 80}]})),
        event(
            Kind::HTTP_ROUTE,
            "top",
            &json!({"parentRefs": [{"name": "web"}], "hostnames": ["a.test"], "rules": top}),
        ),
    ];
    events.extend(children);
    let mut engine = Engine::new(Env::default());
    engine.apply(Revision(1), &events);
    engine
}

fn served(engine: &Engine) -> usize {
    engine.snapshot().puts.keys().filter(|key| key.kind == XdsKind::Routes).count()
}

fn assert_beyond_the_limits(engine: &Engine, name: &str) {
    let status = &engine.snapshot().reports[&ResourceKey::local(Kind::HTTP_ROUTE, "default", name)];
    let accepted = &status.parents[0].conditions[0];
    assert!(!accepted.holds(), "{status:?}");
    assert!(
        accepted.message.starts_with("spec.parentRefs: it is delegated to through more than 32"),
        "{status:?}"
    );
}

#[test]
fn one_of_a_thousand_children_changes_its_routes_in_one_virtual_host() {
    let by_name = (0..1000).map(|number| to(&format!("r{number}"))).collect();
    // A parent that names a child looks whether it is still there.
    for (top, nodes) in [(vec![to("*")], 1), (by_name, 2)] {
        let mut engine = tree(&top, (0..1000).map(|number| child(number, &[serving(&format!("/{number}"))])));
        assert_eq!(served(&engine), 1000);
        let delta = engine.apply(Revision(2), &[child(7, &[serving("/other")])]);
        let sent: Vec<String> = delta.puts.iter().map(|put| put.key.to_string()).collect();
        assert_eq!(sent, ["default/web Routes http/80 [a.test] httproute/default/r7"]);
        assert_eq!((delta.removes.len(), delta.reports.len()), (0, 0));
        assert_eq!(engine.stats().stages.values().map(|stage| stage.recomputed).sum::<usize>(), nodes);
    }
}

#[test]
fn of_a_thousand_levels_the_first_are_served_and_the_others_told() {
    let level = |number| child(number, &[serving("/here"), to(&format!("r{}", number + 1))]);
    let engine = tree(&[to("r1")], (1..=1000).map(level));
    assert_eq!(served(&engine), 32);
    assert_beyond_the_limits(&engine, "r33");
    assert_beyond_the_limits(&engine, "r1000");
}

#[test]
fn routes_that_all_delegate_to_each_other_come_to_an_end() {
    let engine =
        tree(&[to("*"), serving("/top")], (0..20).map(|number| child(number, &[serving("/here"), to("*")])));
    assert_eq!(served(&engine), 1);
    assert_beyond_the_limits(&engine, "r7");
}
