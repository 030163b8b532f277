//! All synthetic clusters: their agents, relays and proxies, on one thread. They end when this is dropped.

use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use distribute::{Authenticate, Distributor, Listener, Peer, PrivateKeys};
use identity::Credentials;
use indicatif::ProgressBar;
use loadtest::local_hub::LocalHub;
use proto::{ContentHash, Event, Kind, PrivateKeyRef, ResourceKey};
use tokio::net::TcpListener;
use tokio::sync::{Semaphore, mpsc, watch};
use tokio::task::JoinSet;

use super::agent::{Agent, Serving};
use super::args::Shape;
use super::content::{Content, NAMESPACE, Object, mark, share};
use super::direct::Direct;
use super::proxy::{Proxy, Server};
use super::subscriptions::Subscriptions;
use super::tally::{Counts, Owed, Shared, Tally, lock, unix_nanos};
use crate::process::check_interrupt;

/// How long a wait may make no progress.
pub(super) const PATIENCE: Duration = Duration::from_secs(180);

pub(super) struct Clusters {
    pub(super) all: Vec<Cluster>,
    pub(super) tally: Shared<Tally>,
    /// Whether the proxies are connected; at first they are not.
    pub(super) online: watch::Sender<bool>,
    pub(super) progress: ProgressBar,
    tasks: JoinSet<()>,
}

pub(super) struct Cluster {
    pub(super) content: Content,
    /// By Gateway and proxy.
    owed: Vec<Vec<Shared<Vec<Owed>>>>,
    changes: mpsc::UnboundedSender<Event>,
    edits: u32,
    tally: Shared<Tally>,
}

impl Cluster {
    /// Changes an object. The change's clock runs from `unix_nanos` on.
    pub(super) fn change(&mut self, object: Object, unix_nanos: i64) {
        self.edits += 1;
        let proxies = &self.owed[self.content.gateway_of(object)];
        lock(&self.tally).owed += proxies.len();
        lock(&self.tally).unpublished += 1;
        let owed = Owed { object, mark: mark(self.edits).into(), unix_nanos };
        proxies.iter().for_each(|proxy| lock(proxy).push(owed.clone()));
        // If the agent is gone the change stays owed, and the run fails.
        let _ = self
            .changes
            .send(Event { observed_unix_nanos: unix_nanos, ..self.content.edited(object, self.edits) });
    }
}

impl Clusters {
    /// Starts the agents, which begin to list their clusters.
    pub(super) async fn start(
        hub: &LocalHub,
        shape: &Shape,
        progress: ProgressBar,
    ) -> anyhow::Result<Clusters> {
        let (tally, online) = (Shared::default(), watch::Sender::new(false));
        let mut clusters = Clusters { all: Vec::new(), tally, online, progress, tasks: JoinSet::new() };
        let (issuer, urls) = (Credentials::open(hub.credentials("distributor"))?, hub.nats.urls());
        let listings = Arc::new(Semaphore::new(shape.at_once));
        for number in 0..shape.clusters {
            let content = Content::new(shape, number);
            let credentials = Credentials::new(join::issue(&issuer, &content.cluster, &urls)?)?;
            let nats = Box::pin(credentials.nats(&urls)).await?;
            let mut distributors = hub.addresses();
            distributors.rotate_left(number % shape.distributors);
            let (serving, servers) = if shape.direct {
                direct(&content, &distributors)?
            } else {
                clusters.relay(&content).await?
            };
            let changes = clusters.add(content.clone(), &servers);
            let (tally, phase) = (clusters.tally.clone(), number as f64 / shape.clusters as f64);
            let listings = listings.clone();
            let agent =
                Arc::new(Agent { content, credentials, distributors, serving, tally, listings, phase });
            for address in hub.addresses() {
                let agent = agent.clone();
                clusters.tasks.spawn(async move { agent.delegate(&address).await });
            }
            let (beating, following, client) = (agent.clone(), agent.clone(), nats.clone());
            clusters.tasks.spawn(async move { agent.publish(nats, changes).await });
            clusters.tasks.spawn(async move { beating.beat(client).await });
            clusters.tasks.spawn(async move { following.follow().await });
        }
        Ok(clusters)
    }

