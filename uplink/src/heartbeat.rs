//! Tells the hub how this replica stands, for `fleetgate status`.

use async_nats::HeaderMap;
use link::{HEARTBEAT, Heartbeat, REPLICA_HEADER, Standing};
use tokio::sync::watch;

use crate::Hub;

/// Well below what NATS takes by default.
const LARGEST: usize = 512 << 10;

/// Runs until it is dropped. `seen` gives the proxies and Gateways.
pub(crate) async fn beat(hub: Hub, standing: watch::Receiver<Standing>, seen: impl Fn() -> Heartbeat) {
    let mut headers = HeaderMap::new();
    headers.insert(REPLICA_HEADER, hub.replica.as_str());
    loop {
        // None is queued while NATS is away: it would be taken for new.
        if hub.has_nats() {
            let (leads, standing) = (*hub.leads.borrow(), *standing.borrow());
            let json = bounded(Heartbeat { leads, standing, ..seen() });
            let subject = link::heartbeat_subject(&hub.cluster);
            if let Err(error) = hub.nats.publish_with_headers(subject, headers.clone(), json.into()).await {
                tracing::debug!("a heartbeat is lost: {error}");
            }
        }
        tokio::time::sleep(HEARTBEAT).await;
    }
}

/// Of a cluster with thousands of proxies, the first ones.
fn bounded(mut heartbeat: Heartbeat) -> Vec<u8> {
    loop {
        let json = serde_json::to_vec(&heartbeat).unwrap_or_default();
        if json.len() <= LARGEST {
            return json;
        }
        heartbeat.proxies.truncate(heartbeat.proxies.len() / 2);
        let half = heartbeat.gateways.len() / 2;
        heartbeat.gateways = heartbeat.gateways.into_iter().take(half).collect();
    }
}
