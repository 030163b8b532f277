//! Sends a partition's deltas to the distributor that leads it, one proposal at a time. That is the flow control: the
//! longer one takes, the more events the next one is made of.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use identity::Credentials;
use link::ClusterDelta;
use prost::Message;
use proto::{FencingEpoch, Partition};
use rpc::Channel;
use tokio::time::{sleep, timeout};

use crate::proposal::{PROPOSE, Position, Proposal, Receipt};

/// Bytes of a delta above which it goes in parts, and of a proposal above which it takes no further delta.
const LARGEST_DELTA: usize = 16 << 20;
const FULL: usize = 1 << 20;
const PATIENCE: Duration = Duration::from_secs(30);
const PAUSE: Duration = Duration::from_millis(100);
/// Failures in a row that are more than an election.
const NOTEWORTHY: usize = 50;

/// One connection to each distributor, for all partitions.
pub(super) struct Distributors {
    addresses: Vec<String>,
    credentials: Credentials,
    channels: Mutex<BTreeMap<String, Channel>>,
}

impl Distributors {
    pub(super) fn new(addresses: Vec<String>, credentials: Credentials) -> Distributors {
        Distributors { addresses, credentials, channels: Mutex::default() }
    }

    /// The one at an address, else the one whose turn it is.
    fn channel(&self, address: Option<String>, turn: usize) -> Channel {
        let address =
            address.or_else(|| self.addresses.iter().cycle().nth(turn).cloned()).unwrap_or_default();
        let mut channels = self.channels.lock().unwrap_or_else(PoisonError::into_inner);
        channels.entry(address).or_insert_with_key(|address| Channel::new(address, &self.credentials)).clone()
    }
}

/// Why a proposal was not taken.
#[derive(Clone, Copy, Debug)]
pub(super) enum Refused {
    /// The partition has another owner.
    Fenced(FencingEpoch),
    /// The distributors lack what came before: each cluster is to be sent whole.
    Gap,
}

/// Of one owner of one partition.
pub(super) struct Proposer {
    pub(super) partition: Partition,
    distributors: Arc<Distributors>,
    leader: Channel,
    at: Position,
    taken: Option<Position>,
}

impl Proposer {
    pub(super) fn new(
        distributors: Arc<Distributors>,
        partition: Partition,
        epoch: FencingEpoch,
    ) -> Proposer {
        let at = Position { epoch: epoch.0, sequence: 0 };
        Proposer { partition, leader: distributors.channel(None, 0), distributors, at, taken: None }
    }

    pub(super) fn epoch(&self) -> FencingEpoch {
        FencingEpoch(self.at.epoch)
    }

    /// What follows does not build on what was sent before.
    pub(super) fn start_anew(&mut self) {
        self.taken = None;
    }

    /// Returns once all is committed. With nothing to send, it asks whether the distributors still have all.
    pub(super) async fn propose(
        &mut self,
        deltas: Vec<ClusterDelta>,
        mut retired: Vec<String>,
    ) -> Result<(), Refused> {
        let mut parts =
            deltas.into_iter().flat_map(|delta| delta.split(LARGEST_DELTA)).collect::<Vec<_>>().into_iter();
        loop {
            let (mut deltas, mut size) = (Vec::new(), 0);
            while size < FULL
                && let Some(part) = parts.next()
            {
                size += part.encoded_len();
                deltas.push(part);
            }
            self.at.sequence += u64::from(self.taken.is_none() || !deltas.is_empty() || !retired.is_empty());
            let (partition, retired) = (self.partition.0.into(), std::mem::take(&mut retired));
            let position =
                self.send(Proposal { partition, at: self.at, after: self.taken, deltas, retired }).await;
            match position.cmp(&self.at) {
                Ordering::Equal => self.taken = Some(position),
                Ordering::Less => return Err(Refused::Gap),
                Ordering::Greater => return Err(Refused::Fenced(FencingEpoch(position.epoch))),
            }
            if parts.len() == 0 {
                return Ok(());
            }
        }
    }

    /// Tries until a leader answers: a proposal that comes twice is taken once.
    async fn send(&mut self, proposal: Proposal) -> Position {
        let mut failures = 0;
        loop {
            let (leader, problem) =
                match timeout(PATIENCE, self.leader.unary(PROPOSE, proposal.clone())).await {
                    Ok(Ok(Receipt { position: Some(position), .. })) => return position,
                    Ok(Ok(Receipt { leader, .. })) => (leader, "none of them leads it".to_owned()),
                    Ok(Err(status)) => (None, status.message().to_owned()),
                    Err(_) => (None, format!("{} does not answer", self.leader.address())),
                };
            failures += 1;
            if failures == NOTEWORTHY {
                let partition = self.partition.0;
                tracing::warn!(
                    "partition {partition} waits for the distributors: {problem}; see that most of them run"
                );
            }
            if failures > 2 {
                sleep(PAUSE).await;
            }
            self.leader = self.distributors.channel(leader, failures);
        }
    }
}