    /// An agent's xDS server, and the way to it for each Gateway.
    async fn relay(&mut self, content: &Content) -> anyhow::Result<(Serving, Vec<Server>)> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))
            .await
            .context("no port for a relay: see `ulimit -n`")?;
        let server = Server { address: listener.local_addr()?, tls: None };
        let relay =
            Distributor::new(distribute::Options::default(), Arc::new(Trusting), mpsc::unbounded_channel().0);
        self.tasks.spawn(relay.clone().serve(
            Listener::Tcp(listener),
            Arc::new(Trusting),
            std::future::pending(),
        ));
        Ok((Serving::Relay(relay), vec![server; content.gateways]))
    }

    /// Starts the proxies of a cluster, and gives the changes for its agent.
    fn add(&mut self, content: Content, servers: &[Server]) -> mpsc::UnboundedReceiver<Event> {
        let mut owed = vec![Vec::new(); content.gateways];
        for (gateway, server) in servers.iter().enumerate() {
            for number in 0..share(content.proxies, content.gateways, gateway) {
                let proxy = Proxy {
                    id: format!("g{gateway}-{number}"),
                    gateway: format!("g{gateway}"),
                    server: server.clone(),
                    lacks_routes: Some(content.routes_of(gateway)),
                    subscriptions: Subscriptions::default(),
                    owed: Shared::default(),
                    tally: self.tally.clone(),
                };
                owed[gateway].push(proxy.owed.clone());
                self.tasks.spawn(proxy.run(self.online.subscribe()));
            }
        }
        let (changes, taken) = mpsc::unbounded_channel();
        self.all.push(Cluster { content, owed, changes, edits: 0, tally: self.tally.clone() });
        taken
    }

    /// Makes `rate` changes a second, of objects all over the fleet. A change that is made late counts from when it
    /// was due, so a slow harness hides nothing.
    pub(super) fn churn(&mut self, rate: usize, duration: Duration, route_edits: u8) -> anyhow::Result<()> {
        let (begun, nanos, count) = (Instant::now(), unix_nanos(), rate as u64 * duration.as_secs());
        self.progress.set_message("changes");
        self.progress.set_length(count);
        for number in 0..count {
            let due = Duration::from_secs_f64(number as f64 / rate as f64);
            std::thread::sleep(due.saturating_sub(begun.elapsed()));
            check_interrupt()?;
            let [place, dice] = ContentHash::of(&number.to_le_bytes()).halves().map(|half| half as usize);
            let place = place % self.all.len();
            let Content { routes, services, .. } = self.all[place].content;
            let is_route = dice % 100 < route_edits.into();
            let object = if is_route {
                Object::Route(dice / 100 % routes)
            } else {
                Object::Slice(dice / 100 % services)
            };
            self.all[place].change(object, nanos + due.as_nanos() as i64);
            self.progress.set_position(number);
        }
        while begun.elapsed() < duration {
            check_interrupt()?;
            std::thread::sleep(Duration::from_millis(10));
        }
        self.settle()
    }

    /// Waits until every proxy has ACKed every change.
    pub(super) fn settle(&self) -> anyhow::Result<()> {
        self.wait("ACKs", |tally| tally.owed + tally.unpublished)
    }

    /// Waits until nothing is left.
    pub(super) fn wait(&self, what: &'static str, left: impl Fn(&Tally) -> usize) -> anyhow::Result<()> {
        let all = left(&lock(&self.tally));
        self.progress.set_message(what);
        self.progress.set_length(all as u64);
        let (mut least, mut moved) = (all, Instant::now());
        while least > 0 {
            std::thread::sleep(Duration::from_millis(5));
            let tally = lock(&self.tally);
            if left(&tally) < least {
                (least, moved) = (left(&tally), Instant::now());
            }
            self.progress.set_position((all - least) as u64);
            let stuck = || format!("{least} of {all} {what} do not come; tried again: {:#?}", tally.retried);
            check_interrupt().with_context(stuck)?;
            ensure!(moved.elapsed() < PATIENCE, stuck());
        }
        Ok(())
    }

    /// What was counted since the last call.
    pub(super) fn counts(&self) -> Counts {
        std::mem::take(&mut lock(&self.tally).counts)
    }
}

/// The Gateways of a cluster are dealt out to the distributors.
fn direct(content: &Content, distributors: &[String]) -> anyhow::Result<(Serving, Vec<Server>)> {
    let direct = Box::new(Direct::new(&content.cluster)?);
    let addresses = distributors.iter().cycle().take(content.gateways).enumerate();
    let servers =
        addresses.map(|(gateway, address)| direct.server(gateway, address)).collect::<anyhow::Result<_>>()?;
    Ok((Serving::Direct(direct), servers))
}

/// A proxy's token is the name of its Gateway, and there are no private keys.
struct Trusting;

impl Authenticate for Trusting {
    fn scope(&self, peer: Peer<'_>) -> Result<ResourceKey, String> {
        Ok(ResourceKey::local(Kind::GATEWAY, NAMESPACE, peer.bearer_token.unwrap_or_default()))
    }
}

impl PrivateKeys for Trusting {
    fn private_key(&self, _: &PrivateKeyRef) -> Option<bytes::Bytes> {
        None
    }
}
