//! What every process that serves begins with.

use std::net::SocketAddr;

use anyhow::Context;
use tokio::net::TcpListener;
use tokio::signal::unix::{SignalKind, signal};
use tracing_subscriber::filter::{LevelFilter, Targets};
use tracing_subscriber::prelude::*;

use crate::args::LogLevel;

/// Heap, log and hardening; before any thread is started.
pub(super) fn begin(level: LogLevel) {
    share_one_heap();
    log_to_stderr(level);
    crate::hardening::begin();
}

/// Resolves at SIGTERM or ctrl-c, also one that comes before it is polled.
pub(super) fn stop() -> std::io::Result<impl Future<Output = ()>> {
    let (mut terminate, mut interrupt) = (signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?);
    Ok(async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
        tracing::info!("stopping");
    })
}

pub(super) async fn bind(address: SocketAddr, what: &str, flag: &str) -> anyhow::Result<TcpListener> {
    let problem = || format!("cannot serve {what} at {address}: free it or choose another with {flag}");
    TcpListener::bind(address).await.with_context(problem)
}

/// Takes what the system allows of open files, and says how many that are.
pub(super) fn raise_open_files() -> usize {
    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
    let limit = getrlimit(Resource::Nofile);
    // Refused, it stays as it is.
    let _ = setrlimit(Resource::Nofile, Rlimit { current: limit.maximum, maximum: limit.maximum });
    getrlimit(Resource::Nofile).current.and_then(|files| files.try_into().ok()).unwrap_or(usize::MAX)
}

/// glibc gives each thread a heap of its own, and what one thread allocates and another frees stays
/// there: a fifth more memory at 10,000 routes. It takes the limit from the environment alone, so the
/// process starts once more with it, under the same pid.
fn share_one_heap() {
    use std::os::unix::process::CommandExt;
    const ARENAS: &str = "MALLOC_ARENA_MAX";
    if std::env::var_os(ARENAS).is_none()
        && let Ok(program) = std::env::current_exe()
    {
        // It returns only if it failed; then things go on with more memory.
        let _ = std::process::Command::new(program).args(std::env::args_os().skip(1)).env(ARENAS, "1").exec();
    }
}

fn log_to_stderr(level: LogLevel) {
    let level = match level {
        LogLevel::Error => tracing::Level::ERROR,
        LogLevel::Warn => tracing::Level::WARN,
        LogLevel::Info => tracing::Level::INFO,
        LogLevel::Debug => tracing::Level::DEBUG,
        LogLevel::Trace => tracing::Level::TRACE,
    };
    // Each failed request at level ERROR, without saying which: whoever makes it tells what it means.
    let of_requests = if level >= tracing::Level::DEBUG { level.into() } else { LevelFilter::OFF };
    let targets = Targets::new()
        .with_default(level)
        .with_target("kube_client::client::builder", of_requests)
        .with_target("async_nats", of_requests);
    tracing_subscriber::fmt()
        .with_writer(std::io::stderr)
        .with_ansi(false)
        .with_target(false)
        .with_max_level(level)
        .finish()
        .with(targets)
        .init();
}
