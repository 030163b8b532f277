//! What a light proxy asks for and has: clusters, their endpoints, listeners, their route tables. It keeps versions
//! only, and decodes a resource only when it is new.

use std::collections::{BTreeMap, HashMap};

use anyhow::{Context, ensure};
use bytes::Bytes;
use distribute::ResourceType::{self, Cluster, Endpoints, Listener, Route};
use envoy_types::pb::envoy::config::cluster::v3 as cluster;
use envoy_types::pb::envoy::config::listener::v3::{self as listener, filter::ConfigType};
use envoy_types::pb::envoy::extensions::filters::network::http_connection_manager::v3::{
    HttpConnectionManager, http_connection_manager::RouteSpecifier,
};
use envoy_types::pb::envoy::service::discovery::v3::DeltaDiscoveryRequest as Request;
use prost::Message;

/// `DeltaDiscoveryResponse`, without copies of the bodies.
#[derive(Message)]
pub(super) struct Response {
    #[prost(message, repeated, tag = "2")]
    resources: Vec<Resource>,
    #[prost(string, tag = "4")]
    type_url: String,
    #[prost(string, tag = "5")]
    nonce: String,
    #[prost(string, repeated, tag = "6")]
    removed: Vec<String>,
}

#[derive(Message)]
struct Resource {
    #[prost(string, tag = "1")]
    version: String,
    #[prost(message, required, tag = "2")]
    any: Any,
    #[prost(string, tag = "3")]
    name: String,
}

#[derive(Message)]
struct Any {
    #[prost(bytes = "bytes", tag = "2")]
    value: Bytes,
}

#[derive(Message)]
struct RouteConfiguration {
    #[prost(bytes = "bytes", repeated, tag = "2")]
    virtual_hosts: Vec<Bytes>,
}

#[derive(Default)]
pub(super) struct Subscriptions {
    /// By name; empty for what is asked for and has not come.
    versions: BTreeMap<ResourceType, HashMap<String, String>>,
    virtual_hosts: usize,
}

fn request(kind: ResourceType, names: Vec<String>) -> Request {
    Request { type_url: kind.url().to_owned(), resource_names_subscribe: names, ..Request::default() }
}

impl Subscriptions {
    /// The first requests of a stream, with all that earlier streams brought.
    pub(super) fn opening(&self) -> Vec<Request> {
        let opening = |kind| {
            let mut versions = self.versions.get(&kind).cloned().unwrap_or_default();
            let names = match kind {
                Cluster | Listener => Vec::new(),
                _ if versions.is_empty() => return None,
                _ => versions.keys().cloned().collect(),
            };
            versions.retain(|_, version| !version.is_empty());
            Some(Request { initial_resource_versions: versions, ..request(kind, names) })
        };
        [Cluster, Endpoints, Listener, Route].into_iter().filter_map(opening).collect()
    }

    /// True if it has a virtual host for each route, and all that it asked for.
    pub(super) fn has_all(&self, routes: usize) -> bool {
        let mut versions = self.versions.values().flat_map(HashMap::values);
        self.virtual_hosts >= routes
            && self.versions.contains_key(&Endpoints)
            && versions.all(|one| !one.is_empty())
    }

    /// Gives the requests that answer a response, and the bytes of it that were here already.
    pub(super) fn take(&mut self, response: Response) -> anyhow::Result<(Vec<Request>, usize)> {
        let kind =
            [Endpoints, Route, Cluster, Listener].into_iter().find(|kind| kind.url() == response.type_url);
        let kind = kind.context("a type that was not asked for")?;
        ensure!(response.removed.is_empty(), "a resource of type {kind:?} is removed, though no object was");
        let (mut wanted, mut resent) = (Vec::new(), 0);
        for Resource { version, any: Any { value }, name } in response.resources {
            let had = self.versions.entry(kind).or_default().entry(name).or_default();
            match kind {
                _ if *had == version => resent += value.len(),
                _ if !had.is_empty() => {}
                Cluster => wanted.extend(endpoints_of(cluster::Cluster::decode(value)?)),
                Listener => wanted.extend(table_of(&listener::Listener::decode(value)?)),
                Route => self.virtual_hosts += RouteConfiguration::decode(value)?.virtual_hosts.len(),
                _ => {}
            }
            *had = version;
        }
        let mut requests = vec![Request { response_nonce: response.nonce, ..request(kind, Vec::new()) }];
        if !wanted.is_empty() {
            let next = if kind == Cluster { Endpoints } else { Route };
            self.versions
                .entry(next)
                .or_default()
                .extend(wanted.iter().map(|name| (name.clone(), String::new())));
            requests.insert(0, request(next, wanted));
        }
        Ok((requests, resent))
    }
}

fn endpoints_of(cluster: cluster::Cluster) -> Option<String> {
    let service = cluster.eds_cluster_config?.service_name;
    Some(if service.is_empty() { cluster.name } else { service })
}

fn table_of(listener: &listener::Listener) -> Option<String> {
    let chain = listener.filter_chains.iter().chain(&listener.default_filter_chain).next()?;
    let Some(ConfigType::TypedConfig(any)) = &chain.filters.last()?.config_type else { return None };
    match HttpConnectionManager::decode(&any.value[..]).ok()?.route_specifier? {
        RouteSpecifier::Rds(rds) => Some(rds.route_config_name),
        _ => None,
    }
}
