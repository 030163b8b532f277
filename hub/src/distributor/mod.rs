//! A distributor: one replica of what every cluster is served. It needs NATS for nothing that it serves.

mod direct;
mod heartbeats;
mod inspect;
mod retire;
mod state;
mod transport;
mod watch;

use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use identity::{Credentials, Principal};
use join::Registry;
use prost::Message;
use proto::{ClusterId, Partition};
use replicate::{ProposeError, Replica};
use rpc::{Router, Status};
use store::jetstream::{Streams, partition_of};
use tokio::net::TcpListener;

use crate::proposal::{PROPOSE, Position, Proposal, Receipt};
use heartbeats::Heartbeats;
use state::State;
use transport::Peers;

const NO_NATS: &str = "this distributor has not reached NATS yet: see its log";

/// Settings of a distributor.
#[derive(Clone, Debug)]
pub struct Options {
    /// The data directory.
    pub dir: PathBuf,
    /// Where translators and the other replicas reach it.
    pub address: String,
    /// The addresses of the replicas.
    pub peers: Vec<String>,
    /// Where agents are told to reach NATS.
    pub nats_urls: Vec<String>,
}

/// How proxies are served that come directly.
pub struct Proxies {
    /// A port for them alone; they are served at the fleet's port either way.
    pub listener: Option<TcpListener>,
    /// Reads the Gateway from a certificate that the cluster's authority has signed.
    pub authenticator: Arc<dyn distribute::Authenticate>,
}

/// Why a distributor does not start, or ends.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Of its Raft groups.
    #[error(transparent)]
    Replica(#[from] replicate::Error),
    /// Of the registry of clusters.
    #[error(transparent)]
    Registry(#[from] join::Error),
}

/// One replica.
pub struct Distributor {
    address: String,
    credentials: Credentials,
    state: Arc<State>,
    replica: Replica,
    peers: Arc<Peers>,
    registry: Registry,
    streams: Arc<OnceLock<Streams>>,
    heartbeats: Heartbeats,
}

impl Distributor {
    /// Opens the data directory, and begins to look for the other replicas.
    ///
    /// # Errors
    /// If the directory cannot be used or is another fleet's, or the credentials are no distributor's.
    pub fn open(options: Options, credentials: Credentials) -> Result<Arc<Distributor>, Error> {
        let Options { dir, address, peers, nats_urls } = options;
        let (fleet, partitions) = (credentials.fleet().to_owned(), credentials.partitions());
        let config = replicate::Config::new(dir.join("raft"), fleet, address.clone(), peers, partitions);
        let (state, peers) = (Arc::new(State::new(partitions)), Arc::new(Peers::new(credentials.clone())));
        let replica = Replica::start(config, state.clone(), peers.clone())?;
        let streams = Arc::new(OnceLock::<Streams>::new());
        let reached = Arc::clone(&streams);
        let registry = Registry::open(&credentials, &nats_urls, &dir.join("registry"), move || {
            let streams = reached.get().cloned();
            async move { streams.ok_or(NO_NATS)?.bucket(join::BUCKET).await.map_err(|error| error.to_string()) }
        })?;
        Ok(Arc::new(Distributor {
            address,
            credentials,
            state,
            replica,
            peers,
            registry,
            streams,
            heartbeats: Heartbeats::default(),
        }))
    }

    /// Serves until `stop` resolves, then hands its leaderships over.
    ///
    /// # Errors
    /// If the replica cannot go on.
    pub async fn serve(
        self: &Arc<Self>,
        listener: TcpListener,
        proxies: Proxies,
        stop: impl Future<Output = ()>,
    ) -> Result<(), Error> {
        let (leader, watched) = (Arc::clone(self), Arc::clone(self));
        let router = Router::new()
            .unary(
                PROPOSE,
                |who| *who == Principal::Translator,
                move |_, proposal| leader.clone().propose(proposal),
            )
            .streaming(link::WATCH, Principal::is_agent, move |caller, requests| {
                watch::open(watched.clone(), caller, requests)
            });
        let router = self.registry.routes(inspect::routes(transport::routes(router, &self.replica), self));
        let direct = direct::Direct::new(proxies.authenticator);
        let router = direct.for_proxies(direct.for_agents(router, self));
        let mut apart = tokio::task::JoinSet::new();
        if let Some(listener) = proxies.listener {
            let router = direct.for_proxies(Router::new());
            apart.spawn(rpc::serve(listener, self.credentials.clone(), router, std::future::pending()));
        }
        let stopped = async {
            stop.await;
            self.replica.stop().await;
        };
        tokio::select! {
            () = rpc::serve(listener, self.credentials.clone(), router, stopped) => Ok(()),
            error = self.replica.failed() => Err(error.into()),
        }
    }

    /// Does what needs NATS, until it is dropped: clusters can join and leave, and operators see logs and agents.
    pub async fn attend(&self, nats: async_nats::Client, streams: Streams) {
        let streams = self.streams.get_or_init(|| streams);
        let listening = async {
            if let Err(error) = self.heartbeats.listen(&nats).await {
                tracing::error!(
                    "the heartbeats of agents cannot be heard: {error}; restart this distributor"
                );
            }
        };
        tokio::join!(listening, retire::removed_clusters(self, streams));
    }

    /// What is missing until it serves every partition; empty if nothing.
    pub fn missing(&self) -> Vec<String> {
        let behind = (0..self.credentials.partitions()).find_map(|partition| self.current(partition).err());
        self.replica
            .status()
            .problem
            .into_iter()
            .chain(behind.map(|status| status.message().to_owned()))
            .collect()
    }

    fn current(&self, partition: u16) -> Result<(), Status> {
        if self.replica.is_current(partition) {
            return Ok(());
        }
        Err(Status::unavailable(format!(
            "this distributor is not up to date with partition {partition}: see that most distributors run and reach each other"
        )))
    }

    fn partition_of(&self, cluster: &ClusterId) -> Partition {
        partition_of(cluster, self.credentials.partitions())
    }

    fn streams(&self) -> Result<&Streams, Status> {
        self.streams.get().ok_or_else(|| Status::unavailable(NO_NATS))
    }

    async fn propose(self: Arc<Self>, mut proposal: Proposal) -> Result<Receipt, Status> {
        let group =
            u16::try_from(proposal.partition).ok().filter(|group| *group < self.credentials.partitions());
        let group =
            group.ok_or_else(|| Status::invalid_argument("no such partition: use one count everywhere"))?;
        if !self.replica.leads(group) {
            return Ok(Receipt { position: None, leader: self.replica.leader(group) });
        }
        {
            let partition = self.state.lock(group);
            if !proposal.fits(partition.position) {
                return Ok(Receipt { position: Some(partition.position), leader: None });
            }
            partition.reduce(&mut proposal);
        }
        match self.replica.propose(group, proposal.encode_to_vec().into()).await {
            Ok(answer) => {
                for delta in &proposal.deltas {
                    shard::hop("committed", delta.delta.observed_unix_nanos);
                }
                Ok(Receipt { position: Position::decode(answer).ok(), leader: None })
            }
            Err(ProposeError::NotLeader { leader }) => Ok(Receipt { position: None, leader }),
            Err(error) => Err(Status::unavailable(error.to_string())),
        }
    }
}
