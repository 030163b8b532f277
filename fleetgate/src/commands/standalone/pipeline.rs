//! What all modes have in common: log, engine, xDS server, statuses, admin endpoint.

use std::sync::Arc;

use agent::{Classes, InUse, Locate, Peers, Relay, Source, Statuses};
use anyhow::Context;
use distribute::{Authenticate, Listener};
use futures_util::future::BoxFuture;
use ingest::directory::{Batch, Logged};
use metrics_exporter_prometheus::PrometheusHandle;
use proto::{Epoch, Feedback};
use shard::{Options, Writer};
use store::{EventLog, SledLog};
use tokio::net::TcpListener;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::{mpsc, watch};
use tokio::task::{JoinHandle, JoinSet};

use super::outputs::Wired;
use super::translating::Translating;
use super::wiring::serve_xds;
use crate::admin::{self, Admin};
use crate::args::{Member, Standalone};
use crate::commands::process::raise_open_files;
use crate::envoy::Stop;
use crate::state_dir::{self, StateDir};

/// All that is open before the first event is taken.
pub(super) struct Pipeline {
    pub(super) state: StateDir,
    pub(super) relay: Arc<Relay>,
    prometheus: PrometheusHandle,
    log: Arc<dyn EventLog>,
    env: translate::Env,
    classes: Classes,
    writer: Writer<Wired>,
    translator: Translating,
    feedback: mpsc::UnboundedReceiver<Feedback>,
    stops: (tokio::signal::unix::Signal, tokio::signal::unix::Signal),
}

/// What a mode brings along.
pub(super) struct Mode {
    /// What its source reads.
    pub(super) batches: mpsc::Receiver<Batch>,
    /// Finds places in its files.
    pub(super) locate: Box<Locate>,
    /// Where its proxies connect, and how they say who they are.
    pub(super) listeners: Vec<Listener>,
    pub(super) authenticator: Arc<dyn Authenticate>,
    pub(super) admin: TcpListener,
    /// Where its probes ask, if not at the admin endpoint.
    pub(super) health: Option<TcpListener>,
    /// Of an agent: resolves once its cluster is in the fleet.
    pub(super) joined: Option<BoxFuture<'static, uplink::Hub>>,
    /// With `--direct`.
    pub(super) direct: Option<uplink::Direct>,
    /// The other replicas, where there can be some.
    pub(super) peers: Option<Arc<Peers>>,
    /// Ends on the signal to stop; what it keeps running ends with it.
    pub(super) proxies: Option<(watch::Sender<Stop>, JoinHandle<()>)>,
}

impl Pipeline {
    /// Opens the state directory and brings everything to where the log ends.
    ///
    /// # Errors
    /// If something cannot be opened.
    pub(super) async fn open(
        args: &Standalone,
        member: Option<&Member>,
        state: StateDir,
        env: translate::Env,
        needs_proxies: bool,
    ) -> anyhow::Result<Pipeline> {
        let stops = (signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?);
        let prometheus = crate::metrics::install()?;
        let log: Arc<dyn EventLog> = Arc::new(SledLog::open(&state.join("log"))?);
        let (tell, feedback) = mpsc::unbounded_channel();
        let env = translate::Env { direct: member.is_some_and(|member| member.direct), ..env };
        let mut options = distribute::Options {
            route_table_size: args.route_table_size as usize,
            ..within(raise_open_files(), distribute::Options::default())
        };
        if env.direct {
            // Each proxy has a stream for each certificate.
            options.max_streams_per_gateway = options.max_streams / 2;
        }
        let statuses = Statuses::new(env.controller_name.clone(), needs_proxies);
        // The proxies of a directory learn of it at once: no other controller takes them over.
        let hands_over = env.placement == translate::Placement::Pods;
        let relay = Arc::new(Relay::new(options, statuses, tell, hands_over));
        let outputs = Arc::new(Wired(Arc::clone(&relay)));
        let options = Options { history: args.history as usize, ..Options::default() };
        let writer = Writer::new(Arc::clone(&log), Arc::clone(&outputs));
        let translator =
            Translating::restore(member, (&state, Arc::clone(&log)), env.clone(), options, outputs).await?;
        let (objects, revision) = (translator.objects().count(), *log.watch_head().borrow());
        tracing::info!("restored {objects} objects at revision {revision}");
        let classes = Classes::new(env.controller_name.clone(), translator.objects());
        Ok(Pipeline { state, relay, prometheus, log, env, classes, writer, translator, feedback, stops })
    }

    /// The listing that the source's events belong to.
    pub(super) fn epoch(&self) -> Epoch {
        Epoch(self.translator.objects().map(|event| event.epoch.0).max().unwrap_or_default() + 1)
    }

