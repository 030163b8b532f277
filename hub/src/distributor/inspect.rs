//! Answers to operators.

use std::collections::BTreeSet;
use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use identity::Principal;
use link::ClusterDelta;
use proto::{ClusterId, Event, Revision};
use rpc::{Router, Status};
use store::EventLog;
use store::jetstream::{JetStreamLog, Owner};
use tokio::time::timeout;

use super::Distributor;
use crate::inspection::{
    ClusterStatus, Events, EventsRequest, FleetStatus, LOG, PartitionStatus, REMOVE_REPLICA, REPORTS,
    ReplicaStatus, STATE, STATUS,
};

/// gRPC method between distributors, answered by a [`replicate::Status`] as JSON.
const REPLICA: &str = "/fleetgate.v1.Raft/Status";
/// How long a status waits for NATS and for the other replicas.
const PATIENCE: Duration = Duration::from_secs(2);
const PAGE: usize = 512;

pub(super) fn routes(router: Router, distributor: &Arc<Distributor>) -> Router {
    let [status, reports, log, state, remove, peer] = std::array::from_fn(|_| Arc::clone(distributor));
    let own = move |_, ()| std::future::ready(serde_json::to_vec(&peer.replica.status()).map_err(refused));
    router
        .unary(STATUS, Principal::is_operator, move |_, cluster| status.clone().status(cluster))
        .unary(REPORTS, Principal::is_operator, move |_, cluster: String| {
            std::future::ready(reports.reports(&cluster))
        })
        .unary(LOG, Principal::is_operator, move |_, request| log.clone().page(request))
        .unary(STATE, Principal::is_operator, move |_, request| state.clone().objects(request))
        .unary(REMOVE_REPLICA, Principal::is_operator, move |_, address| remove.clone().remove(address))
        .unary(REPLICA, |who| *who == Principal::Distributor, own)
}

fn refused(error: impl Display) -> Status {
    Status::failed_precondition(error.to_string())
}

fn events(entries: Vec<(Revision, Event)>) -> Events {
    let (revisions, envelopes) = entries.into_iter().map(|(at, event)| (at.0, event.encode().into())).unzip();
    Events { revisions, envelopes }
}

impl Distributor {
    /// Those that have joined, and those that are served.
    fn clusters(&self) -> BTreeSet<String> {
        let joined =
            self.registry.clusters().into_iter().filter(|one| one.standing() == join::Standing::Joined);
        let mut names: BTreeSet<String> = joined.map(|cluster| cluster.name).collect();
        for partition in 0..self.credentials.partitions() {
            names.extend(self.state.lock(partition).clusters.keys().cloned());
        }
        names
    }

    fn known(&self, name: &str) -> Result<ClusterId, Status> {
        let unknown =
            || Status::not_found(format!("the fleet has no cluster {name}: see `fleetgate status`"));
        self.clusters().contains(name).then(|| ClusterId(name.into())).ok_or_else(unknown)
    }

    async fn status(self: Arc<Self>, only: String) -> Result<Vec<u8>, Status> {
        let names = if only.is_empty() { self.clusters() } else { [self.known(&only)?.to_string()].into() };
        let mut problems = self.missing();
        let (owners, replicas) = tokio::join!(self.owners(), self.replicas(&mut problems));
        problems.extend(
            owners.as_ref().err().map(|status| format!("owners are not known: {}", status.message())),
        );
        let partition = |partition: u16| {
            let owner = owners.iter().flatten().find(|owner| owner.partition.0 == partition);
            let (leader, state) = (self.replica.leader(partition), self.state.lock(partition));
            let (epoch, clusters) = (state.position.epoch, state.clusters.len());
            PartitionStatus {
                partition,
                owner: owner.map(|owner| owner.translator.clone()),
                epoch,
                leader,
                clusters,
            }
        };
        let partitions = (0..self.credentials.partitions()).map(partition).collect();
        let clusters = names.into_iter().map(|name| self.cluster(name)).collect();
        serde_json::to_vec(&FleetStatus { clusters, partitions, replicas, problems }).map_err(refused)
    }

