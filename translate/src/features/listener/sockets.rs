//! A listener's sockets: options of the kernel, buffers, threads, statistics.

use envoy_types::pb::envoy::config::core::v3::socket_option::Value;
use envoy_types::pb::envoy::config::core::v3::transport_socket::ConfigType;
use envoy_types::pb::envoy::config::core::v3::{self as envoy, TransportSocket};
use envoy_types::pb::envoy::config::listener::v3::Listener;
use envoy_types::pb::envoy::config::listener::v3::listener::ConnectionBalanceConfig;
use envoy_types::pb::envoy::config::listener::v3::listener::connection_balance_config::{
    BalanceType, ExactBalance,
};
use envoy_types::pb::envoy::extensions::transport_sockets::raw_buffer::v3::RawBuffer;
use envoy_types::pb::envoy::extensions::transport_sockets::tcp_stats::v3::Config;
use envoy_types::util::pack_any;

use super::ListenerFeature;
use crate::envoy::uint32;
use crate::features::values::one_of;
use crate::model::options::listener::{ConnectionBalance, SocketOption};
use crate::resolve::RuleCx;

impl ListenerFeature for Vec<SocketOption> {
    fn check(&self, cx: &mut RuleCx<'_, '_>, field: &str) {
        for (index, option) in self.iter().enumerate() {
            one_of(cx, &format!("{field}[{index}]"), ["intValue", "bufValue"], values(option));
        }
    }

    fn on_listener(&self, listener: &mut Listener) {
        listener.socket_options.extend(self.iter().map(|option| envoy::SocketOption {
            description: option.description.clone(),
            level: option.level.0,
            name: option.name.0,
            state: option.state as i32,
            value: values(option).into_iter().flatten().next(),
            ..envoy::SocketOption::default()
        }));
    }
}

fn values(option: &SocketOption) -> [Option<Value>; 2] {
    [
        option.int_value.map(|number| Value::IntValue(number.0)),
        option.buf_value.clone().map(|bytes| Value::BufValue(bytes.0)),
    ]
}

/// Bytes of a connection.
pub(super) struct BufferLimit(pub(super) u32);

impl ListenerFeature for BufferLimit {
    fn on_listener(&self, listener: &mut Listener) {
        listener.per_connection_buffer_limit_bytes = uint32(Some(self.0));
    }
}

impl ListenerFeature for ConnectionBalance {
    fn on_listener(&self, listener: &mut Listener) {
        let balance_type = Some(BalanceType::ExactBalance(ExactBalance {}));
        listener.connection_balance_config =
            self.exact_balance.as_ref().map(|_| ConnectionBalanceConfig { balance_type });
    }
}

pub(super) struct TcpStats;

impl ListenerFeature for TcpStats {
    fn on_listener(&self, listener: &mut Listener) {
        let socket = |name: &str, config| TransportSocket {
            name: format!("envoy.transport_sockets.{name}"),
            config_type: Some(ConfigType::TypedConfig(config)),
        };
        for chain in &mut listener.filter_chains {
            let inner =
                chain.transport_socket.take().unwrap_or_else(|| socket("raw_buffer", pack_any(RawBuffer {})));
            let config = Config { transport_socket: Some(inner), update_period: None };
            chain.transport_socket = Some(socket("tcp_stats", pack_any(config)));
        }
    }
}
