//! An agent follows its cluster.

use std::sync::Arc;
use std::time::Duration;

use futures_util::{Stream, StreamExt, stream};
use identity::Principal;
use link::{ClusterDelta, WatchRequest};
use prost::Message;
use proto::ClusterId;
use rpc::{Caller, Status, Streaming};
use tokio::sync::broadcast;
use tokio::time::timeout;

use super::Distributor;

/// How often a silent watch looks whether it may go on.
const LOOK: Duration = Duration::from_secs(1);
/// Bytes of one message of a whole cluster.
const PART: usize = 1 << 20;

struct Watch {
    distributor: Arc<Distributor>,
    caller: Caller,
    partition: u16,
    deltas: broadcast::Receiver<Arc<ClusterDelta>>,
}

/// All of the cluster that the caller lacks, then each delta. It ends with an error when another replica serves better.
pub(super) async fn open(
    distributor: Arc<Distributor>,
    caller: Caller,
    mut requests: Streaming<WatchRequest>,
) -> Result<impl Stream<Item = Result<ClusterDelta, Status>>, Status> {
    let request = requests.message().await?.unwrap_or_default();
    let cluster = ClusterId(request.cluster.as_str().into());
    if caller.principal != Principal::Agent(cluster.clone()) {
        let principal = &caller.principal;
        return Err(Status::permission_denied(format!(
            "{principal} may not watch cluster {cluster}: give each agent the credentials of its own"
        )));
    }
    let partition = distributor.partition_of(&cluster).0;
    distributor.registry.admits(&caller)?;
    distributor.current(partition)?;
    let (first, deltas) = distributor.state.lock(partition).watch(&request.cluster, &request.checksum);
    let first = stream::iter(first.map(|first| first.split(PART)).unwrap_or_default()).map(Ok);
    metrics::gauge!(crate::WATCHES).increment(1);
    let rest = stream::try_unfold(Watch { distributor, caller, partition, deltas }, Watch::next);
    let sent = metrics::counter!(crate::RELAYED);
    Ok(first
        .chain(rest)
        .inspect(move |delta| sent.increment(delta.as_ref().map_or(0, Message::encoded_len) as u64)))
}

impl Watch {
    async fn next(mut self) -> Result<Option<(ClusterDelta, Watch)>, Status> {
        let mut was_current = true;
        loop {
            self.distributor.registry.admits(&self.caller)?;
            match timeout(LOOK, self.deltas.recv()).await {
                Ok(Ok(delta)) => return Ok(Some((Arc::unwrap_or_clone(delta), self))),
                Ok(Err(_)) => return Err(Status::unavailable("the watch has missed deltas: open another")),
                // No replica is current during an election: once is no reason to leave.
                Err(_) if was_current => was_current = self.distributor.current(self.partition).is_ok(),
                Err(_) => was_current = self.distributor.current(self.partition).map(|()| true)?,
            }
        }
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        metrics::gauge!(crate::WATCHES).decrement(1);
    }
}
