//! TLS 1.3 with ring, of PEM.

use std::sync::Arc;

use rustls::crypto::CryptoProvider;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject};
use rustls::server::WebPkiClientVerifier;
use rustls::{ClientConfig, ConfigBuilder, RootCertStore, ServerConfig, WantsVerifier};

use crate::authority::Issued;
use crate::error::{Error, invalid};

/// Whom a server lets in. A certificate that is shown must be of its authorities either way.
#[derive(Clone, Copy)]
pub enum Clients {
    /// Those with a certificate.
    Certified,
    /// Those without one, too.
    Any,
}

/// A server that shows this certificate.
///
/// # Errors
/// If a part is not PEM, or the key is not that of the certificate.
pub fn server(issued: &Issued, clients: Clients) -> Result<ServerConfig, Error> {
    let roots = roots(certificates(&issued.authorities)?)?;
    let verifier = WebPkiClientVerifier::builder_with_provider(roots, provider());
    let verifier = match clients {
        Clients::Certified => verifier,
        Clients::Any => verifier.allow_unauthenticated(),
    };
    Ok(ServerConfig::builder_with_provider(provider())
        .with_protocol_versions(&[&rustls::version::TLS13])?
        .with_client_cert_verifier(verifier.build().map_err(|error| invalid(format!("ca.crt: {error}")))?)
        .with_single_cert(certificates(&issued.chain)?, key(issued)?)?)
}

/// A client that shows this certificate.
///
/// # Errors
/// As [`server`].
pub fn client(issued: &Issued) -> Result<ClientConfig, Error> {
    Ok(client_builder()?
        .with_root_certificates(roots(certificates(&issued.authorities)?)?)
        .with_client_auth_cert(certificates(&issued.chain)?, key(issued)?)?)
}

/// A client without a certificate that trusts these authorities.
///
/// # Errors
/// If one is no certificate.
pub fn anonymous(authorities: Vec<CertificateDer<'static>>) -> Result<ClientConfig, Error> {
    Ok(client_builder()?.with_root_certificates(roots(authorities)?).with_no_client_auth())
}

/// The certificates in a text.
///
/// # Errors
/// If it is not PEM.
pub fn certificates(pem: &str) -> Result<Vec<CertificateDer<'static>>, Error> {
    let read: Result<_, _> = CertificateDer::pem_slice_iter(pem.as_bytes()).collect();
    read.map_err(|_| invalid("a certificate in tls.crt or ca.crt is not PEM"))
}

pub(crate) fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

pub(crate) fn client_builder() -> Result<ConfigBuilder<ClientConfig, WantsVerifier>, Error> {
    Ok(ClientConfig::builder_with_provider(provider()).with_protocol_versions(&[&rustls::version::TLS13])?)
}

pub(crate) fn roots(authorities: Vec<CertificateDer<'static>>) -> Result<Arc<RootCertStore>, Error> {
    let mut roots = RootCertStore::empty();
    for authority in authorities {
        roots.add(authority)?;
    }
    Ok(Arc::new(roots))
}

fn key(issued: &Issued) -> Result<PrivateKeyDer<'static>, Error> {
    PrivateKeyDer::from_pem_slice(issued.key.as_bytes())
        .map_err(|_| invalid("tls.key is no private key in PEM"))
}