    /// The objects that the log knows, so that a restart makes no events for unchanged ones.
    pub(super) fn known(&self) -> Vec<Logged> {
        self.translator.objects().filter_map(Logged::of).collect()
    }

    /// The GatewayClasses that Gateways refer to.
    pub(super) fn classes_in_use(&self) -> watch::Receiver<InUse> {
        self.classes.in_use()
    }

    /// How the relay shares the proxies of this authority with distributors; `None` without `--direct`.
    pub(super) fn direct(
        &self,
        args: &Standalone,
        authority: impl Fn() -> Arc<identity::Authority> + Send + Sync + 'static,
    ) -> Option<uplink::Direct> {
        let relay = self.relay.distributor.clone();
        self.env.direct.then(|| uplink::Direct {
            authority: Box::new(authority),
            hand_off: Box::new(move || relay.hand_off()),
            route_table_size: args.route_table_size as usize,
            hold: self.relay.hold,
        })
    }

    /// Runs until SIGTERM or ctrl-c.
    ///
    /// # Errors
    /// If the xDS server ends by itself.
    pub(super) async fn run(mut self, mode: Mode) -> anyhow::Result<()> {
        let admin = Arc::new(Admin {
            statuses: Arc::clone(&self.relay.statuses),
            log: self.log,
            env: self.env,
            prometheus: self.prometheus.clone(),
            peers: mode.peers,
            log_dir: self.state.join("log"),
            bounds: admin::Bounds::default(),
            tail: admin::Tail::new(),
        });
        let aside = admin::Aside::new()?;
        if let Some(listener) = mode.health {
            let (statuses, dir) = (Arc::clone(&admin.statuses), admin.log_dir.clone());
            let missing = move || statuses.missing_to_serve();
            aside.spawn(admin::serve_health(listener.into_std()?, self.prometheus.clone(), dir, missing));
        }
        aside.spawn(admin::serve(mode.admin.into_std()?, admin));
        let statuses = Arc::clone(&self.relay.statuses);
        let state_dir = tokio::spawn(state_dir::watch(self.state.path().to_owned(), statuses));
        let (stop, stopped) = watch::channel(false);
        let (events, events_receiver) = mpsc::channel(64);
        let source = Source { batches: mode.batches, locate: mode.locate, classes: self.classes };
        let relay = Arc::clone(&self.relay);
        let source = tokio::spawn(async move { source.forward(events, &relay).await });
        let mut xds_servers = JoinSet::new();
        for listener in mode.listeners {
            let authenticator = Arc::clone(&mode.authenticator);
            let distributor = self.relay.distributor.clone();
            xds_servers.spawn(serve_xds(distributor, listener, authenticator, stopped.clone()));
        }
        // In one task: what one hands the other wakes no thread.
        let (batches, durable) = mpsc::channel(16);
        let writer = self.writer.run(events_receiver, batches, stopped);
        let translator = self.translator.run(
            mode.joined,
            mode.direct,
            Arc::clone(&self.relay.statuses),
            durable,
            self.feedback,
        );
        let shard = tokio::spawn(async { tokio::join!(writer, translator) });
        let upkeep = tokio::spawn(crate::metrics::upkeep(self.prometheus));
        let failure = tokio::select! {
            _ = self.stops.0.recv() => None,
            _ = self.stops.1.recv() => None,
            served = xds_servers.join_next() => served,
        };
        tracing::info!("stopping");
        if let Some((end, mut proxies)) = mode.proxies {
            end.send_replace(Stop::Drained);
            let ended = tokio::select! {
                ended = &mut proxies => Some(ended),
                _ = self.stops.0.recv() => None,
                _ = self.stops.1.recv() => None,
            };
            match ended {
                Some(ended) => ended?,
                None => {
                    tracing::info!("told again to stop: what is under way is cut");
                    end.send_replace(Stop::Now);
                    proxies.await?;
                }
            }
        }
        stop.send_replace(true);
        shard.await?;
        for task in [source, upkeep, state_dir] {
            task.abort();
            // The log must be closed before the lock on the state directory goes.
            let _ = task.await;
        }
        aside.end().await;
        drop(self.state);
        xds_servers.detach_all();
        match failure {
            Some(served) => served.context("the xDS server ended"),
            None => Ok(()),
        }
    }
}

/// Connections leave files for the log and the source.
fn within(files: usize, options: distribute::Options) -> distribute::Options {
    distribute::Options {
        max_streams: options.max_streams.min(files / 2),
        max_unknown_connections: options.max_unknown_connections.min(files / 8),
        ..options
    }
}
