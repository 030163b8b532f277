//! The authority that signs them.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

pub use identity::Issued;
use proto::{ClusterId, ResourceKey};
use rcgen::{CertificateParams, ExtendedKeyUsagePurpose, SanType};

use super::identity::{replica_id, replica_name};

/// How long what it signs is valid.
pub(crate) const LEAF: Duration = Duration::from_secs(30 * 24 * 60 * 60);

/// The authority of the proxies and replicas of one cluster.
pub(crate) struct Authority(pub(crate) Arc<identity::Authority>);

impl Authority {
    /// A new one; its certificate and key, PEM.
    ///
    /// # Errors
    /// If the system has no randomness.
    pub(crate) fn make(now: SystemTime) -> anyhow::Result<(String, String)> {
        Ok(identity::Authority::make("fleetgate xDS", now)?)
    }

    /// One that was made before, by this or by somebody else; `trusted` are the authorities to trust besides.
    ///
    /// # Errors
    /// If it is not PEM, or the key is of a kind that cannot sign here.
    pub(crate) fn open(certificate: &str, key: &str, trusted: &str) -> anyhow::Result<Authority> {
        Ok(Authority(identity::Authority::open(certificate, key, trusted)?.into()))
    }

    /// The certificate of the one that signs, PEM.
    pub(crate) fn certificate(&self) -> &str {
        self.0.certificate()
    }

    /// The authorities to trust, PEM.
    pub(crate) fn trusted(&self) -> &str {
        self.0.trusted()
    }

    /// A client certificate for a Gateway's proxies.
    ///
    /// # Errors
    /// If a name has a form that no certificate takes.
    pub(crate) fn proxy(&self, gateway: &ResourceKey, now: SystemTime) -> anyhow::Result<Issued> {
        super::proxy_certificate(&self.0, gateway, now..now + LEAF)
    }

    /// The server's certificate, for the names by which proxies call it.
    ///
    /// # Errors
    /// As [`Authority::proxy`].
    pub(crate) fn server(&self, names: &[String], now: SystemTime) -> anyhow::Result<Issued> {
        let mut params = CertificateParams::new(names)?;
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
        self.sign("fleetgate xDS server", params, now)
    }

    /// A certificate by which replicas of a cluster know each other, on both sides of a connection.
    ///
    /// # Errors
    /// As [`Authority::proxy`].
    pub(crate) fn replica(&self, cluster: &ClusterId, now: SystemTime) -> anyhow::Result<Issued> {
        let mut params = CertificateParams::new([replica_name(cluster)])?;
        params.subject_alt_names.push(SanType::URI(replica_id(cluster).try_into()?));
        params.extended_key_usages =
            vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
        self.sign("fleetgate replica", params, now)
    }

    fn sign(&self, common_name: &str, params: CertificateParams, now: SystemTime) -> anyhow::Result<Issued> {
        Ok(self.0.issue(common_name, params, now..now + LEAF)?)
    }
}

#[cfg(test)]
mod tests {
    use std::time::SystemTime;

    use proto::{ClusterId, Kind, ResourceKey};
    use rustls::pki_types::{CertificateDer, pem::PemObject};

    use x509_parser::prelude::{FromDer, X509Certificate};

    use super::Authority;
    use crate::pki::gateway_of;
    use crate::pki::identity::spiffe_id;

    fn leaf(pem: &str) -> CertificateDer<'static> {
        CertificateDer::pem_slice_iter(pem.as_bytes()).next().unwrap().unwrap()
    }

    #[test]
    fn a_certificate_names_its_gateway_and_the_servers_names_none() {
        let now = SystemTime::now();
        let (certificate, key) = Authority::make(now).unwrap();
        let authority = Authority::open(&certificate, &key, "").unwrap();
        let gateway = ResourceKey::local(Kind::GATEWAY, "infra", "web.example");
        let issued = authority.proxy(&gateway, now).unwrap();
        assert_eq!(gateway_of(Some(&leaf(&issued.chain))), Ok(gateway));
        let server = authority.server(&["fleetgate.system.svc".to_owned()], now).unwrap();
        assert!(gateway_of(Some(&leaf(&server.chain))).unwrap_err().contains("names no Gateway"));
        assert!(gateway_of(None).unwrap_err().contains("no client certificate"));
        assert!(gateway_of(Some(b"x")).is_err());
    }

    /// One authority may be that of several clusters.
    #[test]
    fn a_proxy_of_one_cluster_is_none_of_another() {
        let now = SystemTime::now();
        let (certificate, key) = Authority::make(now).unwrap();
        let authority = Authority::open(&certificate, &key, "").unwrap();
        let of = |cluster: &str| ResourceKey::new(ClusterId(cluster.into()), Kind::GATEWAY, "default", "web");
        let taken_for =
            |cluster: &str| gateway_of(Some(&leaf(&authority.proxy(&of(cluster), now).unwrap().chain)));
        assert_eq!(
            ["east", "west", "local"].map(taken_for),
            ["east", "west", "local"].map(|name| Ok(of(name)))
        );
        // Certificates of before go on working.
        assert_eq!(spiffe_id(&of("local")), "spiffe://fleetgate.dev/gateway/default/web");
        assert_eq!(spiffe_id(&of("east")), "spiffe://fleetgate.dev/cluster/east/gateway/default/web");
    }

    #[test]
    fn subjects_are_legal_however_long_the_names() {
        let now = SystemTime::now();
        let (certificate, key) = Authority::make(now).unwrap();
        let authority = Authority::open(&certificate, &key, "").unwrap();
        let gateway = ResourceKey::local(Kind::GATEWAY, "n".repeat(63).as_str(), "g".repeat(253).as_str());
        let service = format!("{}.{}.svc", "s".repeat(63), "n".repeat(63));
        let issued = [authority.proxy(&gateway, now).unwrap(), authority.server(&[service], now).unwrap()];
        let subjects = issued.map(|issued| {
            let der = leaf(&issued.chain);
            let (_, certificate) = X509Certificate::from_der(&der).unwrap();
            certificate.subject().to_string()
        });
        assert_eq!(subjects, ["CN=fleetgate proxy", "CN=fleetgate xDS server"]);
        assert_eq!(gateway_of(Some(&leaf(&authority.proxy(&gateway, now).unwrap().chain))), Ok(gateway));
    }

    #[test]
    fn an_older_authority_stays_trusted() {
        let now = SystemTime::now();
        let (old, _) = Authority::make(now).unwrap();
        let (new, key) = Authority::make(now).unwrap();
        let authority = Authority::open(&new, &key, &old).unwrap();
        assert!(authority.trusted().contains(new.trim()) && authority.trusted().contains(old.trim()));
        assert_eq!(Authority::open(&new, &key, &new).unwrap().trusted(), new.trim().to_owned() + "\n");
        assert!(Authority::open("x", &key, "").is_err());
    }
}
