//! The objects of a synthetic cluster, as an agent would publish them.
//!
//! Route `r` goes to Service `r % services`; Service `s` is behind Gateway `s % gateways`.

use std::net::Ipv4Addr;

use link::Settings;
use proto::{Change, ClusterId, ContentHash, Epoch, Event, Kind, ResourceKey};

use super::args::Shape;

const GATEWAY_API: &str = "gateway.networking.k8s.io/v1";
pub(super) const NAMESPACE: &str = "default";

/// What can be changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Object {
    Route(usize),
    /// The EndpointSlice of a Service.
    Slice(usize),
}

/// One cluster's share of a fleet.
#[derive(Clone, Debug)]
pub(super) struct Content {
    pub(super) cluster: ClusterId,
    pub(super) gateways: usize,
    pub(super) routes: usize,
    pub(super) services: usize,
    endpoints: usize,
    pub(super) proxies: usize,
}

/// What the one of this number gets if `total` is dealt out among `all`.
pub(super) fn share(total: usize, all: usize, number: usize) -> usize {
    total / all + usize::from(number < total % all)
}

/// A text that xDS has only if it has this edit: an endpoint's address, or a header's value. All are equally long, so
/// that none is a part of another.
pub(super) fn mark(edit: u32) -> String {
    format!("11.{}.{}.{}", 100 + edit / 22_500 % 150, 100 + edit / 150 % 150, 100 + edit % 150)
}

impl Content {
    pub(super) fn new(shape: &Shape, number: usize) -> Content {
        let totals = [shape.gateways, shape.routes, shape.services, shape.endpoints, shape.proxies];
        let [gateways, routes, services, endpoints, proxies] =
            totals.map(|total| share(total, shape.clusters, number));
        Content {
            cluster: ClusterId(format!("c{number:04}").into()),
            gateways,
            routes,
            services,
            endpoints,
            proxies,
        }
    }

    pub(super) fn gateway_of(&self, (Object::Route(number) | Object::Slice(number)): Object) -> usize {
        number % self.services % self.gateways
    }

    /// How many routes a Gateway has.
    pub(super) fn routes_of(&self, gateway: usize) -> usize {
        (gateway..self.services)
            .step_by(self.gateways)
            .map(|service| share(self.routes, self.services, service))
            .sum()
    }

    /// All objects, and the settings that end a listing.
    pub(super) fn listing(&self) -> Vec<Event> {
        let class = r#""spec":{"controllerName":"fleetgate.dev/gateway"}"#;
        let gateway = r#""spec":{"gatewayClassName":"fleetgate","listeners":[{"name":"http","port":80,"protocol":"HTTP"}]}"#;
        let service = r#""spec":{"ports":[{"name":"http","port":80,"protocol":"TCP","targetPort":8080}]}"#;
        let mut events = vec![self.event(Kind::GATEWAY_CLASS, "fleetgate", 0, class)];
        events.extend(
            (0..self.gateways).map(|number| self.event(Kind::GATEWAY, &format!("g{number}"), 0, gateway)),
        );
        events.extend(
            (0..self.services).map(|number| self.event(Kind::SERVICE, &format!("s{number:04}"), 0, service)),
        );
        let objects = (0..self.services).map(Object::Slice).chain((0..self.routes).map(Object::Route));
        events.extend(objects.map(|object| self.edited(object, 0)));
        events.push(Settings { env: translate::Env::pods() }.event(self.cluster.clone()));
        events
    }

    /// An object with the [`mark`] of an edit; 0 is none.
    pub(super) fn edited(&self, object: Object, edit: u32) -> Event {
        match object {
            Object::Route(number) => self.route(number, edit),
            Object::Slice(service) => self.slice(service, edit),
        }
    }

