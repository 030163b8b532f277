//! TLS to an Upstream.

use super::ObjectRef;
use crate::model::{api, api_enums, at_most_one};

api! {
    #[serde(default)]
    #[schemars(transform = at_most_one(&["secretRef", "sslFiles", "sds"]))]
    struct SslConfig {
        /// A Secret: ca.crt verifies the hosts, tls.crt and tls.key are shown to them.
        secret_ref: Option<ObjectRef>,
        ssl_files: Option<SslFiles>,
        /// Certificates of the proxy's Istio sidecar.
        sds: Option<Sds>,
        /// The name that hosts are asked for.
        sni: String,
        /// A certificate must have one of these DNS names, URIs or addresses.
        verify_subject_alt_name: Vec<String>,
        parameters: Option<SslParameters>,
        alpn_protocols: Vec<String>,
        allow_renegotiation: bool,
        /// Show no certificate, even if there is one.
        one_way_tls: bool,
    }

    struct SslFiles {
        /// A file of the proxy with the CA certificates, such as /etc/ssl/certs/ca-certificates.crt.
        root_ca: Option<String>,
    }

    struct Sds {
        /// 127.0.0.1:8234, if anything.
        target_uri: Option<String>,
        /// gateway_proxy_sds, if anything.
        cluster_name: Option<String>,
        /// Istio's is istio_server_cert.
        certificates_secret_name: Option<String>,
        /// Istio's is istio_validation_context.
        validation_context_name: Option<String>,
    }

    #[serde(default)]
    struct SslParameters {
        minimum_protocol_version: TlsVersion,
        maximum_protocol_version: TlsVersion,
        cipher_suites: Vec<String>,
        ecdh_curves: Vec<String>,
    }
}

api_enums! {
    enum TlsVersion {
        TlsAuto,
        #[serde(rename = "TLSv1_0")] V10,
        #[serde(rename = "TLSv1_1")] V11,
        #[serde(rename = "TLSv1_2")] V12,
        #[serde(rename = "TLSv1_3")] V13,
    }
}
