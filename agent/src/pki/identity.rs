//! The Gateway that a certificate speaks for, as a SPIFFE ID (<https://spiffe.io/docs/latest/spiffe-about/>).

use distribute::{Authenticate, Peer};
use identity::{SPIFFE as DOMAIN, spiffe_path};
use proto::{ClusterId, Kind, ResourceKey};

/// Where identities of a cluster begin. Clusters may have one authority, of the user's own.
fn domain(cluster: &ClusterId) -> String {
    if *cluster == ClusterId::LOCAL { DOMAIN.to_owned() } else { format!("{DOMAIN}cluster/{cluster}/") }
}

/// The identity of a replica of the control plane.
pub(super) fn replica_id(cluster: &ClusterId) -> String {
    domain(cluster) + "replica"
}

/// The name by which replicas verify each other, whatever their addresses are.
pub(super) fn replica_name(cluster: &ClusterId) -> String {
    if *cluster == ClusterId::LOCAL {
        return "replica.fleetgate.dev".to_owned();
    }
    format!("replica.{cluster}.fleetgate.dev")
}

/// True of a certificate of a replica in this cluster, which has been verified already.
pub(super) fn is_replica(der: &[u8], cluster: &ClusterId) -> bool {
    spiffe_path(der).is_some_and(|path| DOMAIN.to_owned() + &path == replica_id(cluster))
}

/// The identity of a Gateway's proxies.
pub(super) fn spiffe_id(gateway: &ResourceKey) -> String {
    format!("{}gateway/{}", domain(&gateway.cluster), gateway.namespaced_name())
}

/// The Gateway of an identity below [`DOMAIN`].
fn gateway(path: &str) -> Option<ResourceKey> {
    let (cluster, namespace, name) = match path.split('/').collect::<Vec<_>>()[..] {
        ["gateway", namespace, name] => (ClusterId::LOCAL, namespace, name),
        ["cluster", cluster, "gateway", namespace, name] => (ClusterId(cluster.into()), namespace, name),
        _ => return None,
    };
    let key = ResourceKey::new(cluster, Kind::GATEWAY, namespace, name);
    // Each has one identity, and no part of it is empty.
    let is_whole = [&key.cluster.0, &key.namespace, &key.name].into_iter().all(|part| !part.is_empty());
    (is_whole && spiffe_id(&key).strip_prefix(DOMAIN) == Some(path)).then_some(key)
}

/// The certificate alone says which Gateway a proxy serves; what it calls itself counts for nothing.
pub struct ByCertificate;

impl Authenticate for ByCertificate {
    fn scope(&self, peer: Peer<'_>) -> Result<ResourceKey, String> {
        gateway_of(peer.certificate)
    }
}

/// The Gateway of a certificate that has been verified already.
///
/// # Errors
/// A sentence for the proxy's log, if the certificate is for something else.
pub(crate) fn gateway_of(certificate: Option<&[u8]>) -> Result<ResourceKey, String> {
    const REMEDY: &str = "give the proxy the certificate of its Gateway";
    let der = certificate.ok_or_else(|| format!("the connection has no client certificate: {REMEDY}"))?;
    let wrong = || format!("the client certificate names no Gateway: {REMEDY}");
    spiffe_path(der).and_then(|path| gateway(&path)).ok_or_else(wrong)
}
