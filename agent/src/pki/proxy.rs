//! What a proxy shows to the xDS server.

use std::ops::Range;
use std::time::SystemTime;

use identity::{Authority, Issued};
use proto::ResourceKey;
use rcgen::{CertificateParams, ExtendedKeyUsagePurpose, SanType};

use super::identity::spiffe_id;

/// A client certificate for a Gateway's proxies.
///
/// # Errors
/// If a name has a form that no certificate takes.
pub fn proxy_certificate(
    authority: &Authority,
    gateway: &ResourceKey,
    valid: Range<SystemTime>,
) -> anyhow::Result<Issued> {
    let mut params = CertificateParams::default();
    params.subject_alt_names = vec![SanType::URI(spiffe_id(gateway).try_into()?)];
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
    Ok(authority.issue("fleetgate proxy", params, valid)?)
}
