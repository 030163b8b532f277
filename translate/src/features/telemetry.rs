//! What traces, logs and statistics say of a route or a virtual host.

use std::collections::BTreeMap;

use envoy_types::pb::envoy::config::core::v3::Metadata;
use envoy_types::pb::envoy::config::route::v3::{Decorator, Route, Tracing, VirtualCluster, VirtualHost};
use envoy_types::pb::envoy::r#type::matcher::v3::string_matcher::MatchPattern;
use serde_json::{Map, Value};

use super::values::{check_given, check_line, header, like, percent};
use super::{EmitAt, Feature};
use crate::envoy::{boolean, ordered};
use crate::ir::Limits;
use crate::model::Options;
use crate::model::options::route::RouteTracing;
use crate::model::options::virtual_host::{Stats, VirtualHostOptions};
use crate::resolve::{RuleCx, check_regex};

pub(crate) struct Spans;

impl Feature for Spans {
    type Ir = RouteTracing;

    fn of_options(cx: &mut RuleCx<'_, '_>, field: &str, options: &Options) -> Option<RouteTracing> {
        let tracing = options.tracing.as_deref()?;
        check_line(cx, format!("{field}.tracing.routeDescriptor"), &tracing.route_descriptor);
        Some(tracing.clone())
    }

    fn on_route(ir: &RouteTracing, route: &mut Route, _: &EmitAt<'_>) {
        route.tracing = ir.trace_percentages.as_ref().map(|shares| Tracing {
            client_sampling: shares.client_sample_percentage.map(percent),
            random_sampling: shares.random_sample_percentage.map(percent),
            overall_sampling: shares.overall_sample_percentage.map(percent),
            ..Tracing::default()
        });
        let name = Some(ir.route_descriptor.clone()).filter(|name| !name.is_empty());
        route.decorator = name.map(|operation| Decorator { operation, propagate: boolean(ir.propagate) });
    }
}

pub(crate) struct RouteMetadata;

impl Feature for RouteMetadata {
    type Ir = BTreeMap<String, Map<String, Value>>;

    fn of_options(cx: &mut RuleCx<'_, '_>, field: &str, options: &Options) -> Option<Self::Ir> {
        let all = options.envoy_metadata.clone()?;
        all.keys()
            .for_each(|namespace| check_given(cx, format!("{field}.envoyMetadata.{namespace}"), namespace));
        Some(all)
    }

    fn on_route(all: &Self::Ir, route: &mut Route, _: &EmitAt<'_>) {
        let all = all.iter().map(|(namespace, fields)| (namespace.clone(), ordered::of_json(fields)));
        route.metadata.get_or_insert_with(Metadata::default).filter_metadata.extend(all);
    }
}

pub(crate) struct VirtualClusters;

impl Feature for VirtualClusters {
    type Ir = Stats;

    fn of_virtual_host(cx: &mut RuleCx<'_, '_>, field: &str, options: &VirtualHostOptions) -> Option<Stats> {
        let stats = options.stats.clone()?;
        for (index, cluster) in stats.virtual_clusters.iter().enumerate() {
            let field = format!("{field}.stats.virtualClusters[{index}]");
            check_given(cx, format!("{field}.name"), &cluster.name);
            check_regex(cx, format!("{field}.pattern"), &cluster.pattern);
        }
        Some(stats)
    }

    fn on_virtual_host(stats: &Stats, host: &mut VirtualHost, _: Limits) {
        for cluster in &stats.virtual_clusters {
            let method = cluster.method.iter().filter(|method| !method.is_empty());
            let method = method.map(|method| header(":method", MatchPattern::Exact(method.to_uppercase())));
            let headers = method.chain([header(":path", like(&cluster.pattern))]).collect();
            // Dots part the name of a statistic.
            host.virtual_clusters.push(VirtualCluster { name: cluster.name.replace('.', "_"), headers });
        }
    }
}

pub(crate) struct AttemptCounts;

impl Feature for AttemptCounts {
    /// In requests; in responses.
    type Ir = [bool; 2];

    fn of_virtual_host(_: &mut RuleCx<'_, '_>, _: &str, options: &VirtualHostOptions) -> Option<[bool; 2]> {
        let asked = [options.include_request_attempt_count, options.include_attempt_count_in_response];
        asked.contains(&Some(true)).then(|| asked.map(Option::unwrap_or_default))
    }

    fn on_virtual_host(ir: &[bool; 2], host: &mut VirtualHost, _: Limits) {
        [host.include_request_attempt_count, host.include_attempt_count_in_response] = *ir;
    }
}
