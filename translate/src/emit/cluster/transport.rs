//! What a cluster's connections begin with: a header of the PROXY protocol, then TLS.

use envoy_types::pb::envoy::config::cluster::v3::Cluster;
use envoy_types::pb::envoy::config::cluster::v3::cluster::TransportSocketMatch;
use envoy_types::pb::envoy::config::core::v3::api_config_source::ApiType;
use envoy_types::pb::envoy::config::core::v3::config_source::ConfigSourceSpecifier;
use envoy_types::pb::envoy::config::core::v3::data_source::Specifier;
use envoy_types::pb::envoy::config::core::v3::grpc_service::{EnvoyGrpc, TargetSpecifier};
use envoy_types::pb::envoy::config::core::v3::transport_socket::ConfigType;
use envoy_types::pb::envoy::config::core::v3::{
    ApiConfigSource, ApiVersion, ConfigSource, DataSource, GrpcService, Metadata, ProxyProtocolConfig,
    TransportSocket,
};
use envoy_types::pb::envoy::extensions::transport_sockets::proxy_protocol::v3::ProxyProtocolUpstreamTransport;
use envoy_types::pb::envoy::extensions::transport_sockets::raw_buffer::v3::RawBuffer;
use envoy_types::pb::envoy::extensions::transport_sockets::tls::v3::common_tls_context::{
    CombinedCertificateValidationContext, ValidationContextType,
};
use envoy_types::pb::envoy::extensions::transport_sockets::tls::v3::subject_alt_name_matcher::SanType;
use envoy_types::pb::envoy::extensions::transport_sockets::tls::v3::{
    CertificateValidationContext, CommonTlsContext, SdsSecretConfig, SubjectAltNameMatcher, TlsParameters,
    UpstreamTlsContext,
};
use envoy_types::pb::envoy::r#type::matcher::v3::StringMatcher;
use envoy_types::pb::envoy::r#type::matcher::v3::string_matcher::MatchPattern;
use envoy_types::pb::google::protobuf::{Any, Struct, Value, value};
use envoy_types::util::pack_any;
use proto::ResourceKey;

use crate::backends::tls::{Identity, SIDECAR, Subject, Tls, Trust};
use crate::cx::Cx;
use crate::emit::secret;
use crate::envoy::inline;
use crate::ir::UpstreamProtocol;
use crate::model::upstream::{ProtocolSelection, SslParameters, TlsVersion, UpstreamSpec};

pub(super) fn write(
    cluster: &mut Cluster,
    gateway: &ResourceKey,
    spec: &UpstreamSpec,
    tls: Option<&Tls>,
    protocol: UpstreamProtocol,
    cx: &Cx<'_>,
) {
    let Some(tls) = tls else {
        cluster.transport_socket = announced(spec, None);
        return;
    };
    let alpn = match protocol {
        _ if !tls.alpn.is_empty() => tls.alpn.clone(),
        // Envoy offers that of each connection.
        _ if spec.protocol_selection == ProtocolSelection::UseDownstreamProtocol => Vec::new(),
        UpstreamProtocol::Http1 => vec!["http/1.1".to_owned()],
        UpstreamProtocol::Http2 => vec!["h2".to_owned()],
        _ => Vec::new(),
    };
    let asking_for =
        |name: &str| announced(spec, Some(socket("tls", pack_any(context(gateway, tls, name, &alpn, cx)))));
    cluster.transport_socket = asking_for(&tls.server_name);
    let own = |name: &String| TransportSocketMatch {
        name: name.clone(),
        r#match: Some(mark(name)),
        transport_socket: asking_for(name),
    };
    cluster.transport_socket_matches = tls.own_names.iter().map(own).collect();
}

/// Has an endpoint asked for a server name of its own.
pub(crate) fn metadata(server_name: &str) -> Metadata {
    let filter_metadata = [("envoy.transport_socket_match".to_owned(), mark(server_name))].into();
    Metadata { filter_metadata, ..Metadata::default() }
}

fn mark(server_name: &str) -> Struct {
    let name = Value { kind: Some(value::Kind::StringValue(server_name.to_owned())) };
    Struct { fields: [("sni".to_owned(), name)].into() }
}

fn socket(name: &str, config: Any) -> TransportSocket {
    TransportSocket {
        name: format!("envoy.transport_sockets.{name}"),
        config_type: Some(ConfigType::TypedConfig(config)),
    }
}

