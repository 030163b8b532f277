//! `--direct`: a synthetic agent has the distributors serve its proxies.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use anyhow::Context;
use futures_util::{StreamExt, stream};
use identity::Authority;
use link::ClusterDelta;
use link::direct::{Approval, DELEGATE, Offer, Order, Terms, encode, server_name};
use proto::{ClusterId, Revision};
use rcgen::{CertificateParams, ExtendedKeyUsagePurpose, SanType};
use rustls::client::Resumption;
use tokio::sync::watch;

use super::content::NAMESPACE;
use super::proxy::Server;

const VALID: Duration = Duration::from_secs(24 * 60 * 60);

pub(super) struct Direct {
    server_name: String,
    authority: Authority,
    approved: watch::Sender<Option<Approval>>,
}

impl Direct {
    pub(super) fn new(cluster: &ClusterId) -> anyhow::Result<Direct> {
        let (certificate, key) = Authority::make("loadtest", SystemTime::now())?;
        let authority = Authority::open(&certificate, &key, "")?;
        Ok(Direct { server_name: server_name(cluster), authority, approved: watch::Sender::default() })
    }

    /// The way of a Gateway's proxies to a distributor.
    pub(super) fn server(&self, gateway: usize, address: &str) -> anyhow::Result<Server> {
        let (mut params, now) = (CertificateParams::default(), SystemTime::now());
        let id = format!("{}gateway/{NAMESPACE}/g{gateway}", identity::SPIFFE);
        params.subject_alt_names = vec![SanType::URI(id.try_into()?)];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
        let mut tls = identity::tls::client(&self.authority.issue("proxy", params, now..now + VALID)?)?;
        // Proxies share this, but no sessions.
        (tls.alpn_protocols, tls.resumption) = (vec![b"h2".to_vec()], Resumption::disabled());
        Ok(Server {
            address: address.parse()?,
            tls: Some((Arc::new(tls).into(), self.server_name.clone().try_into()?)),
        })
    }

    /// Lets the distributors serve a delta. No statuses wait for it.
    pub(super) fn approve(&self, delta: &ClusterDelta, revision: Revision) {
        self.approved.send_replace(delta.digest().map(|digest| Approval {
            digest: digest.0,
            revision,
            gateways: BTreeSet::new(),
        }));
    }

    /// Holds the call to one distributor, and reads what it says of the proxies.
    pub(super) async fn delegate(&self, channel: rpc::Channel) -> anyhow::Result<Infallible> {
        let ((tell, terms), mut approved) = (tokio::sync::oneshot::channel(), self.approved.subscribe());
        approved.wait_for(Option::is_some).await?;
        approved.mark_changed();
        let approvals = stream::unfold(approved, |mut approved| async {
            approved.changed().await.ok()?;
            let newest = approved.borrow_and_update().clone()?;
            Some((Order::Approval(newest), approved))
        });
        let orders = stream::once(terms).flat_map(stream::iter).chain(approvals).map(|order| encode(&order));
        let mut said = channel.streaming::<_, Vec<u8>>(DELEGATE, orders).await?;
        let offer: Offer = serde_json::from_slice(&said.message().await?.context("no offer")?)?;
        // If the call has ended, its next message says why.
        let _ = tell.send(Order::Terms(Terms {
            chain: self.authority.vouch(&self.server_name, &offer.public_key, VALID)?,
            authorities: self.authority.trusted().to_owned(),
            route_table_size: distribute::Options::default().route_table_size,
        }));
        loop {
            said.message().await?.context("it ended")?;
        }
    }
}
