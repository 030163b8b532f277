//! What can be wrong with credentials.

use std::path::PathBuf;

/// A sentence for the user. None has a private key in it.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A file or directory cannot be read or written.
    #[error("cannot use {0}: {1}")]
    Io(PathBuf, std::io::Error),
    /// A file, a name or an address is not what it has to be.
    #[error("{0}")]
    Invalid(String),
    /// A certificate or its key cannot be made.
    #[error("cannot make a certificate: {0}")]
    Certificate(#[from] rcgen::Error),
    /// TLS does not take a certificate or its key.
    #[error("TLS does not take tls.crt, tls.key and ca.crt: {0}")]
    Tls(#[from] rustls::Error),
    /// A key for NATS is none.
    #[error("a key for NATS cannot be used: {0}")]
    Nkey(#[from] nkeys::error::Error),
}

pub(crate) fn invalid(sentence: impl Into<String>) -> Error {
    Error::Invalid(sentence.into())
}