/// A socket behind the PROXY protocol, if that is asked for.
fn announced(spec: &UpstreamSpec, inner: Option<TransportSocket>) -> Option<TransportSocket> {
    let Some(version) = spec.proxy_protocol_version else { return inner };
    let transport = ProxyProtocolUpstreamTransport {
        config: Some(ProxyProtocolConfig { version: version as i32, ..ProxyProtocolConfig::default() }),
        transport_socket: inner.or_else(|| Some(socket("raw_buffer", pack_any(RawBuffer {})))),
        ..ProxyProtocolUpstreamTransport::default()
    };
    Some(socket("upstream_proxy_protocol", pack_any(transport)))
}

fn context(
    gateway: &ResourceKey,
    tls: &Tls,
    server_name: &str,
    alpn: &[String],
    cx: &Cx<'_>,
) -> UpstreamTlsContext {
    let identity = tls.identity.iter().map(|identity| match identity {
        Identity::Secret(key) => secret::by_name(gateway, key, cx),
        Identity::Sidecar(name) => of_sidecar(name),
    });
    UpstreamTlsContext {
        sni: server_name.to_owned(),
        allow_renegotiation: tls.allow_renegotiation,
        common_tls_context: Some(CommonTlsContext {
            alpn_protocols: alpn.to_vec(),
            tls_params: tls.parameters.as_ref().map(parameters),
            tls_certificate_sds_secret_configs: identity.collect(),
            validation_context_type: tls.trust.as_ref().map(|trust| validation(trust, &tls.subjects)),
            ..CommonTlsContext::default()
        }),
        ..UpstreamTlsContext::default()
    }
}

fn parameters(given: &SslParameters) -> TlsParameters {
    let (lowest, highest) = (given.minimum_protocol_version, given.maximum_protocol_version);
    // As a client Envoy goes up to 1.2 unless it is told more.
    let highest = if lowest == TlsVersion::V13 { lowest } else { highest };
    TlsParameters {
        tls_minimum_protocol_version: lowest as i32,
        tls_maximum_protocol_version: highest as i32,
        cipher_suites: given.cipher_suites.clone(),
        ecdh_curves: given.ecdh_curves.clone(),
        ..TlsParameters::default()
    }
}

fn validation(trust: &Trust, subjects: &[Subject]) -> ValidationContextType {
    let context = |trusted_ca| CertificateValidationContext {
        trusted_ca,
        match_typed_subject_alt_names: subjects.iter().map(matcher).collect(),
        ..CertificateValidationContext::default()
    };
    match trust {
        Trust::Pem(pem) => ValidationContextType::ValidationContext(context(Some(inline(pem)))),
        Trust::File(path) => {
            let file =
                DataSource { specifier: Some(Specifier::Filename(path.clone())), ..DataSource::default() };
            ValidationContextType::ValidationContext(context(Some(file)))
        }
        Trust::Sidecar(name) => {
            ValidationContextType::CombinedValidationContext(CombinedCertificateValidationContext {
                default_validation_context: Some(context(None)),
                validation_context_sds_secret_config: Some(of_sidecar(name)),
                ..Default::default()
            })
        }
    }
}

fn matcher(subject: &Subject) -> SubjectAltNameMatcher {
    let (kind, name) = match subject {
        Subject::Dns(name) => (SanType::Dns, name),
        Subject::Uri(uri) => (SanType::Uri, uri),
        Subject::Address(address) => (SanType::IpAddress, address),
    };
    let exact =
        StringMatcher { match_pattern: Some(MatchPattern::Exact(name.clone())), ..StringMatcher::default() };
    SubjectAltNameMatcher { san_type: kind.into(), matcher: Some(exact), ..SubjectAltNameMatcher::default() }
}

fn of_sidecar(name: &str) -> SdsSecretConfig {
    let sidecar = EnvoyGrpc { cluster_name: SIDECAR.to_owned(), ..EnvoyGrpc::default() };
    let api = ApiConfigSource {
        api_type: ApiType::Grpc.into(),
        transport_api_version: ApiVersion::V3.into(),
        grpc_services: vec![GrpcService {
            target_specifier: Some(TargetSpecifier::EnvoyGrpc(sidecar)),
            ..Default::default()
        }],
        set_node_on_first_message_only: true,
        ..ApiConfigSource::default()
    };
    let source = ConfigSource {
        resource_api_version: ApiVersion::V3.into(),
        config_source_specifier: Some(ConfigSourceSpecifier::ApiConfigSource(api)),
        ..ConfigSource::default()
    };
    SdsSecretConfig { name: name.to_owned(), sds_config: Some(source) }
}
