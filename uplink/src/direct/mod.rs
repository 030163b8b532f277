//! `--direct`: the leading replica delegates the cluster's proxies to every distributor, and takes them back on an
//! island (`docs/adr/0034-direct-proxies.md`).

mod approvals;
mod call;
mod roster;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use futures_util::stream::FuturesUnordered;
use futures_util::{FutureExt, StreamExt};
use identity::Authority;
use link::Standing;
use proto::Feedback;
use rpc::Channel;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, MissedTickBehavior, interval};

use crate::Hub;
pub(crate) use approvals::Approvals;
use call::Call;
use roster::{Roster, Server};

const TICK: Duration = Duration::from_millis(250);
/// Longest pause between looks for distributors that are missing.
const SEARCH: Duration = Duration::from_secs(5);
/// Longest that a proxy stays with the relay before it tries the distributors again.
const STAY: Duration = Duration::from_secs(30);
const RELAY: Server = 0;

/// What it takes to have distributors serve a cluster's proxies.
pub struct Direct {
    /// Gives the authority of the proxies as it is now.
    pub authority: Box<dyn Fn() -> Arc<Authority> + Send + Sync>,
    /// Has the relay end the streams of proxies that know the distributors.
    pub hand_off: Box<dyn Fn() + Send + Sync>,
    /// That of the relay.
    pub route_table_size: usize,
    /// How long the relay serves on a Gateway that moved to another controller.
    pub hold: Duration,
}

/// What comes of the calls.
pub(crate) enum Heard {
    Said(Server, Feedback),
    Lost(Server),
}

/// Keeps a call open to each distributor.
pub(crate) struct Delegator {
    pub(crate) direct: Direct,
    pub(crate) hub: Hub,
    pub(crate) standing: watch::Receiver<Standing>,
    pub(crate) approvals: Approvals,
    pub(crate) heard: mpsc::UnboundedSender<Heard>,
}

impl Delegator {
    fn may_delegate(&self) -> bool {
        let Standing { listed, island, .. } = *self.standing.borrow();
        listed && !island && self.approvals.moved().is_none_or(|at| at.elapsed() >= self.direct.hold)
    }

    /// Runs until it is dropped.
    pub(crate) async fn run(self) {
        let (mut opening, mut calls) = (FuturesUnordered::new(), FuturesUnordered::new());
        let (mut serving, mut replicas, mut server, mut told) = (BTreeSet::new(), 1, RELAY, false);
        let (mut tick, mut search, mut stay) = (interval(TICK), Backoff::new(SEARCH), Backoff::new(STAY));
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                _ = tick.tick() => {}
                Some(opened) = opening.next() => match opened {
                    Ok::<Call, rpc::Status>(call) if serving.insert(call.offer.replica.clone()) => {
                        let name = call.offer.replica.clone();
                        (replicas, server, told, stay) = (call.offer.replicas, server + 1, false, Backoff::new(STAY));
                        calls.push(call.delegate(&self, server).map(|Err(status)| (name, status)).boxed());
                    }
                    Ok(call) => replicas = call.offer.replicas,
                    Err(status) if serving.is_empty() && !std::mem::replace(&mut told, true) => {
                        tracing::warn!("the agent serves its proxies until a distributor does: {}", status.message());
                    }
                    Err(_) => {}
                },
                Some((name, status)) = calls.next() => {
                    let status: rpc::Status = status;
                    tracing::info!("distributor {name} serves no proxies for now: {}", status.message());
                    serving.remove::<String>(&name);
                    (search, stay) = (Backoff::new(SEARCH), Backoff::new(STAY));
                }
            }
            let (may, leads) = (self.may_delegate(), *self.hub.leads.borrow());
            if !(may && leads) {
                opening.clear();
                calls.clear();
                serving.clear();
                search = Backoff::new(SEARCH);
            } else if opening.is_empty() && search.is_due() {
                // A new connection each: behind a load balancer it may lead to another replica.
                let open =
                    |address: &String| Call::open(Channel::new(address, &self.hub.credentials)).boxed();
                opening.extend(self.hub.distributors.iter().map(open));
                // Distributors may be added, so the search never quite ends.
                search.longest = if serving.len() < replicas { SEARCH } else { SEARCH * 12 };
            }
            if may && !(leads && serving.is_empty()) && stay.is_due() {
                (self.direct.hand_off)();
            }
        }
    }
}

/// Pauses that double.
struct Backoff {
    since: Instant,
    pause: Duration,
    longest: Duration,
}

impl Backoff {
    fn new(longest: Duration) -> Backoff {
        Backoff { since: Instant::now(), pause: TICK * 2, longest }
    }

    /// True once at the end of each pause.
    fn is_due(&mut self) -> bool {
        let is_due = self.since.elapsed() >= self.pause;
        if is_due {
            (self.since, self.pause) = (Instant::now(), (self.pause * 2).min(self.longest));
        }
        is_due
    }
}

/// Passes on what the relay and the distributors hear of proxies.
pub(crate) async fn merge(
    mut relay: mpsc::UnboundedReceiver<Feedback>,
    mut distributors: mpsc::UnboundedReceiver<Heard>,
    merged: mpsc::UnboundedSender<Feedback>,
) {
    let mut roster = Roster::default();
    loop {
        let heard = tokio::select! {
            Some(feedback) = relay.recv() => Heard::Said(RELAY, feedback),
            Some(heard) = distributors.recv() => heard,
            else => return,
        };
        let news = match heard {
            Heard::Said(server, feedback) => roster.heard(server, feedback),
            Heard::Lost(server) => roster.lost(server),
        };
        if news.into_iter().any(|feedback| merged.send(feedback).is_err()) {
            return;
        }
    }
}
