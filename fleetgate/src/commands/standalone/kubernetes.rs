//! `--kubernetes`: objects from an API server, Envoys as pods.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use agent::{Agent, ByCertificate, Field, Installation, Work};
use anyhow::Context;
use distribute::Listener;
use ingest::kubernetes::source;
use join::Location;
use tokio::time::Instant;

use super::limits;
use super::member::Applicant;
use super::pipeline::{Mode, Pipeline};
use crate::admin;
use crate::args::{Kubernetes, Member, Standalone};
use crate::causes::causes;
use crate::commands::process::bind;
use crate::kubernetes::{connect, may_pass};
use crate::state_dir::{self, StateDir};

/// How long a start may wait for the API server: less than a liveness probe waits for us.
const START: Duration = Duration::from_secs(20);
const START_PAUSE: Duration = Duration::from_secs(1);

/// Runs until SIGTERM or ctrl-c.
///
/// # Errors
/// If it cannot start.
pub(super) async fn run(args: Standalone, member: Option<&Member>) -> anyhow::Result<()> {
    let kubernetes = &args.kubernetes;
    let (host, port) = kubernetes.cluster.xds_service()?;
    let namespaces = kubernetes.watched.names();
    let state = StateDir::lock(&state_dir::resolve(args.state_dir.as_deref(), Path::new("/kubernetes"))?)?;
    let installation = kubernetes.installation();
    let mut agent = reach(kubernetes, &installation).await?;
    let credentials = Location::secret(agent.client(), &installation.namespace, join::SECRET);
    let applicant = Applicant::apply(member, credentials).await?;
    let tls = agent.server_tls(&host)?;
    let xds = bind(kubernetes.xds_listen, "xDS", "--xds-listen").await?;
    let health = bind(kubernetes.health, "health", "--health").await?;
    let replicas = bind(kubernetes.replica_listen, "other replicas", "--replica-listen").await?;
    let admin = admin::bind(args.admin).await?;
    let env = kubernetes.env(translate::Env::pods());
    let pipeline = Pipeline::open(&args, member, state, env, true).await?;
    let options = source::Options {
        cluster: installation.cluster,
        epoch: pipeline.epoch(),
        known: pipeline.known(),
        limits: limits(),
        namespaces: namespaces.clone(),
        services_of: translate::services_of,
    };
    let (batches, handle) = source::start(agent.client(), options, Arc::clone(&pipeline.relay.keys));
    let work = Work {
        statuses: Arc::clone(&pipeline.relay.statuses),
        seen: handle.seen().clone(),
        classes: pipeline.classes_in_use(),
        namespaces,
        proxy_image: kubernetes.proxy_image.clone(),
        xds: (host.clone(), port),
        distributors: member.and_then(Member::distributors).transpose()?,
    };
    let peers = agent.start(work, replicas)?;
    let address = admin.local_addr()?;
    tracing::info!(
        "xDS with mutual TLS at {} as {host}:{port}, health at http://{}, admin at http://{address}, state in {}",
        xds.local_addr()?,
        health.local_addr()?,
        pipeline.state.path().display()
    );
    let file = pipeline.state.join("admin.address");
    std::fs::write(&file, address.to_string()).with_context(|| format!("cannot write {}", file.display()))?;
    // Objects of an API server have no files.
    let locate = move |fields: &[Field]| {
        let _source = &handle;
        vec![None; fields.len()]
    };
    let mode = Mode {
        batches,
        locate: Box::new(locate),
        listeners: vec![Listener::Tls(xds, tls)],
        authenticator: Arc::new(ByCertificate),
        admin,
        health: Some(health),
        joined: applicant.map(|applicant| applicant.joined(agent.name().to_owned(), peers.leads())),
        peers: Some(peers),
        direct: pipeline.direct(&args, agent.authority()),
        proxies: None,
    };
    let ended = pipeline.run(mode).await;
    agent.leave().await;
    ended
}

/// Our place in the cluster. The API server may be away for a while, or a file of its kubeconfig: then it is asked again,
/// and only at last given up.
async fn reach(kubernetes: &Kubernetes, installation: &Installation) -> anyhow::Result<Agent> {
    let begun = Instant::now();
    loop {
        let reached = async {
            let (client, server) = connect(&kubernetes.cluster).await?;
            Agent::join(client, server, installation.clone(), kubernetes.pod.as_deref()).await
        };
        match reached.await {
            Err(problem) if may_pass(&problem) && begun.elapsed() < START => {
                tracing::warn!("{}; it is tried again", causes(&problem));
                tokio::time::sleep(START_PAUSE).await;
            }
            reached => return reached,
        }
    }
}
