//! Spans of requests, for Zipkin, Datadog or OpenTelemetry.

use envoy_types::pb::envoy::config::trace::v3::tracing::Http;
use envoy_types::pb::envoy::config::trace::v3::tracing::http::ConfigType;
use envoy_types::pb::envoy::config::trace::v3::zipkin_config::CollectorEndpointVersion;
use envoy_types::pb::envoy::config::trace::v3::{
    DatadogConfig, DatadogRemoteConfig, OpenTelemetryConfig, ZipkinConfig,
};
use envoy_types::pb::envoy::extensions::filters::network::http_connection_manager::v3::{
    HttpConnectionManager, http_connection_manager as envoy,
};
use envoy_types::pb::envoy::r#type::tracing::v3::CustomTag;
use envoy_types::pb::envoy::r#type::tracing::v3::custom_tag::{Environment, Header, Literal, Type};
use envoy_types::pb::envoy::r#type::v3::Percent as Sampling;
use envoy_types::pb::google::protobuf::Any;
use envoy_types::util::pack_any;

use super::ListenerFeature;
use super::collector::Collector;
use crate::envoy::{boolean, go_duration};
use crate::features::values::{check_given, check_header, one_of};
use crate::model::Percent;
use crate::model::options::connection_manager::{
    Datadog, OpenTelemetry, TRACERS, Tracing, Zipkin, ZipkinVersion,
};
use crate::model::options::shared::UpstreamRef;
use crate::resolve::RuleCx;
use crate::resolve::backend_ref::Speak;

impl ListenerFeature for envoy::Tracing {
    fn on_connection_manager(&self, manager: &mut HttpConnectionManager) {
        manager.tracing = Some(self.clone());
    }
}

pub(super) fn read(
    cx: &mut RuleCx<'_, '_>,
    field: &str,
    own: &Tracing,
    gateway: &str,
) -> Option<envoy::Tracing> {
    let custom_tags = tags(cx, field, own);
    let [of_zipkin, of_datadog, of_otlp] = TRACERS.map(|name| format!("{field}.{name}"));
    let tracers = [
        own.zipkin_config.as_ref().map(|own| ("zipkin", zipkin(cx, &of_zipkin, own))),
        own.datadog_config.as_ref().map(|own| ("datadog", datadog(cx, &of_datadog, own))),
        own.open_telemetry_config.as_ref().map(|own| ("opentelemetry", otlp(cx, &of_otlp, own, gateway))),
    ];
    let (name, config) = one_of(cx, field, TRACERS, tracers)?;
    let config_type = Some(ConfigType::TypedConfig(config?));
    let sampling = |share: Percent| Sampling { value: f64::from(share.millionths) / 10_000.0 };
    Some(envoy::Tracing {
        provider: Some(Http { name: format!("envoy.tracers.{name}"), config_type }),
        client_sampling: own.trace_percentages.client_sample_percentage.map(sampling),
        random_sampling: own.trace_percentages.random_sample_percentage.map(sampling),
        overall_sampling: own.trace_percentages.overall_sample_percentage.map(sampling),
        verbose: own.verbose,
        custom_tags,
        ..envoy::Tracing::default()
    })
}

fn tags(cx: &mut RuleCx<'_, '_>, field: &str, own: &Tracing) -> Vec<CustomTag> {
    let mut tags = Vec::new();
    let mut add = |tag: &str, of| tags.push(CustomTag { tag: tag.to_owned(), r#type: Some(of) });
    for (index, name) in own.request_headers_for_tags.iter().enumerate() {
        check_header(cx, format!("{field}.requestHeadersForTags[{index}]"), name);
        add(name, Type::RequestHeader(Header { name: name.clone(), ..Header::default() }));
    }
    for (index, one) in own.environment_variables_for_tags.iter().cloned().enumerate() {
        check_given(cx, format!("{field}.environmentVariablesForTags[{index}].tag"), &one.tag);
        check_given(cx, format!("{field}.environmentVariablesForTags[{index}].name"), &one.name);
        add(&one.tag, Type::Environment(Environment { name: one.name, default_value: one.default_value }));
    }
    for (index, one) in own.literals_for_tags.iter().enumerate() {
        check_given(cx, format!("{field}.literalsForTags[{index}].tag"), &one.tag);
        check_given(cx, format!("{field}.literalsForTags[{index}].value"), &one.value);
        add(&one.tag, Type::Literal(Literal { value: one.value.clone() }));
    }
    tags
}

fn collector(
    cx: &mut RuleCx<'_, '_>,
    field: &str,
    (upstream, cluster): (&Option<UpstreamRef>, &Option<String>),
    speak: Speak,
) -> Option<Collector> {
    let names = ["collectorUpstreamRef", "clusterName"];
    let [by_reference, by_name] = names.map(|name| format!("{field}.{name}"));
    let found = [
        upstream.as_ref().map(|upstream| Collector::of(cx, &by_reference, &upstream.reference(), speak)),
        cluster.as_ref().map(|name| Collector::named(cx, &by_name, name, speak)),
    ];
    one_of(cx, field, names, found)?
}

fn zipkin(cx: &mut RuleCx<'_, '_>, field: &str, own: &Zipkin) -> Option<Any> {
    check_given(cx, format!("{field}.collectorEndpoint"), &own.collector_endpoint);
    let collector = collector(cx, field, (&own.collector_upstream_ref, &own.cluster_name), Speak::Http)?;
    let version = match own.collector_endpoint_version {
        ZipkinVersion::HttpJson => CollectorEndpointVersion::HttpJson,
        ZipkinVersion::HttpProto => CollectorEndpointVersion::HttpProto,
    };
    Some(pack_any(ZipkinConfig {
        collector_cluster: collector.cluster,
        collector_hostname: collector.host,
        collector_endpoint: own.collector_endpoint.clone(),
        collector_endpoint_version: version.into(),
        trace_id_128bit: own.trace_id128bit,
        shared_span_context: boolean(own.shared_span_context),
        ..ZipkinConfig::default()
    }))
}

fn datadog(cx: &mut RuleCx<'_, '_>, field: &str, own: &Datadog) -> Option<Any> {
    check_given(cx, format!("{field}.serviceName"), &own.service_name);
    let collector = collector(cx, field, (&own.collector_upstream_ref, &own.cluster_name), Speak::Http)?;
    let polling_interval = go_duration(own.remote_config.polling_interval);
    Some(pack_any(DatadogConfig {
        collector_cluster: collector.cluster,
        collector_hostname: own.collector_hostname.clone().unwrap_or(collector.host),
        service_name: own.service_name.clone(),
        remote_config: (!own.remote_config.disabled).then_some(DatadogRemoteConfig { polling_interval }),
    }))
}

fn otlp(cx: &mut RuleCx<'_, '_>, field: &str, own: &OpenTelemetry, gateway: &str) -> Option<Any> {
    let collector = collector(cx, field, (&own.collector_upstream_ref, &own.cluster_name), Speak::Grpc)?;
    let (grpc_service, service_name) = (Some(collector.grpc()), gateway.to_owned());
    Some(pack_any(OpenTelemetryConfig { grpc_service, service_name, ..OpenTelemetryConfig::default() }))
}
