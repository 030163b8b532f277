//! Which Gateways a backend leads to: what is sent there may come back.

use core::net::IpAddr;
use std::collections::BTreeSet;

use proto::{ClusterId, ResourceKey};

use super::Endpoint;
use crate::cx::Cx;
use crate::env::Placement;
use crate::ir::IndexKey;
use crate::model::{Gateway, ListenerSet};

/// The Gateways whose listeners bind one of these endpoints. In a cluster addresses do not tell: pods have their own.
pub(super) fn at(
    cx: &mut Cx<'_>,
    cluster: &ClusterId,
    endpoints: &[Endpoint],
    udp: bool,
) -> BTreeSet<ResourceKey> {
    let mut gateways = BTreeSet::new();
    let Placement::Local { address: otherwise } = cx.env().placement.clone() else { return gateways };
    for Endpoint { address, port, .. } in endpoints {
        let bound: Vec<_> = cx.members(IndexKey::BoundAt(cluster.clone(), *port, udp)).collect();
        for owner in bound {
            let gateway = match cx.object::<ListenerSet>(owner) {
                Some(set) => set.gateway(owner),
                None => Some(owner.clone()),
            };
            if let Some(gateway) = gateway.filter(|gateway| binds(cx, gateway, &otherwise, address)) {
                gateways.insert(gateway);
            }
        }
    }
    gateways
}

/// True if connections to an address are a Gateway's, given its port.
fn binds(cx: &mut Cx<'_>, gateway: &ResourceKey, otherwise: &str, ip: &str) -> bool {
    let Some(gateway) = cx.object::<Gateway>(gateway) else { return false };
    let asked: Vec<&str> =
        gateway.spec.addresses.iter().filter_map(|address| address.value.as_deref()).collect();
    let bound = if asked.is_empty() { vec![otherwise] } else { asked };
    let ip = ip.parse::<IpAddr>().ok();
    bound.iter().filter_map(|bound| bound.parse::<IpAddr>().ok()).any(|bound| {
        // Whether an address is one of the machine's is not known here.
        bound.is_unspecified() || Some(bound) == ip
    })
}
