//! Names of xDS resources that more than one part makes or reads.

use proto::{ArcStr, ClusterId, Kind, Name, ResourceKey};

use super::{BackendKey, BackendKind, Scheme, UpstreamClusterKey, UpstreamProtocol};

const PREFIX: &str = "listener/";

/// The name of the listener of a port.
pub(crate) fn listener(port: u16) -> String {
    format!("{PREFIX}{port}")
}

/// The port that a listener's name was made of.
pub(crate) fn listener_port(name: &str) -> Option<u16> {
    name.strip_prefix(PREFIX)?.parse().ok()
}

/// The name of the listener of a port of UDP, and of its cluster.
pub(crate) fn udp(port: u16) -> String {
    format!("udp/{port}")
}

/// The port that such a name was made of.
pub(crate) fn udp_port(name: &str) -> Option<u16> {
    name.strip_prefix("udp/")?.parse().ok()
}

/// The name that a Gateway's listener serves under: of its route table, or of its filter chains. Listeners of protocol
/// HTTP share the table of their port, since a request's Host alone chooses; an HTTPS listener has its own, since its
/// SNI has chosen already.
pub(crate) fn serving(scheme: Scheme, port: u16, hostname: &str) -> ArcStr {
    match scheme {
        Scheme::Http => format!("http/{port}").into(),
        Scheme::Https => format!("https/{port}/{hostname}").into(),
        Scheme::Tls => format!("tls/{port}/{hostname}").into(),
        Scheme::Tcp => format!("tcp/{port}").into(),
        Scheme::Udp => udp(port).into(),
    }
}

/// The port of such a name.
pub(crate) fn serving_port(name: &str) -> Option<u16> {
    name.split('/').nth(1)?.parse().ok()
}

/// What the name of a backend's cluster begins with.
const SERVICE: &str = "service";
const UDP_SERVICE: &str = "udp-service";
const UPSTREAM: &str = "upstream";
/// Stands in the name for any other protocol than HTTP/1.1.
const PROTOCOLS: [(UpstreamProtocol, &str); 3] = [
    (UpstreamProtocol::Http2, "h2"),
    (UpstreamProtocol::Tcp, "tcp"),
    (UpstreamProtocol::Passthrough, "passthrough"),
];

/// A cluster is named after what it is, so that editing a rule never renames it. `near` is the Gateway's cluster, and
/// that of all that attaches to it.
pub(crate) fn cluster(near: &ClusterId, key: &UpstreamClusterKey, policy: Option<&Name>) -> ArcStr {
    let backend = object(near, &key.backend.object());
    let mut cluster = match key.backend.kind {
        BackendKind::Service { port } => format!("{SERVICE}/{backend}/{port}"),
        BackendKind::UdpService { port } => format!("{UDP_SERVICE}/{backend}/{port}"),
        BackendKind::Upstream => format!("{UPSTREAM}/{backend}"),
    };
    if let Some((_, part)) = PROTOCOLS.iter().find(|(protocol, _)| *protocol == key.protocol) {
        cluster.push('/');
        cluster.push_str(part);
    }
    if let Some(policy) = policy.filter(|_| key.protocol != UpstreamProtocol::Passthrough) {
        cluster.push_str("/tls/");
        cluster.push_str(policy);
    }
    cluster.into()
}

/// What a cluster's name was made of.
pub(crate) fn cluster_key(gateway: &ResourceKey, name: &str) -> Option<UpstreamClusterKey> {
    let (prefix, name) = name.split_once('/')?;
    let (cluster, name) = cluster_of(&gateway.cluster, name);
    let mut parts = name.split('/');
    let (namespace, name) = (parts.next()?, parts.next()?);
    let (kind, backend) = match prefix {
        SERVICE => (Kind::SERVICE, BackendKind::Service { port: parts.next()?.parse().ok()? }),
        UDP_SERVICE => (Kind::SERVICE, BackendKind::UdpService { port: parts.next()?.parse().ok()? }),
        UPSTREAM => (Kind::UPSTREAM, BackendKind::Upstream),
        _ => return None,
    };
    let part = parts.next().unwrap_or_default();
    let protocol = PROTOCOLS.into_iter().find(|(_, protocol)| *protocol == part);
    Some(UpstreamClusterKey {
        backend: BackendKey::of(ResourceKey::new(cluster, kind, namespace, name), backend),
        protocol: protocol.map_or(UpstreamProtocol::Http1, |(protocol, _)| protocol),
    })
}

/// An object in the names of a Gateway's resources: `namespace/name`, and `cluster:` in front if that is not the
/// Gateway's. `near` is the Gateway's cluster.
pub(crate) fn object(near: &ClusterId, object: &ResourceKey) -> String {
    let name = object.namespaced_name();
    if object.cluster == *near { name } else { format!("{}:{name}", object.cluster) }
}

/// The object that such a text was made of.
pub(crate) fn object_of(near: &ClusterId, kind: Kind, text: &str) -> Option<ResourceKey> {
    let (cluster, name) = cluster_of(near, text);
    let (namespace, name) = name.split_once('/')?;
    Some(ResourceKey::new(cluster, kind, namespace, name))
}

/// The cluster that such a text names, and what follows. Of the names in Kubernetes that are used here none has a colon.
pub(crate) fn cluster_of<'a>(near: &ClusterId, text: &'a str) -> (ClusterId, &'a str) {
    match text.rsplit_once(':') {
        Some((cluster, rest)) => (ClusterId(cluster.into()), rest),
        None => (near.clone(), text),
    }
}

#[cfg(test)]
mod tests {
    use proto::{ClusterId, Kind, ResourceKey};

    use super::{BackendKey, BackendKind, UpstreamClusterKey, UpstreamProtocol};

    #[test]
    fn an_object_of_another_cluster_has_it_in_its_name() {
        let here = ResourceKey::local(Kind::SERVICE, "default", "web");
        let there = here.in_cluster(ClusterId("eu:1/a".into()));
        for (gateway, object, name) in [
            (&here, &here, "default/web"),
            (&here, &there, "eu:1/a:default/web"),
            (&there, &there, "default/web"),
            (&there, &here, "local:default/web"),
        ] {
            assert_eq!(super::object(&gateway.cluster, object), name);
            assert_eq!(super::object_of(&gateway.cluster, Kind::SERVICE, name).as_ref(), Some(object));
            let backend = BackendKey::of(object.clone(), BackendKind::Service { port: 80 });
            let key = UpstreamClusterKey { backend, protocol: UpstreamProtocol::Http2 };
            let cluster = super::cluster(&gateway.cluster, &key, Some(&"policy".into()));
            assert_eq!(cluster, format!("service/{name}/80/h2/tls/policy"));
            assert_eq!(super::cluster_key(gateway, &cluster), Some(key));
        }
    }
}