    fn route(&self, number: usize, edit: u32) -> Event {
        let (gateway, service) = (self.gateway_of(Object::Route(number)), number % self.services);
        let (name, cluster, mark) = (format!("r{number:06}"), &self.cluster, mark(edit));
        let filters = match edit {
            0 => String::new(),
            _ => format!(
                r#""filters":[{{"responseHeaderModifier":{{"set":[{{"name":"x-edit","value":"{mark}"}}]}},"type":"ResponseHeaderModifier"}}],"#
            ),
        };
        let matches = r#""matches":[{"path":{"type":"PathPrefix","value":"/"}}]"#;
        let rule = format!(r#"{{"backendRefs":[{{"name":"s{service:04}","port":80}}],{filters}{matches}}}"#);
        let spec = format!(
            r#""spec":{{"hostnames":["{name}.{cluster}.example.com"],"parentRefs":[{{"name":"g{gateway}"}}],"rules":[{rule}]}}"#
        );
        self.event(Kind::HTTP_ROUTE, &name, edit, &spec)
    }

    fn slice(&self, service: usize, edit: u32) -> Event {
        let endpoint = |pod: usize| {
            let own = Ipv4Addr::from(0x0a00_0001 + (pod * self.services + service) as u32);
            let address = if pod == 0 && edit > 0 { mark(edit) } else { own.to_string() };
            format!(
                r#"{{"addresses":["{address}"],"conditions":{{"ready":true,"serving":true,"terminating":false}}}}"#
            )
        };
        let endpoints: Vec<String> =
            (0..share(self.endpoints, self.services, service)).map(endpoint).collect();
        let ports = r#""ports":[{"name":"http","port":8080,"protocol":"TCP"}]"#;
        let fields = format!(r#""addressType":"IPv4","endpoints":[{}],{ports}"#, endpoints.join(","));
        self.event(Kind::ENDPOINT_SLICE, &format!("s{service:04}"), edit, &fields)
    }

    fn event(&self, kind: Kind, name: &str, edit: u32, fields: &str) -> Event {
        let word = kind.0.split('.').next().unwrap_or_default();
        let namespace = if kind == Kind::GATEWAY_CLASS { "" } else { NAMESPACE };
        let (version, labels) = match word {
            "EndpointSlice" => {
                ("discovery.k8s.io/v1", format!(r#""labels":{{"kubernetes.io/service-name":"{name}"}},"#))
            }
            "Service" => ("v1", String::new()),
            _ => (GATEWAY_API, String::new()),
        };
        let metadata = format!(
            r#""creationTimestamp":"2026-01-01T00:00:00Z",{labels}"name":"{name}","namespace":"{namespace}""#
        );
        let json =
            format!(r#"{{"apiVersion":"{version}","kind":"{word}","metadata":{{{metadata}}},{fields}}}"#);
        Event {
            uid: format!("{:036x}", ContentHash::of_named(word, name.as_bytes()).0).into(),
            key: ResourceKey::new(self.cluster.clone(), kind, namespace, name),
            resource_version: edit.to_string().into(),
            generation: i64::from(edit) + 1,
            epoch: Epoch(1),
            observed_unix_nanos: 0,
            trace_parent: proto::ArcStr::new(),
            change: Change::Upsert(json.into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use proto::{Change, Kind};
    use serde_json::Value;

    use super::{Content, Shape};

    #[test]
    fn a_fleet_has_the_numbers_asked_for_also_if_they_do_not_divide() {
        let shape =
            Shape { clusters: 3, gateways: 7, services: 11, routes: 50, endpoints: 40, ..Shape::default() };
        let (mut routes, mut attached, mut endpoints) = (0, 0, 0);
        for content in (0..3).map(|number| Content::new(&shape, number)) {
            attached += (0..content.gateways).map(|gateway| content.routes_of(gateway)).sum::<usize>();
            for event in content.listing() {
                let Change::Upsert(json) = &event.change else { panic!("{event:?}") };
                endpoints += serde_json::from_slice::<Value>(json).unwrap()["endpoints"]
                    .as_array()
                    .map_or(0, Vec::len);
                routes += usize::from(event.key.kind == Kind::HTTP_ROUTE);
            }
        }
        assert_eq!((routes, attached, endpoints), (50, 50, 40));
    }
}
