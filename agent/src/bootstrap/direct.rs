//! What `--direct` changes in a bootstrap: ADS goes round the distributors and the relay until one of them serves.
//! Certificates still come from the relay alone.

use std::path::Path;

use serde_json::{Value, json};

use super::{Xds, by_name, in_files, is_ip, mutual_tls, server_names, xds_cluster};

const ADS_CLUSTER: &str = "ads_cluster";
const HTTP_OPTIONS: &str = "envoy.extensions.upstreams.http.v3.HttpProtocolOptions";

/// The hub as proxies know it. All of it comes from flags: no bootstrap waits for the hub, or changes with it.
#[derive(Clone, Debug)]
pub struct Distributors {
    /// Host and port of each, or of a load balancer before them.
    pub addresses: Vec<(String, u16)>,
    /// The TLS server name that tells them the cluster.
    pub server_name: String,
}

impl Distributors {
    /// For an Envoy on this machine. `identity` has its key and chain, `authority` whom it trusts; the relay has
    /// mutual TLS at a port of loopback.
    pub fn add_to_local(&self, bootstrap: &mut Value, relay: u16, identity: &Path, authority: &Path) {
        let [identity, authority] =
            [identity, authority].map(|path| json!({"filename": path.to_string_lossy()}));
        let context = json!({
            "tls_certificates": [{"certificate_chain": identity, "private_key": identity}],
            "validation_context": {
                "trusted_ca": authority,
                "match_typed_subject_alt_names": server_names(&self.server_name),
            },
        });
        self.add(bootstrap, ("127.0.0.1", relay), context);
    }

    /// For one with [`Xds::Files`].
    pub(crate) fn add_to_pod(&self, bootstrap: &mut Value, relay: (&str, u16), dir: &str) {
        self.add(bootstrap, relay, in_files(dir));
    }

    fn add(&self, bootstrap: &mut Value, relay: (&str, u16), context: Value) {
        let servers = || self.addresses.iter().map(|(host, port)| (host.as_str(), *port)).chain([relay]);
        let endpoint = |(host, port)| json!({"endpoint": {"address": {"socket_address": {"address": host, "port_value": port}}}});
        let like = xds_cluster(Xds::Files { host: relay.0, port: relay.1, dir: "" });
        let mut cluster = json!({
            "name": ADS_CLUSTER,
            "connect_timeout": "2s",
            "lb_policy": "ROUND_ROBIN",
            "load_assignment": {
                "cluster_name": ADS_CLUSTER,
                "endpoints": [{"lb_endpoints": servers().map(endpoint).collect::<Vec<_>>()}],
            },
            "typed_extension_protocol_options": like["typed_extension_protocol_options"],
            "transport_socket": mutual_tls(&self.server_name, context),
        });
        if !servers().all(|(host, _)| is_ip(host)) {
            cluster["cluster_type"] = by_name();
        }
        bootstrap["node"]["metadata"][distribute::DIRECT] = true.into();
        bootstrap["dynamic_resources"]["ads_config"]["grpc_services"][0]["envoy_grpc"]["cluster_name"] =
            ADS_CLUSTER.into();
        let clusters = &mut bootstrap["static_resources"]["clusters"];
        // Envoy opens a stream to the relay for each certificate.
        clusters[0]["circuit_breakers"] =
            json!({"thresholds": [{"max_requests": u32::MAX, "max_pending_requests": u32::MAX}]});
        let http = &mut clusters[0]["typed_extension_protocol_options"][HTTP_OPTIONS]["explicit_http_config"];
        http["http2_protocol_options"]["max_concurrent_streams"] = distribute::STREAMS.into();
        if let Some(clusters) = clusters.as_array_mut() {
            clusters.push(cluster);
        }
    }
}
