//! What a certificate says. Nothing here verifies one.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use rcgen::PublicKeyData;
use serde::{Deserialize, Serialize};
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{ASN1Time, FromDer, X509Certificate};

use crate::error::{Error, invalid};
use crate::tls::certificates;

/// Where all our SPIFFE IDs begin (<https://spiffe.io/docs/latest/spiffe-about/>).
pub const SPIFFE: &str = "spiffe://fleetgate.dev/";

/// What follows [`SPIFFE`] in the ID of a certificate (DER); none unless it has exactly one of ours.
pub fn spiffe_path(der: &[u8]) -> Option<String> {
    let (_, certificate) = X509Certificate::from_der(der).ok()?;
    let names = certificate.subject_alternative_name().ok()??;
    let mut paths = names.value.general_names.iter().filter_map(|name| match name {
        GeneralName::URI(uri) => uri.strip_prefix(SPIFFE),
        _ => None,
    });
    paths.next().filter(|_| paths.next().is_none()).map(str::to_owned)
}

/// The hash of a public key: the same in all certificates for that key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyId(String);

impl KeyId {
    pub(crate) fn of(key: &impl PublicKeyData) -> KeyId {
        KeyId(blake3::hash(key.der_bytes()).to_string())
    }

    /// That of the key in a certificate (DER).
    pub fn of_certificate(der: &[u8]) -> Option<KeyId> {
        let (_, certificate) = X509Certificate::from_der(der).ok()?;
        Some(KeyId(blake3::hash(&certificate.public_key().subject_public_key.data).to_string()))
    }
}

/// When all certificates of a chain are valid.
#[derive(Clone, Copy)]
pub(crate) struct Validity {
    start: SystemTime,
    pub(crate) end: SystemTime,
}

impl Validity {
    pub(crate) fn of(chain: &str) -> Result<Validity, Error> {
        let time =
            |time: ASN1Time| UNIX_EPOCH + Duration::from_secs(time.timestamp().try_into().unwrap_or(0));
        let chain = certificates(chain)?;
        let each = chain.iter().filter_map(|der| X509Certificate::from_der(der).ok());
        each.map(|(_, one)| Validity {
            start: time(one.validity.not_before),
            end: time(one.validity.not_after),
        })
        .reduce(|one, other| Validity { start: one.start.max(other.start), end: one.end.min(other.end) })
        .ok_or_else(|| invalid("tls.crt has no certificate in PEM"))
    }

    pub(crate) fn left(self, now: SystemTime) -> Duration {
        self.end.duration_since(now).unwrap_or_default()
    }

    /// True in the last of so many equal parts of it, and after it.
    pub(crate) fn is_in_last(self, parts: u32, now: SystemTime) -> bool {
        self.left(now) <= self.left(self.start) / parts
    }
}
