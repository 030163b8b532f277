//! `options` of a ListenerOption.

use super::PLUGINS;
use super::access_log::AccessLogs;
use super::shared::Empty;
use crate::model::{Base64, Fields, Int64, Within, api, api_enums};

api! {
    #[serde(default)]
    struct ListenerOptions {
        /// Logs of requests, and of connections that TCPRoutes and TLSRoutes take.
        access_logging_service: Option<AccessLogs>,
        /// Logs of all connections, also of those that no listener takes.
        listener_access_logging_service: Option<AccessLogs>,
        /// 32768 if unset.
        per_connection_buffer_limit_bytes: Option<u32>,
        /// Connections begin with a header of the PROXY protocol, version 1 or 2.
        proxy_protocol: Option<ProxyProtocol>,
        socket_options: Vec<SocketOption>,
        connection_balance_config: Option<ConnectionBalance>,
        /// Statistics of the kernel's TCP.
        tcp_stats: bool,
    }

    #[serde(default)]
    struct ProxyProtocol {
        rules: Vec<TlvRule>,
        /// Only where all clients are trusted: each can claim any address.
        allow_requests_without_proxy_protocol: bool,
    }

    /// Keeps a value of the header as metadata of the connection.
    struct TlvRule {
        #[serde(default)]
        tlv_type: Within<0, 255>,
        on_tlv_present: MetadataKey,
    }

    struct MetadataKey {
        #[serde(default)]
        metadata_namespace: String,
        key: String,
    }

    /// Arguments of setsockopt(2).
    #[serde(default)]
    struct SocketOption {
        description: String,
        level: Int64,
        name: Int64,
        int_value: Option<Int64>,
        buf_value: Option<Base64>,
        state: SocketState,
    }

    struct ConnectionBalance {
        /// All threads of a proxy get equally many connections.
        exact_balance: Option<Empty>,
    }
}

api_enums! {
    #[allow(clippy::enum_variant_names)]
    enum SocketState { StatePrebind, StateBound, StateListening }
}

impl Fields for ListenerOptions {
    const UNSUPPORTED: &'static [(&'static str, &'static str)] = &[(PLUGINS, "extensions")];
}
