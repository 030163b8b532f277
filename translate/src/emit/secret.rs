//! A certificate for SDS, without its private key.

use base64::Engine as _;
use envoy_types::pb::envoy::config::core::v3::data_source::Specifier;
use envoy_types::pb::envoy::config::core::v3::{
    ApiConfigSource, ApiVersion, BackoffStrategy, ConfigSource, DataSource, GrpcService, RetryPolicy,
    api_config_source::ApiType,
    config_source::ConfigSourceSpecifier,
    grpc_service::{EnvoyGrpc, TargetSpecifier},
};
use envoy_types::pb::envoy::extensions::transport_sockets::tls::v3::secret::Type;
use envoy_types::pb::envoy::extensions::transport_sockets::tls::v3::{
    SdsSecretConfig, Secret as EnvoySecret, TlsCertificate,
};
use envoy_types::pb::google::protobuf::Duration;
use proto::{ContentHash, Kind, PrivateKeyRef, ResourceKey, XdsKey, XdsKind};

use super::{ads, put};
use crate::cx::{Cx, Output};
use crate::ir::{Value, names};
use crate::model::{KeyState, Secret};

const PREFIX: &str = "secret/";

/// Name of the SDS resource of a Secret, for the proxies of a Gateway.
fn name(gateway: &ResourceKey, secret: &ResourceKey) -> String {
    format!("{PREFIX}{}", names::object(&gateway.cluster, secret))
}

/// A Secret's certificate, to be asked for by SDS.
pub(crate) fn by_name(gateway: &ResourceKey, secret: &ResourceKey, cx: &Cx<'_>) -> SdsSecretConfig {
    let source = if cx.env().direct { agent() } else { ads() };
    SdsSecretConfig { name: name(gateway, secret), sds_config: Some(source) }
}

/// Delta SDS at the cluster of the bootstrap that leads to the agent.
fn agent() -> ConfigSource {
    // Envoy's own default backs off to 30 s: too long for an agent that restarted.
    let [base_interval, max_interval] = [1, 2].map(|seconds| Some(Duration { seconds, nanos: 0 }));
    let retry_back_off = Some(BackoffStrategy { base_interval, max_interval });
    let retry_policy = Some(RetryPolicy { retry_back_off, ..RetryPolicy::default() });
    let agent = EnvoyGrpc { cluster_name: "xds_cluster".to_owned(), retry_policy, ..EnvoyGrpc::default() };
    let api = ApiConfigSource {
        api_type: ApiType::DeltaGrpc.into(),
        transport_api_version: ApiVersion::V3.into(),
        grpc_services: vec![GrpcService {
            target_specifier: Some(TargetSpecifier::EnvoyGrpc(agent)),
            ..GrpcService::default()
        }],
        set_node_on_first_message_only: true,
        ..ApiConfigSource::default()
    };
    ConfigSource { config_source_specifier: Some(ConfigSourceSpecifier::ApiConfigSource(api)), ..ads() }
}

/// The Secret that a name was made of.
pub(crate) fn secret_of(gateway: &ResourceKey, name: &str) -> Option<ResourceKey> {
    names::object_of(&gateway.cluster, Kind::SECRET, name.strip_prefix(PREFIX)?)
}

pub(crate) fn compute(gateway: &ResourceKey, key: &ResourceKey, cx: &mut Cx<'_>) -> Output {
    let mut output = Output::of(Value::Absent);
    let Some(secret) = cx.object::<Secret>(key) else { return output };
    // Of one that cannot be read the proxies that have it keep it.
    if ![KeyState::Valid, KeyState::Unread].contains(&secret.private_key.state) {
        return output;
    }
    let chain = secret.data.get("tls.crt").map(|text| text.as_bytes()).unwrap_or_default();
    let Ok(chain) = base64::engine::general_purpose::STANDARD.decode(chain) else { return output };
    let certificate = ContentHash::of(&chain);
    let message = EnvoySecret {
        name: name(gateway, key),
        r#type: Some(Type::TlsCertificate(TlsCertificate {
            certificate_chain: Some(DataSource {
                specifier: Some(Specifier::InlineBytes(chain)),
                ..Default::default()
            }),
            ..TlsCertificate::default()
        })),
    };
    let mut piece = put(XdsKey::new(gateway.clone(), XdsKind::Secret, name(gateway, key)), &message);
    piece.private_key = Some(PrivateKeyRef { secret: key.clone(), certificate });
    output.puts.push(piece);
    output
}
