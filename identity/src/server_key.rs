//! A server that another party's authority vouches for. No private key travels either way.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use rcgen::{CertificateParams, ExtendedKeyUsagePurpose, KeyPair, PublicKeyData, SubjectPublicKeyInfo};
use rustls::ServerConfig;

use crate::tls::{self, Clients};
use crate::{Authority, Error, Issued};

/// The key of such a server; it is kept in memory only.
pub struct ServerKey(KeyPair);

impl ServerKey {
    /// A new one.
    ///
    /// # Errors
    /// If the system has no randomness.
    pub fn new() -> Result<ServerKey, Error> {
        Ok(ServerKey(KeyPair::generate()?))
    }

    /// What [`Authority::vouch`] takes: SubjectPublicKeyInfo, DER.
    pub fn public(&self) -> Vec<u8> {
        self.0.subject_public_key_info()
    }

    /// An HTTP/2 server that shows `chain`, for clients of these authorities only.
    ///
    /// # Errors
    /// If a part is not PEM, or the chain is for another key.
    pub fn server(&self, chain: String, authorities: String) -> Result<Arc<ServerConfig>, Error> {
        let mut server =
            tls::server(&Issued { chain, key: self.0.serialize_pem(), authorities }, Clients::Certified)?;
        server.alpn_protocols = vec![b"h2".to_vec()];
        Ok(Arc::new(server))
    }
}

impl Authority {
    /// The chain, PEM, by which a key is the server of this name for so long. It is no client by it.
    ///
    /// # Errors
    /// If the key or the name is none.
    pub fn vouch(&self, name: &str, public_key: &[u8], valid: Duration) -> Result<String, Error> {
        let (mut params, now) = (CertificateParams::new([name.to_owned()])?, SystemTime::now());
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
        self.sign(
            "fleetgate xDS server",
            params,
            &SubjectPublicKeyInfo::from_der(public_key)?,
            now..now + valid,
        )
    }
}
