//! A certificate authority: that of a fleet, or that of the proxies of one cluster.

use std::ops::Range;
use std::time::{Duration, SystemTime};

use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, IsCa, Issuer, KeyPair, KeyUsagePurpose,
    PublicKeyData,
};

use crate::certificate::KeyId;
use crate::error::{Error, invalid};
use crate::tls::certificates;

/// How long the authority itself is valid.
pub(crate) const AUTHORITY: Duration = Duration::from_secs(10 * 365 * 24 * 60 * 60);
/// Clocks of other machines may be this much behind.
const SKEW: Duration = Duration::from_secs(60 * 60);

/// A certificate, its private key, and what its peer is verified with; all PEM.
#[derive(Clone)]
pub struct Issued {
    /// The certificate, then those that lead to the authority.
    pub chain: String,
    /// The private key.
    pub key: String,
    /// The authorities to trust.
    pub authorities: String,
}

impl Issued {
    /// True if the private key is that of the certificate.
    pub fn has_key(&self) -> bool {
        KeyPair::from_pem(&self.key).is_ok_and(|key| is_for(&self.chain, &key))
    }
}

fn is_for(chain: &str, key: &KeyPair) -> bool {
    let certified = certificates(chain).ok().and_then(|chain| KeyId::of_certificate(chain.first()?));
    certified == Some(KeyId::of(key))
}

/// A certificate authority with its key.
pub struct Authority {
    certificate: String,
    trusted: String,
    issuer: Issuer<'static, KeyPair>,
}

impl Authority {
    /// A new one, valid for ten years; its certificate and key, PEM.
    ///
    /// # Errors
    /// If the system has no randomness.
    pub fn make(common_name: &str, now: SystemTime) -> Result<(String, String), Error> {
        let mut params = CertificateParams::default();
        params.distinguished_name.push(DnType::CommonName, common_name);
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        (params.not_before, params.not_after) = ((now - SKEW).into(), (now + AUTHORITY).into());
        let key = KeyPair::generate()?;
        Ok((params.self_signed(&key)?.pem(), key.serialize_pem()))
    }

    /// One that was made before, by this or by somebody else; `trusted` are the authorities to trust besides.
    ///
    /// # Errors
    /// If it is not PEM, or the key is another's or of a kind that cannot sign here.
    pub fn open(certificate: &str, key: &str, trusted: &str) -> Result<Authority, Error> {
        let key = KeyPair::from_pem(key)
            .map_err(|_| invalid("the authority's tls.key is no private key in PKCS#8 PEM"))?;
        let issuer = Issuer::from_ca_cert_pem(certificate, key)
            .map_err(|error| invalid(format!("the authority's tls.crt is no certificate in PEM: {error}")))?;
        if !is_for(certificate, issuer.key()) {
            return Err(invalid("the authority's key is not that of its certificate: give both of one pair"));
        }
        let certificate = certificate.trim().to_owned() + "\n";
        let others = trusted.trim();
        let trusted = if certificate.contains(others) {
            certificate.clone()
        } else {
            format!("{certificate}{others}\n")
        };
        Ok(Authority { certificate, trusted, issuer })
    }

    /// The certificate of the one that signs, PEM.
    pub fn certificate(&self) -> &str {
        &self.certificate
    }

    /// The authorities to trust, PEM.
    pub fn trusted(&self) -> &str {
        &self.trusted
    }

    /// A new key with a certificate. Who it is for say the alternative names of `params`, which may be longer than a
    /// common name: 64 characters.
    ///
    /// # Errors
    /// If the system has no randomness.
    pub fn issue(
        &self,
        common_name: &str,
        params: CertificateParams,
        valid: Range<SystemTime>,
    ) -> Result<Issued, Error> {
        let key = KeyPair::generate()?;
        let chain = self.sign(common_name, params, &key, valid)?;
        Ok(Issued { chain, key: key.serialize_pem(), authorities: self.trusted.clone() })
    }

    /// The chain for a key that somebody has, PEM.
    pub(crate) fn sign(
        &self,
        common_name: &str,
        mut params: CertificateParams,
        key: &impl PublicKeyData,
        valid: Range<SystemTime>,
    ) -> Result<String, Error> {
        params.distinguished_name = DistinguishedName::new();
        params.distinguished_name.push(DnType::CommonName, common_name);
        (params.not_before, params.not_after) = ((valid.start - SKEW).into(), valid.end.into());
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        // By default it is made of the key, which a renewal keeps.
        let unique = blake3::hash(format!("{:?} {valid:?}", KeyId::of(key)).as_bytes());
        params.serial_number = Some(unique.as_bytes()[..16].to_vec().into());
        Ok(params.signed_by(key, &self.issuer)?.pem() + &self.certificate)
    }
}
