//! A route table without its virtual hosts: those are pieces of their own, joined by whoever serves it.

use envoy_types::pb::envoy::config::route::v3::RouteConfiguration;
use proto::{ArcStr, ResourceKey, XdsKey, XdsKind};

use super::{put, virtual_host};
use crate::cx::{Cx, Output};
use crate::features::{self, FeatureIr};
use crate::ir::{Context, IndexKey, NodeKey, Value};
use crate::policies::{listener_option, virtual_host_option};

pub(crate) fn compute(gateway: &ResourceKey, table: &ArcStr, cx: &mut Cx<'_>) -> Output {
    let mut header = RouteConfiguration {
        name: table.to_string(),
        // Hosts are compared without their port, but reach the backend as they came.
        ignore_port_in_host_matching: true,
        // Of use inside the proxy alone; whatever a client sends under this name goes no further either.
        request_headers_to_remove: vec![lookup::TABLE_HEADER.to_owned()],
        ..RouteConfiguration::default()
    };
    let mut output = Output::of(Value::Absent);
    if let Some(Value::Parent(parent)) = cx.node(NodeKey::Parent(gateway.clone()))
        && let Some(mut ir) = parent.table(table)
    {
        // Whatever routes there are: else a less specific listener's would answer for these hostnames.
        let domains = ir.hostnames.keys().cloned();
        let host = |domain| NodeKey::VirtualHost(gateway.clone(), table.clone(), domain);
        output.demands.extend(domains.map(host));
        for listener in parent.listeners.iter().filter(|one| one.serves_as.as_ref() == Some(table)) {
            let Some(scheme) = listener.scheme else { continue };
            let features = virtual_host_option::features(gateway, listener, cx);
            let mut context = Context::new(scheme, listener.port);
            if features::need_limits(&features) {
                context.limits = listener_option::limits(gateway, listener.port, cx);
            }
            for filter in features.iter().filter_map(|feature| feature.filter(context)) {
                output
                    .entries
                    .push((IndexKey::FilterAt(gateway.clone(), listener.port, filter), gateway.clone()));
            }
            // Otherwise a virtual host has the last word.
            header.most_specific_header_mutations_wins |= features.iter().any(FeatureIr::changes_headers);
            ir.settings.insert(listener.hostname.clone(), virtual_host::settings(features, context.limits));
        }
        output.value = Value::RouteTable(ir.into());
    }
    output.puts.push(put(XdsKey::new(gateway.clone(), XdsKind::RouteTable, table.clone()), &header));
    output
}
