//! Which Services a route sends requests to, for sources that give out a route after them.

use proto::{Kind, ResourceKey};

use super::{BackendRef, GrpcRoute, HttpRoute, TcpRoute, TlsRoute, UdpRoute, models, parse};

/// A route, of any kind.
trait Route {
    fn backend_refs(&self) -> impl Iterator<Item = &BackendRef>;
}

impl Route for HttpRoute {
    fn backend_refs(&self) -> impl Iterator<Item = &BackendRef> {
        self.spec.rules.iter().flatten().flat_map(|rule| &rule.backend_refs)
    }
}

impl Route for GrpcRoute {
    fn backend_refs(&self) -> impl Iterator<Item = &BackendRef> {
        self.spec.rules.iter().flatten().flat_map(|rule| &rule.backend_refs)
    }
}

impl Route for TlsRoute {
    fn backend_refs(&self) -> impl Iterator<Item = &BackendRef> {
        self.spec.rules.iter().flat_map(|rule| &rule.backend_refs)
    }
}

impl Route for TcpRoute {
    fn backend_refs(&self) -> impl Iterator<Item = &BackendRef> {
        self.spec.rules.iter().flat_map(|rule| &rule.backend_refs)
    }
}

impl Route for UdpRoute {
    fn backend_refs(&self) -> impl Iterator<Item = &BackendRef> {
        self.0.backend_refs()
    }
}

macro_rules! services_of {
    (
        kept { $($_kind:ident => $_model:ident, $_exact:ident;)* }
        on_demand { $($kind:ident => $route:ident, $_form:ident;)* }
    ) => {
        /// The Services that an object sends requests to, if it is a route that can be read.
        pub fn services_of(key: &ResourceKey, json: &[u8]) -> Vec<ResourceKey> {
            $(if key.kind == Kind::$kind {
                // The translator says what is wrong with others.
                return parse::<$route>(key, json).map(|route| services(key, &route)).unwrap_or_default();
            })*
            Vec::new()
        }
    };
}
models!(services_of);

fn services(key: &ResourceKey, route: &impl Route) -> Vec<ResourceKey> {
    let references = route.backend_refs().map(BackendRef::reference);
    let services = references.filter(|to| to.kind_or("", "Service") == Kind::SERVICE);
    services
        .map(|to| {
            let namespace = to.namespace.unwrap_or_else(|| key.namespace.clone());
            key.sibling(Kind::SERVICE, namespace, to.name)
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use proto::{Kind, ResourceKey};
    use serde_json::json;

    fn services(kind: Kind, spec: &serde_json::Value) -> Vec<String> {
        let key = ResourceKey::local(kind, "default", "r");
        let services = super::services_of(&key, json!({"spec": spec}).to_string().as_bytes());
        services.iter().map(ResourceKey::namespaced_name).collect()
    }

    #[test]
    fn of_all_rules_of_all_kinds_of_routes() {
        let refs =
            json!([{"name": "a", "port": 80}, {"group": "example.com", "kind": "Bucket", "name": "b"}]);
        let spec =
            json!({"rules": [{"backendRefs": refs}, {}, {"backendRefs": [{"name": "c", "namespace": "n"}]}]});
        for kind in [Kind::HTTP_ROUTE, Kind::GRPC_ROUTE, Kind::TLS_ROUTE, Kind::TCP_ROUTE, Kind::UDP_ROUTE] {
            assert_eq!(services(kind, &spec), ["default/a", "n/c"]);
        }
        assert!(services(Kind::GATEWAY, &spec).is_empty());
        assert!(services(Kind::HTTP_ROUTE, &json!(1)).is_empty());
    }
}
