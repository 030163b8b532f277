//! What signs for a fleet: its authority and its accounts in NATS. Distributors alone have it.

use std::ops::Range;
use std::time::{Duration, SystemTime};

use proto::ClusterId;
use rcgen::{
    CertificateParams, CertificateSigningRequestParams, ExtendedKeyUsagePurpose, KeyPair, PublicKeyData,
    SanType,
};

use crate::error::{Error, invalid};
use crate::files::{
    ACCOUNT_SEED, AUTHORITIES, CERTIFICATE, FLEET, Files, ISSUER_CERTIFICATE, ISSUER_KEY, KEY, NATS_JWT,
    NATS_SEED,
};
use crate::nats::jwt;
use crate::{Authority, Fleet, KeyId, Principal, Subjects};

/// How long an agent's certificate is valid.
const AGENT: Duration = Duration::from_secs(30 * 24 * 60 * 60);

/// What an agent shows of its keys.
#[derive(Clone, Debug)]
pub struct PublicKeys {
    /// A certificate signing request (RFC 2986, DER), of which only the key counts.
    pub request: Vec<u8>,
    /// The public nkey of its user in NATS.
    pub nkey: String,
}

impl PublicKeys {
    /// New private keys, for TLS and for NATS.
    ///
    /// # Errors
    /// If the system has no randomness.
    pub fn generate() -> Result<Files, Error> {
        let mut files = Files::default();
        files.set(KEY, KeyPair::generate()?.serialize_pem());
        files.set(NATS_SEED, nkeys::KeyPair::new_user().seed()?);
        Ok(files)
    }

    /// Those of private keys.
    ///
    /// # Errors
    /// If one is missing or no key.
    pub fn of(files: &Files) -> Result<PublicKeys, Error> {
        let request = CertificateParams::default().serialize_request(&KeyPair::from_pem(files.get(KEY)?)?)?;
        Ok(PublicKeys { request: request.der().to_vec(), nkey: jwt::nkey(files, NATS_SEED)?.public_key() })
    }

    /// Checks that the request is signed with its key.
    ///
    /// # Errors
    /// If it is not, or the nkey is no user's.
    pub fn verify(self, cluster: ClusterId) -> Result<Applicant, Error> {
        let request = CertificateSigningRequestParams::from_der(&self.request.into())?;
        if self.nkey.len() != 56 || !self.nkey.starts_with('U') {
            return Err(invalid("the nkey is not the public key of a user"));
        }
        nkeys::KeyPair::from_public_key(&self.nkey)?;
        Ok(Applicant {
            cluster,
            key: KeyId::of(&request.public_key),
            nkey: self.nkey,
            public: request.public_key,
        })
    }
}

/// Somebody who wants to be the agent of a cluster.
pub struct Applicant {
    /// The cluster.
    pub cluster: ClusterId,
    /// Its key for TLS.
    pub key: KeyId,
    /// Its public key for NATS.
    pub nkey: String,
    public: rcgen::PublicKey,
}

/// The private keys of a fleet.
pub struct Issuer {
    /// The fleet's authority.
    pub authority: Authority,
    pub(crate) account: nkeys::KeyPair,
    pub(crate) fleet: Fleet,
    pub(crate) trusted: String,
}

impl Issuer {
    pub(crate) fn of(files: &Files) -> Result<Issuer, Error> {
        if !files.has(ISSUER_KEY) {
            return Err(invalid(format!("{ISSUER_KEY} is missing: give the credentials of a distributor")));
        }
        let others = files.get(AUTHORITIES).unwrap_or_default();
        let authority = Authority::open(files.get(ISSUER_CERTIFICATE)?, files.get(ISSUER_KEY)?, others)?;
        let trusted =
            if others.contains(authority.certificate()) { others } else { authority.trusted() }.to_owned();
        Ok(Issuer { authority, account: jwt::nkey(files, ACCOUNT_SEED)?, fleet: Fleet::of(files)?, trusted })
    }

    /// All of an agent's credentials but its private keys. Its user in NATS is `valid` so long, its certificate for 30
    /// days from the same start.
    ///
    /// # Errors
    /// If the system has no randomness.
    pub fn grant(
        &self,
        applicant: &Applicant,
        subjects: &Subjects,
        nats_urls: &[String],
        valid: Range<SystemTime>,
    ) -> Result<Files, Error> {
        let agent = Principal::Agent(applicant.cluster.clone());
        let mut files = Files::default();
        files.set(CERTIFICATE, self.certify(&agent, &applicant.public, valid.start..valid.start + AGENT)?);
        files.set(AUTHORITIES, &self.trusted);
        files.set(FLEET, Fleet { nats: nats_urls.to_vec(), ..self.fleet.clone() }.json());
        files.set(
            NATS_JWT,
            jwt::user(
                &jwt::agents_key(&self.account)?,
                &agent,
                &applicant.nkey,
                Some(subjects),
                Some(valid.end),
            )?,
        );
        Ok(files)
    }

    /// A key that all distributors of the fleet have, and nobody else; another for each purpose.
    ///
    /// # Errors
    /// If the account's seed is none.
    pub fn derive_key(&self, purpose: &str) -> Result<[u8; 32], Error> {
        Ok(blake3::derive_key(purpose, self.account.seed()?.as_bytes()))
    }

    pub(crate) fn certify(
        &self,
        principal: &Principal,
        key: &impl PublicKeyData,
        valid: Range<SystemTime>,
    ) -> Result<String, Error> {
        let mut params = CertificateParams::default();
        params.subject_alt_names = vec![SanType::URI(principal.spiffe_id(&self.fleet.id).try_into()?)];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
        if principal.is_distributor() {
            params
                .subject_alt_names
                .push(SanType::DnsName(Fleet::distributor_name(&self.fleet.id).try_into()?));
            params.extended_key_usages.push(ExtendedKeyUsagePurpose::ServerAuth);
        }
        self.authority.sign("fleetgate", params, key, valid)
    }
}
