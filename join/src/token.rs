//! What lets one cluster join once. It carries the fleet's authorities, so its secret goes to that fleet's hub alone.

use std::fmt;
use std::str::FromStr;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use identity::{Credentials, tls};
use prost::Message;
use proto::ClusterId;

use crate::Error;

const PREFIX: &str = "fg1.";

/// A join token. `Display` shows all of it, `Debug` nothing secret.
#[derive(Clone, prost::Message)]
#[prost(skip_debug)]
pub struct Token {
    #[prost(string, tag = "1")]
    pub(crate) fleet: String,
    #[prost(string, tag = "2")]
    pub(crate) cluster: String,
    /// DER.
    #[prost(bytes = "vec", repeated, tag = "3")]
    pub(crate) authorities: Vec<Vec<u8>>,
    /// Last, so that a token which was cut off lacks it.
    #[prost(bytes = "vec", tag = "4")]
    pub(crate) secret: Vec<u8>,
}

impl Token {
    pub(crate) fn new(credentials: &Credentials, cluster: &ClusterId) -> Result<Token, Error> {
        let mut secret = vec![0; 32];
        getrandom::fill(&mut secret)
            .map_err(|error| Error::Final(format!("the system has no randomness: {error}")))?;
        let authorities = tls::certificates(&credentials.issued().authorities)?;
        let authorities = authorities.iter().map(|der| der.to_vec()).collect();
        Ok(Token { fleet: credentials.fleet().to_owned(), cluster: cluster.to_string(), authorities, secret })
    }
}

/// What the registry keeps of a secret.
pub(crate) fn hash(secret: &[u8]) -> String {
    blake3::hash(secret).to_string()
}

impl FromStr for Token {
    type Err = Error;

    fn from_str(text: &str) -> Result<Token, Error> {
        let bytes = text.trim().strip_prefix(PREFIX).and_then(|text| URL_SAFE_NO_PAD.decode(text).ok());
        let token =
            bytes.and_then(|bytes| Token::decode(&*bytes).ok()).filter(|token| !token.secret.is_empty());
        token.ok_or_else(|| {
            Error::Final(
                "the join token is none: give the whole line that `fleetgate cluster join` prints".into(),
            )
        })
    }
}

impl fmt::Display for Token {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{PREFIX}{}", URL_SAFE_NO_PAD.encode(self.encode_to_vec()))
    }
}

impl fmt::Debug for Token {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "a token for cluster {} of fleet {}", self.cluster, self.fleet)
    }
}
