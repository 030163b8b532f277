//! Asks the hub of a fleet, and shows a cluster as its own admin endpoint would.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use agent::hints::Hinted;
use anyhow::bail;
use hub::inspection::{self, Events, EventsRequest, FleetStatus};
use identity::Credentials;
use link::{ClusterDelta, Settings};
use proto::{ClusterId, Event, Kind, ObjectStatus, ResourceKey, Revision};
use rpc::{Channel, Code, Message};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::admin::resources::{Resources, translate};
use crate::args::Server;

const PATIENCE: Duration = Duration::from_secs(60);
/// How often a log that is followed is asked for more.
const POLL: Duration = Duration::from_millis(250);

/// The distributors of a fleet.
pub(crate) struct Hub(Vec<Channel>);

impl Hub {
    /// # Errors
    /// If the credentials cannot be read.
    pub(crate) fn new(addresses: &[String], credentials: &Path) -> anyhow::Result<Hub> {
        let credentials = Credentials::open(credentials)?;
        Ok(Hub(addresses.iter().map(|address| Channel::new(address, &credentials)).collect()))
    }

    /// The answer of the first that can give one.
    ///
    /// # Errors
    /// Its refusal, or why none answers.
    pub(crate) async fn ask<T: Message>(
        &self,
        method: &'static str,
        request: impl Message + Clone,
    ) -> anyhow::Result<T> {
        let mut problems = Vec::new();
        for channel in &self.0 {
            match tokio::time::timeout(PATIENCE, channel.unary(method, request.clone())).await {
                Ok(Ok(answer)) => return Ok(answer),
                Ok(Err(status)) if status.code() == Code::Unavailable => {
                    problems.push(status.message().to_owned())
                }
                Ok(Err(status)) => bail!("{}", status.message()),
                Err(_) => problems.push(format!("{} is silent", channel.address())),
            }
        }
        bail!("no distributor answers ({}): is --hub right?", problems.join("; "))
    }

    /// The fleet, with one of its clusters or all.
    pub(crate) async fn status(&self, cluster: Option<&ClusterId>) -> anyhow::Result<FleetStatus> {
        let json: Vec<u8> =
            self.ask(inspection::STATUS, cluster.map(ToString::to_string).unwrap_or_default()).await?;
        Ok(serde_json::from_slice(&json)?)
    }
}

/// One cluster, as the hub has it. Revisions are those of its partition.
pub(crate) struct InFleet {
    hub: Hub,
    cluster: ClusterId,
}

impl InFleet {
    /// `None` without `--cluster`.
    ///
    /// # Errors
    /// If the hub is named and no cluster, or the credentials cannot be read.
    pub(crate) fn of(server: &Server) -> anyhow::Result<Option<InFleet>> {
        match (&server.cluster, &server.credentials) {
            (Some(cluster), Some(dir)) => {
                Ok(Some(InFleet { hub: Hub::new(&server.hub, dir)?, cluster: cluster.clone() }))
            }
            // The variable alone means nothing: the pod of an agent has it, too.
            _ if server.hub.is_empty() || std::env::var_os("FLEETGATE_HUB").is_some() => Ok(None),
            _ => bail!(
                "--hub is asked about one cluster: name it with --cluster; `fleetgate status` lists them"
            ),
        }
    }

    async fn events(
        &self,
        method: &'static str,
        revision: Option<u64>,
    ) -> anyhow::Result<Vec<(Revision, Event)>> {
        let events: Events =
            self.hub.ask(method, EventsRequest { cluster: self.cluster.to_string(), revision }).await?;
        let entries = events.revisions.into_iter().zip(events.envelopes);
        // What is no event at all is reported at its object.
        Ok(entries
            .filter_map(|(revision, envelope)| Some((Revision(revision), Event::decode(envelope).ok()?)))
            .collect())
    }

    /// The objects at a revision, and their settings; none before the first listing has ended.
    async fn state(&self, revision: Option<u64>) -> anyhow::Result<(Vec<(Revision, Event)>, Settings)> {
        let state = self.events(inspection::STATE, revision).await?;
        let Some(settings) = state.iter().find_map(|(_, event)| Settings::of(event)) else {
            return Ok(Default::default());
        };
        let objects = state.into_iter().filter(|(_, event)| !Settings::are_at(&event.key));
        Ok((
            objects.map(|(revision, event)| (revision, hub::translator::localized(event))).collect(),
            settings,
        ))
    }

    /// As `/resources`.
    pub(crate) async fn resources(
        &self,
        revision: u64,
        gateway: Option<&ResourceKey>,
    ) -> anyhow::Result<Resources> {
        let (state, settings) = self.state(Some(revision)).await?;
        let gateway = gateway.map(|key| key.in_cluster(ClusterId::LOCAL));
        Ok(translate(Revision(revision), state, &settings.env, gateway.as_ref()))
    }

    /// As `/log`: gives each line to `each`.
    pub(crate) async fn log(
        &self,
        mut since: u64,
        follow: bool,
        each: impl Fn(&[u8]) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        loop {
            let page = self.events(inspection::LOG, Some(since)).await?;
            match page.last() {
                Some((last, _)) => since = last.0,
                None if follow => tokio::time::sleep(POLL).await,
                None => return Ok(()),
            }
            for (revision, event) in page {
                each(crate::admin::events::line(revision, &event).to_string().as_bytes())?;
            }
        }
    }

    /// As `/status` and `/hints`: the translator's reports, with what the agent says of Gateways and proxies.
    pub(crate) async fn status(&self) -> anyhow::Result<(Value, Vec<Hinted>)> {
        let reports = self
            .hub
            .ask::<ClusterDelta>(inspection::REPORTS, self.cluster.to_string())
            .await?
            .decoded()?
            .reports;
        let cluster = self.hub.status(Some(&self.cluster)).await?.clusters.pop().unwrap_or_default();
        if cluster.state != "SYNCED" {
            eprintln!("cluster {} is {}: this is what the hub knew last", self.cluster, cluster.state);
        }
        let mut statuses: BTreeMap<_, _> =
            reports.into_iter().filter_map(|report| Some((report.key, report.status?))).collect();
        let leader = cluster
            .agents
            .iter()
            .filter(|agent| agent.heartbeat.leads)
            .min_by_key(|agent| agent.silent_millis);
        for (key, status) in statuses.iter_mut().filter(|(key, _)| key.kind == Kind::GATEWAY) {
            let said = leader.and_then(|agent| agent.heartbeat.gateways.get(&key.namespaced_name()));
            match said.and_then(|said| ObjectStatus::deserialize(said).ok()) {
                Some(said) => (status.addresses, status.conditions) = (said.addresses, said.conditions),
                // Only an agent knows that a proxy has ACKed.
                None => {
                    status.conditions.retain(|condition| condition.kind != "Programmed" || !condition.holds())
                }
            }
        }
        // Hints need the log; statuses are shown without it.
        let (state, settings) = self.state(None).await.unwrap_or_default();
        let controller = &settings.env.controller_name;
        let accepts = |route: &ResourceKey| statuses.get(route).is_some_and(agent::has_parent);
        let hints = agent::hints::find(state.into_iter().map(|(_, event)| event), controller, &accepts);
        let objects: Vec<Value> =
            statuses.iter().map(|(key, status)| agent::shown(key, status, controller)).collect();
        let proxies: Vec<&Value> = cluster.agents.iter().flat_map(|agent| &agent.heartbeat.proxies).collect();
        Ok((json!({"objects": objects, "proxies": proxies}), hints))
    }
}
