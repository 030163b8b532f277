//! Follows the cluster's deltas at one distributor, and at the next when that one fails.

use std::time::Duration;

use bytes::Bytes;
use futures_util::stream;
use link::{ClusterDelta, Configuration, WATCH, WatchRequest};
use proto::{ClusterId, ContentHash};
use rpc::{Channel, Status};
use tokio::sync::{mpsc, oneshot};
use tokio::time::{sleep, timeout};

use crate::Hub;

const OPENING: Duration = Duration::from_secs(5);
const FIRST_PAUSE: Duration = Duration::from_millis(20);
const LONGEST_PAUSE: Duration = Duration::from_secs(1);
/// Increments that wait to be served at most; after that, all is compared.
const WITHHELD: usize = 1024;

/// What comes of the watch.
pub(crate) enum Heard {
    /// No distributor is followed. The next is told the checksum of what has come so far.
    Lost(oneshot::Sender<Bytes>),
    /// The next delta.
    Delta(Box<ClusterDelta>),
}

/// What the hub has of the cluster.
#[derive(Default)]
pub(crate) struct Watched {
    pub(crate) configuration: Configuration,
    /// What leads from what is served to that; `None` if nobody knows.
    withheld: Option<Vec<ClusterDelta>>,
}

impl Watched {
    pub(crate) fn apply(&mut self, delta: ClusterDelta) {
        self.configuration.apply(&delta);
        match &mut self.withheld {
            Some(withheld) if !delta.replaces_all() && withheld.len() < WITHHELD => withheld.push(delta),
            _ => self.withheld = None,
        }
    }

    /// Something else is served.
    pub(crate) fn diverge(&mut self) {
        self.withheld = None;
    }

    /// What brings the relay to where the hub is; `None` if it is there.
    pub(crate) fn take(&mut self) -> Option<ClusterDelta> {
        self.withheld
            .replace(Vec::new())
            .map_or_else(|| Some(self.configuration.whole()), ClusterDelta::merge)
    }
}

/// Runs until nobody listens.
pub(crate) async fn follow(hub: Hub, heard: mpsc::Sender<Heard>) {
    // Agents spread over the distributors, and do not all come back at once.
    let [first, jitter] = ContentHash::of_named(&hub.replica, hub.cluster.0.as_bytes()).halves();
    let (mut pause, mut told) = (FIRST_PAUSE, false);
    for address in hub.distributors.iter().cycle().skip(first as usize % hub.distributors.len().max(1)) {
        let (ask, checksum) = oneshot::channel();
        let _ = heard.send(Heard::Lost(ask)).await;
        let Ok(checksum) = checksum.await else { return };
        sleep(pause.mul_f64(0.5 + (jitter % 100) as f64 / 200.0)).await;
        pause = (pause * 2).min(LONGEST_PAUSE);
        // A connection of its own: behind a load balancer it leads to another replica.
        let channel = Channel::new(address, &hub.credentials);
        let opened = || (pause, told) = (FIRST_PAUSE, false);
        if let Err(status) = watch(&channel, &hub.cluster, checksum, &heard, opened).await
            && pause == LONGEST_PAUSE
            && !std::mem::replace(&mut told, true)
        {
            tracing::warn!(
                "no distributor serves this cluster; they are tried again. {address}: {}",
                status.message()
            );
        }
    }
}

async fn watch(
    channel: &Channel,
    cluster: &ClusterId,
    checksum: Bytes,
    heard: &mpsc::Sender<Heard>,
    opened: impl FnOnce(),
) -> Result<(), Status> {
    let request = stream::iter([WatchRequest { cluster: cluster.to_string(), checksum }]);
    let opening = timeout(OPENING, channel.streaming(WATCH, request));
    let mut deltas = opening.await.map_err(|_| Status::deadline_exceeded("it does not answer"))??;
    opened();
    while let Some(delta) = deltas.message().await? {
        if heard.send(Heard::Delta(Box::new(delta))).await.is_err() {
            break;
        }
    }
    Ok(())
}