    fn cluster(&self, name: String) -> ClusterStatus {
        let (partition, agents) =
            (self.partition_of(&ClusterId(name.as_str().into())).0, self.heartbeats.of(&name));
        let mut status = ClusterStatus { name, partition, ..ClusterStatus::default() };
        if let Some(configuration) = self.state.lock(partition).clusters.get(&status.name) {
            (status.revision, status.pieces) = (configuration.head().delta.revision, configuration.pieces());
            status.checksum = format!("{:x}", configuration.checksum());
        }
        status.with(agents)
    }

    async fn owners(&self) -> Result<Vec<Owner>, Status> {
        timeout(PATIENCE, self.streams()?.owners())
            .await
            .map_err(|_| refused("NATS does not answer"))?
            .map_err(refused)
    }

    async fn replicas(&self, problems: &mut Vec<String>) -> Vec<ReplicaStatus> {
        let own = self.replica.status();
        let addresses: BTreeSet<String> = own.members.iter().map(|member| member.address.clone()).collect();
        let answers = join_all(addresses.iter().map(|address| self.ask(address))).await;
        let replica = |(address, answer): (String, Result<replicate::Status, Status>)| {
            let problem =
                answer.as_ref().map_or_else(|status| Some(status.message()), |its| its.problem.as_deref());
            problems.extend(problem.map(|problem| format!("distributor {address}: {problem}")));
            let lag = |its: replicate::Status| {
                own.groups
                    .iter()
                    .zip(its.groups)
                    .map(|(own, its)| own.commit.saturating_sub(its.applied))
                    .sum()
            };
            let leads = own.groups.iter().filter(|group| group.leader.as_ref() == Some(&address)).count();
            ReplicaStatus { address, leads, lag: answer.ok().map(lag) }
        };
        addresses.into_iter().zip(answers).map(replica).collect()
    }

    async fn ask(&self, address: &str) -> Result<replicate::Status, Status> {
        let answer = timeout(PATIENCE, self.peers.channel(address).unary(REPLICA, ())).await;
        let json: Vec<u8> = answer.map_err(|_| refused("it does not answer"))??;
        serde_json::from_slice(&json).map_err(refused)
    }

    fn reports(&self, cluster: &str) -> Result<ClusterDelta, Status> {
        let partition = self.partition_of(&self.known(cluster)?).0;
        self.current(partition)?;
        let whole = self.state.lock(partition).clusters.get(cluster).map(link::Configuration::whole);
        let mut whole = whole.ok_or_else(|| {
            refused(format!("cluster {cluster} is not translated yet: see `fleetgate status`"))
        })?;
        whole.delta.puts.clear();
        Ok(whole)
    }

    async fn log(&self, cluster: &str) -> Result<(JetStreamLog, ClusterId), Status> {
        let cluster = self.known(cluster)?;
        Ok((self.streams()?.log(self.partition_of(&cluster)).await.map_err(refused)?, cluster))
    }

    async fn page(self: Arc<Self>, request: EventsRequest) -> Result<Events, Status> {
        let (log, cluster) = self.log(&request.cluster).await?;
        log.read_of(&cluster, Revision(request.revision.unwrap_or_default()), PAGE)
            .await
            .map(events)
            .map_err(refused)
    }

    async fn objects(self: Arc<Self>, request: EventsRequest) -> Result<Events, Status> {
        let (log, cluster) = self.log(&request.cluster).await?;
        let revision = match request.revision {
            Some(revision) => Revision(revision),
            None => log.head().await.map_err(refused)?,
        };
        log.state_of(&cluster, revision).await.map(events).map_err(refused)
    }

    async fn remove(self: Arc<Self>, address: String) -> Result<(), Status> {
        self.replica.remove(&address).await.map_err(refused)
    }
}
