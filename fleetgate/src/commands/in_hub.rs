//! `fleetgate translator` and `fleetgate distributor`

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use anyhow::ensure;
use identity::{Credentials, Principal};
use store::jetstream::{Settings, Streams};

use super::process::{self, bind};
use crate::admin::{self, Aside};
use crate::args::{Distributor, InHub, Translator};
use crate::state_dir::StateDir;

/// That NATS is not connected yet is no news for this long.
const CONNECTING: Duration = Duration::from_secs(2);
/// Refusals that are not believed: servers that have just started do not all know the account, or each other.
const REFUSALS: usize = 10;
const RETRY: Duration = Duration::from_millis(500);

/// Runs a process of the hub until SIGTERM or ctrl-c.
pub(super) fn run(hub: &InHub, work: impl Future<Output = anyhow::Result<()>>) -> anyhow::Result<()> {
    process::begin(hub.log);
    process::raise_open_files();
    // Half of the cores: each idle worker is woken for nothing, and the disk has threads of its own.
    let workers = std::thread::available_parallelism().map_or(1, |cores| cores.get().div_ceil(2));
    tokio::runtime::Builder::new_multi_thread().worker_threads(workers).enable_all().build()?.block_on(work)
}

pub(super) async fn translator(args: &Translator) -> anyhow::Result<()> {
    let mut stop = Box::pin(process::stop()?);
    let prometheus = crate::metrics::install()?;
    let credentials = credentials(&args.hub, &Principal::Translator)?;
    let state = StateDir::lock(&args.state_dir)?;
    let waits = Arc::new(AtomicBool::new(true));
    let asked = Arc::clone(&waits);
    let missing =
        move || Vec::from_iter(asked.load(Ordering::Relaxed).then(|| "NATS is not reached yet".to_owned()));
    let _health = serve_health(&args.hub, prometheus, state.path(), missing).await?;
    let nats = tokio::select! {
        reached = Box::pin(reach(&args.hub, &credentials)) => reached?,
        () = &mut stop => return Ok(()),
    };
    waits.store(false, Ordering::Relaxed);
    let options = hub::translator::Options {
        name: args.name.clone(),
        lease: args.lease,
        distributors: args.distributors.clone(),
        dir: state.join("snapshots"),
        history: Settings::default().history + 1,
    };
    Ok(hub::translator::run(options, credentials, nats, stop).await?)
}

pub(super) async fn distributor(args: &Distributor) -> anyhow::Result<()> {
    let stop = process::stop()?;
    let prometheus = crate::metrics::install()?;
    let credentials = credentials(&args.hub, &Principal::Distributor)?;
    let listener = bind(args.listen, "the fleet", "--listen").await?;
    let mut proxies =
        hub::distributor::Proxies { listener: None, authenticator: Arc::new(agent::ByCertificate) };
    if let Some(address) = args.xds_listen {
        proxies.listener = Some(bind(address, "xDS", "--xds-listen").await?);
    }
    let options = hub::distributor::Options {
        dir: args.data_dir.clone(),
        address: args.advertise.clone(),
        peers: args.peers.clone(),
        nats_urls: if args.advertise_nats.is_empty() { &args.hub.nats } else { &args.advertise_nats }.clone(),
    };
    let distributor = hub::distributor::Distributor::open(options, credentials.clone())?;
    let asked = Arc::clone(&distributor);
    let _health = serve_health(&args.hub, prometheus, &args.data_dir, move || asked.missing()).await?;
    tracing::info!(
        "fleet {} is served at {} as {}",
        credentials.fleet(),
        listener.local_addr()?,
        args.advertise
    );
    let attending = async {
        let (nats, streams) = reach(&args.hub, &credentials).await?;
        distributor.attend(nats, streams).await;
        Ok(())
    };
    tokio::select! {
        served = distributor.serve(listener, proxies, stop) => Ok(served?),
        refused = Box::pin(attending) => refused,
    }
}

fn credentials(args: &InHub, role: &Principal) -> anyhow::Result<Credentials> {
    let credentials = Credentials::open(&args.credentials)?;
    let (dir, whose) = (args.credentials.display(), credentials.principal());
    ensure!(whose == role, "--credentials {dir} are those of {whose}: give those of {role}");
    Ok(credentials)
}

async fn serve_health(
    args: &InHub,
    prometheus: metrics_exporter_prometheus::PrometheusHandle,
    dir: &Path,
    missing: impl Fn() -> Vec<String> + Send + Sync + 'static,
) -> anyhow::Result<Aside> {
    hub::describe_metrics();
    let (listener, aside) = (bind(args.health, "health", "--health").await?, Aside::new()?);
    tracing::info!("health at http://{}, state in {}", listener.local_addr()?, dir.display());
    aside.spawn(crate::metrics::upkeep(prometheus.clone()));
    aside.spawn(admin::serve_health(listener.into_std()?, prometheus, dir.to_owned(), missing));
    Ok(aside)
}

/// Waits for NATS, however long it is away, and makes the streams.
///
/// # Errors
/// If it is unsuitable.
async fn reach(args: &InHub, credentials: &Credentials) -> anyhow::Result<(async_nats::Client, Streams)> {
    let nats = credentials.nats(&args.nats).await?;
    let settings = Settings {
        fleet: credentials.fleet().to_owned(),
        partitions: credentials.partitions(),
        replicas: args.nats_replicas.into(),
        max_bytes: u64::from(args.stream_size) << 20,
        allow_unsafe_sync: args.allow_unsafe_sync,
        system: credentials.nats_system(&args.nats).await?,
        ..Settings::default()
    };
    let (mut told, mut refusals, begun) = (None, 0, Instant::now());
    loop {
        match Streams::provision(nats.clone(), settings.clone()).await {
            Ok(streams) => return Ok((nats, streams)),
            Err(error) if !error.is_passing() && refusals < REFUSALS => refusals += 1,
            Err(error) if !error.is_passing() => return Err(error.into()),
            Err(error) if told.as_ref() == Some(&error) || begun.elapsed() < CONNECTING => {}
            Err(error) => tracing::warn!("{}", told.insert(error)),
        }
        tokio::time::sleep(RETRY).await;
    }
}
