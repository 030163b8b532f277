//! Parts of Envoy's messages that many of them have.

pub(crate) mod ordered;

use envoy_types::pb::envoy::config::core::v3::address::Address as AddressKind;
use envoy_types::pb::envoy::config::core::v3::config_source::ConfigSourceSpecifier;
use envoy_types::pb::envoy::config::core::v3::data_source::Specifier;
use envoy_types::pb::envoy::config::core::v3::socket_address::PortSpecifier;
use envoy_types::pb::envoy::config::core::v3::{
    Address, AggregatedConfigSource, ApiVersion, ConfigSource, DataSource, SocketAddress,
};
use envoy_types::pb::google::protobuf::{BoolValue, Duration, UInt32Value};
use prost::Message;
use proto::{Put, XdsKey};

/// A message as a piece of a scope.
pub(crate) fn put(key: XdsKey, message: &impl Message) -> Put {
    Put::new(key, message.encode_to_vec())
}

/// "From this same stream". The bytes must never change between versions: Envoy takes another
/// ConfigSource for another subscription.
pub(crate) fn ads() -> ConfigSource {
    ConfigSource {
        resource_api_version: ApiVersion::V3.into(),
        config_source_specifier: Some(ConfigSourceSpecifier::Ads(AggregatedConfigSource {})),
        ..Default::default()
    }
}

/// Text that stands in the message itself.
pub(crate) fn inline(text: &str) -> DataSource {
    DataSource { specifier: Some(Specifier::InlineString(text.to_owned())), ..DataSource::default() }
}

/// A TCP address.
pub(crate) fn socket_address(address: &str, port: u16) -> Address {
    Address {
        address: Some(AddressKind::SocketAddress(SocketAddress {
            address: address.to_owned(),
            port_specifier: Some(PortSpecifier::PortValue(u32::from(port))),
            ..Default::default()
        })),
    }
}

/// A duration in protobuf form.
pub(crate) fn duration(duration: std::time::Duration) -> Duration {
    Duration {
        seconds: i64::try_from(duration.as_secs()).unwrap_or(i64::MAX),
        nanos: i32::try_from(duration.subsec_nanos()).unwrap_or(0),
    }
}

/// A duration that may be unset.
pub(crate) fn go_duration(value: Option<impl Into<std::time::Duration>>) -> Option<Duration> {
    value.map(|value| duration(value.into()))
}

/// A truth value that may be unset.
pub(crate) fn boolean(value: Option<bool>) -> Option<BoolValue> {
    value.map(|value| BoolValue { value })
}

/// A number that may be unset.
pub(crate) fn uint32(value: Option<impl Into<u32>>) -> Option<UInt32Value> {
    value.map(|value| UInt32Value { value: value.into() })
}
