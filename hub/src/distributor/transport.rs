//! Raft's messages between distributors: one gRPC stream to each peer, for all groups.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use async_trait::async_trait;
use bytes::Bytes;
use futures_util::stream;
use identity::{Credentials, Principal};
use replicate::{Replica, Transport};
use rpc::{Channel, Router, Status, Streaming};
use tokio::runtime::Handle;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

const SEND: &str = "/fleetgate.v1.Raft/Send";
const CALL: &str = "/fleetgate.v1.Raft/Call";
/// Batches that wait for a peer; more are dropped, and Raft sends them again.
const WAITING: usize = 1024;
/// From one stream to the next at least.
const PAUSE: Duration = Duration::from_millis(100);

/// The ways to the other replicas.
pub(super) struct Peers {
    credentials: Credentials,
    /// Raft calls from a thread of its own.
    runtime: Handle,
    peers: Mutex<BTreeMap<String, Peer>>,
}

struct Peer {
    channel: Channel,
    outgoing: Option<Outgoing>,
}

struct Outgoing {
    batches: mpsc::Sender<Bytes>,
    call: JoinHandle<Result<Option<()>, Status>>,
    since: Instant,
}

impl Outgoing {
    fn open(channel: &Channel) -> Outgoing {
        let (batches, mut waiting) = mpsc::channel(WAITING);
        let opening = channel.streaming(SEND, stream::poll_fn(move |cx| waiting.poll_recv(cx)));
        Outgoing {
            batches,
            call: tokio::spawn(async { opening.await?.message().await }),
            since: Instant::now(),
        }
    }
}

impl Peers {
    pub(super) fn new(credentials: Credentials) -> Peers {
        Peers { credentials, runtime: Handle::current(), peers: Mutex::default() }
    }

    fn with<T>(&self, address: &str, work: impl FnOnce(&mut Peer) -> T) -> T {
        let _runtime = self.runtime.enter();
        let mut peers = self.peers.lock().unwrap_or_else(PoisonError::into_inner);
        let new = || Peer { channel: Channel::new(address, &self.credentials), outgoing: None };
        work(peers.entry(address.to_owned()).or_insert_with(new))
    }

    pub(super) fn channel(&self, address: &str) -> Channel {
        self.with(address, |peer| peer.channel.clone())
    }
}

#[async_trait]
impl Transport for Peers {
    fn send(&self, to: &str, batch: Bytes) {
        self.with(to, |Peer { channel, outgoing }| {
            outgoing.take_if(|outgoing| outgoing.call.is_finished() && outgoing.since.elapsed() > PAUSE);
            let _ = outgoing.get_or_insert_with(|| Outgoing::open(channel)).batches.try_send(batch);
        });
    }

    async fn call(&self, to: &str, request: Bytes) -> Result<Bytes, String> {
        self.channel(to).unary(CALL, request).await.map_err(|status| status.message().to_owned())
    }
}

/// Adds the receiving side. Only distributors reach Raft's decoder.
pub(super) fn routes(router: Router, replica: &Replica) -> Router {
    let is_peer = |principal: &Principal| *principal == Principal::Distributor;
    let (receiver, called) = (replica.clone(), replica.clone());
    let router = router.streaming(SEND, is_peer, move |_, mut batches: Streaming<Bytes>| {
        let replica = receiver.clone();
        std::future::ready(Ok(stream::once(async move {
            while let Some(batch) = batches.message().await? {
                replica.receive(batch);
            }
            Ok(())
        })))
    });
    router.unary(CALL, is_peer, move |_, request: Bytes| {
        let replica = called.clone();
        async move { replica.answer(request).await.map_err(Status::unavailable) }
    })
}
