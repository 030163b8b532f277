//! The loop around the island's state machine.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use identity::Credentials;
use link::{ClusterDelta, Heartbeat, Ledger, Settings, Standing};
use proto::{Change, ClusterId, Delta, Event, Feedback, Partition, ResourceKey, Revision, XdsKey};
use shard::{Batch, Blames, History, Outputs, Told, Translation};
use store::EventLog;
use tokio::sync::{broadcast, mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::direct::{self, Delegator, Direct};
use crate::island::{Island, Step};
use crate::publisher::Publisher;
use crate::served::Served;
use crate::watch::{Heard, Watched};
use crate::{heartbeat, owners};

/// How often the connection to NATS is looked at.
const TICK: Duration = Duration::from_millis(500);
/// Batches that wait in memory for NATS; beyond that, the logs are compared.
const UNPUBLISHED: usize = 1024;

/// Settings of an uplink.
#[derive(Clone, Debug)]
pub struct Options {
    /// How the cluster is translated.
    pub settings: Settings,
    /// How long the hub may be away or behind before the agent translates.
    pub island_after: Duration,
    /// Directory for the last good resources.
    pub last_good: PathBuf,
    /// How the local log is compacted.
    pub log: shard::Options,
}

/// The way to the hub, and who this replica is there.
#[derive(Clone)]
pub struct Hub {
    /// The cluster's name in the fleet.
    pub cluster: ClusterId,
    /// A name that no other replica of this agent has.
    pub replica: String,
    /// Whether this replica publishes.
    pub leads: watch::Receiver<bool>,
    /// The agent's.
    pub credentials: Credentials,
    /// Connected with them, or trying to.
    pub nats: async_nats::Client,
    /// Addresses of distributors, or of a load balancer before them.
    pub distributors: Vec<String>,
}

impl Hub {
    pub(crate) fn has_nats(&self) -> bool {
        self.nats.connection_state() == async_nats::connection::State::Connected
    }
}

/// Has a cluster translated, by the hub or here.
pub struct Uplink {
    log: Arc<dyn EventLog>,
    options: Options,
    outputs: Arc<dyn Outputs>,
    told: Arc<dyn Told>,
    begun: Instant,
    head: Revision,
    ledger: Ledger,
    island: Island,
    /// On an island.
    translation: Option<Translation>,
    /// Once the cluster has joined.
    hub: Option<Hub>,
    is_watching: bool,
    watched: Watched,
    served: Served,
    blames: Blames,
    standing: watch::Sender<Standing>,
    unpublished: broadcast::Sender<Arc<Batch>>,
    tasks: JoinSet<()>,
}

impl Uplink {
    /// Reads the local log, and serves the last good resources if they are of its state. Gives that state, too.
    ///
    /// # Errors
    /// If the log cannot be read.
    pub async fn restore(
        log: Arc<dyn EventLog>,
        options: Options,
        outputs: Arc<impl Outputs + Told>,
    ) -> Result<(Uplink, Vec<Event>), store::Error> {
        let (head, state) = log.current().await?;
        let mut ledger = Ledger::default();
        ledger.take(Revision::NONE, &options.settings.event(ClusterId::LOCAL));
        state.iter().for_each(|(revision, event)| ledger.take(*revision, event));
        let mut uplink = Uplink {
            served: Served::open(&options.last_good, log.identity(), outputs.clone()),
            island: Island::new(options.island_after),
            log,
            options,
            told: outputs.clone(),
            outputs,
            begun: Instant::now(),
            head,
            ledger,
            translation: None,
            hub: None,
            is_watching: false,
            watched: Watched::default(),
            blames: Blames::default(),
            standing: watch::Sender::default(),
            unpublished: broadcast::Sender::new(UNPUBLISHED),
            tasks: JoinSet::new(),
        };
        // A first listing that a crash cut short is not served.
        if state.iter().any(|(_, event)| ends_listing(event)) {
            uplink.resume();
        }
        Ok((uplink, state.into_iter().map(|(_, event)| event).collect()))
    }

    fn resume(&mut self) {
        self.island.logged(self.head, self.ledger.digest(), Duration::ZERO);
        let last_good = self.served.configuration.whole();
        self.watched.configuration.apply(&last_good);
        if last_good.digest() == Some(self.ledger.digest())
            && self.served.publish(last_good, self.head, &self.ledger).is_ok()
        {
            self.island.restored();
            tracing::info!("the last good resources are served, of revision {}", self.head);
        }
    }

    /// Has the distributors serve the proxies once the cluster has `joined`. Takes the feedback of the relay, and gives
    /// that of all servers, for [`Uplink::run`].
    pub fn delegate(
        &mut self,
        direct: Direct,
        joined: impl Future<Output = Hub> + Send + 'static,
        relay: mpsc::UnboundedReceiver<Feedback>,
    ) -> mpsc::UnboundedReceiver<Feedback> {
        let ((heard, distributors), (merged, feedback)) =
            (mpsc::unbounded_channel(), mpsc::unbounded_channel());
        let (standing, approvals) = (self.standing.subscribe(), self.served.approvals.clone());
        self.tasks.spawn(direct::merge(relay, distributors, merged));
        self.tasks
            .spawn(async { Delegator { hub: joined.await, direct, standing, approvals, heard }.run().await });
        feedback
    }

    /// Runs until nobody sends batches any more. The cluster is an island until `joined` resolves. `seen` gives the
    /// proxies and Gateways for heartbeats.
    pub async fn run(
        mut self,
        joined: impl Future<Output = Hub>,
        seen: impl Fn() -> Heartbeat + Clone + Send + 'static,
        mut batches: mpsc::Receiver<Batch>,
        mut feedback: mpsc::UnboundedReceiver<Feedback>,
    ) {
        let (tell, mut heard) = mpsc::channel(16);
        let mut joined = Box::pin(joined);
        loop {
            let left = self.island.deadline().map(|deadline| deadline.saturating_sub(self.begun.elapsed()));
            tokio::select! {
                biased;
                Some(feedback) = feedback.recv() => self.feedback(&feedback).await,
                hub = &mut joined, if self.hub.is_none() => self.connect(hub, tell.clone(), seen.clone()),
                Some(heard) = heard.recv() => self.hear(heard),
                batch = batches.recv() => match batch {
                    Some(batch) => self.take(batch).await,
                    None => break,
                },
                () = sleep(left.unwrap_or(TICK).min(TICK)) => {}
            }
            self.step().await;
        }
        self.tasks.shutdown().await;
        self.served.close().await;
    }

    fn connect(
        &mut self,
        hub: Hub,
        heard: mpsc::Sender<Heard>,
        seen: impl Fn() -> Heartbeat + Send + 'static,
    ) {
        let publisher = Publisher {
            hub: hub.clone(),
            log: Arc::clone(&self.log),
            settings: self.options.settings.clone(),
            told: Arc::clone(&self.told),
            batches: self.unpublished.clone(),
            standing: self.standing.subscribe(),
        };
        self.tasks.spawn(publisher.run());
        self.tasks.spawn(crate::watch::follow(hub.clone(), heard));
        self.tasks.spawn(heartbeat::beat(hub.clone(), self.standing.subscribe(), seen));
        self.hub = Some(hub);
    }

    fn hear(&mut self, heard: Heard) {
        self.is_watching = matches!(heard, Heard::Delta(_));
        match heard {
            Heard::Lost(checksum) => drop(checksum.send(self.watched.configuration.checksum())),
            Heard::Delta(delta) => {
                shard::hop("relayed", delta.delta.observed_unix_nanos);
                // Of a newer hub nothing is served: the cluster becomes an island.
                self.island.heard(delta.digest().filter(|_| delta.delta.schema <= proto::delta::SCHEMA));
                self.watched.apply(*delta);
            }
        }
    }

    async fn take(&mut self, batch: Batch) {
        let (now, mut listed) = (self.begun.elapsed(), self.standing.borrow().listed);
        let first = batch.revision.0 + 1 - batch.events.len() as u64;
        for (revision, event) in (first..).map(Revision).zip(&batch.events) {
            self.ledger.take(revision, event);
            listed |= ends_listing(event);
            // The hub reads the log in pages of its own, so it may stop after any event.
            if listed {
                self.island.logged(revision, self.ledger.digest(), now);
            }
        }
        let shard::Options { snapshot_every, history, .. } = self.options.log;
        if batch.revision.0 / snapshot_every > self.head.0 / snapshot_every {
            while self.tasks.try_join_next().is_some() {}
            self.tasks.spawn(shard::compact(Arc::clone(&self.log), history));
        }
        self.head = batch.revision;
        self.standing
            .send_modify(|standing| (standing.listed, standing.revision) = (listed, batch.revision.0));
        let batch = Arc::new(batch);
        // Nobody takes it unless this replica leads.
        let _ = self.unpublished.send(Arc::clone(&batch));
        if let Some(translation) = &mut self.translation {
            translation.take(&batch, serve(&mut self.served, &self.ledger)).await;
            self.island.served_newest();
        }
    }

    async fn step(&mut self) {
        let now = self.begun.elapsed();
        self.island.reachable(self.is_watching && self.hub.as_ref().is_some_and(Hub::has_nats), now);
        match self.island.step(now) {
            Step::Follow(revision) => {
                let delta = self.watched.take();
                self.publish(delta, revision);
            }
            Step::Keep(revision) => self.publish(None, revision),
            Step::Translate if self.translation.is_none() => self.go_alone().await,
            Step::Translate | Step::Wait => {}
        }
        if !self.island.is_island() && self.translation.take().is_some() {
            tracing::info!("the hub translates this cluster from revision {} on", self.head);
            metrics::gauge!(crate::ISLAND).set(0);
        }
        self.standing.send_modify(|standing| {
            standing.island = self.island.is_island();
            standing.behind_millis = self.island.behind_since().map(|since| (now - since).as_millis() as u64);
        });
    }

    /// Without a delta, only the revision moves on.
    fn publish(&mut self, delta: Option<ClusterDelta>, revision: Revision) {
        let unchanged =
            || (self.served.revision < Some(revision)).then(|| self.served.configuration.head().clone());
        if let Some(delta) = delta.or_else(unchanged)
            && let Err(error) = self.served.publish(delta, revision, &self.ledger)
        {
            tracing::error!("what the hub says is not served: {error}");
            self.watched.diverge();
            self.translation = None;
            self.island.distrust(self.begun.elapsed());
        }
    }

    async fn go_alone(&mut self) {
        self.watched.diverge();
        let state = match self.log.state(self.head).await {
            Ok(state) => state,
            Err(error) => {
                return tracing::error!("the local log cannot be read, which is tried again: {error}");
            }
        };
        if self.served.revision.is_some() {
            tracing::warn!(
                "the hub is away or behind: this cluster is an island from revision {} on, and translates for itself; \
                 see `fleetgate status`",
                self.head
            );
        }
        metrics::gauge!(crate::ISLAND).set(1);
        let (env, outputs) = (self.options.settings.env.clone(), Arc::clone(&self.outputs));
        let failed = move |keys: &[ResourceKey], message: &str| outputs.translator_failed(keys, message);
        let translation = Translation::new(env, Partition::default(), Arc::clone(&self.log), failed);
        self.translation
            .insert(translation)
            .start(self.head, state, serve(&mut self.served, &self.ledger))
            .await;
    }

    async fn feedback(&mut self, feedback: &Feedback) {
        let owners: BTreeMap<&XdsKey, Vec<ResourceKey>> = match feedback {
            Feedback::Nacked { keys, .. } if !keys.is_empty() => {
                keys.iter().zip(self.owners(keys).await.unwrap_or_default()).collect()
            }
            _ => BTreeMap::new(),
        };
        let owners = |piece: &XdsKey| owners.get(piece).cloned().unwrap_or_else(|| vec![piece.scope.clone()]);
        let blamed = self.blames.feedback(feedback, owners, |object| self.ledger.revision_of(object));
        self.outputs.feedback(feedback, &blamed);
    }

    async fn owners(&self, pieces: &[XdsKey]) -> Option<Vec<Vec<ResourceKey>>> {
        if let Some(translation) = &self.translation {
            return Some(pieces.iter().map(|piece| translation.machine().owners(piece)).collect());
        }
        if let Some(hub) = &self.hub
            && let Some(owners) = owners::ask(hub, pieces).await
        {
            return Some(owners);
        }
        owners::find(&self.log, self.head, self.options.settings.env.clone(), pieces.to_vec()).await
    }
}

/// Serves what the island's engine gives.
fn serve(served: &mut Served, ledger: &Ledger) -> impl FnOnce(Delta, &translate::Engine) {
    move |delta, _| {
        let encoded = ClusterDelta::new(&ClusterId::LOCAL, Some(ledger.digest()), &delta);
        if let Err(error) = served.publish(encoded, delta.revision, ledger) {
            tracing::error!("a delta is not served, which is a fault of fleetgate: {error}");
        }
    }
}

fn ends_listing(event: &Event) -> bool {
    matches!(event.change, Change::Synced { .. })
}
