//! `fleetgate standalone`: the whole pipeline in one process. `fleetgate agent` is the same, with the hub of a fleet in
//! the place of the translator.

mod directory;
mod kubernetes;
mod member;
mod outputs;
mod pipeline;
mod translating;
mod wiring;

use crate::args::{Member, Standalone};

/// Runs until SIGTERM or ctrl-c.
///
/// # Errors
/// If it cannot start: nothing has been acknowledged then.
pub(super) fn run(args: Standalone, member: Option<&Member>) -> anyhow::Result<()> {
    super::process::begin(args.log);
    // A change goes from task to task; with a second worker each step may wake it. What takes long makes room for others.
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
    match args.config.clone() {
        Some(config) => runtime.block_on(directory::run(args, member, config)),
        None => runtime.block_on(kubernetes::run(args, member)),
    }
}

/// Bounds of the source, with the translator's schema: what an API server would refuse is refused here.
pub(super) fn limits() -> ingest::Limits {
    ingest::Limits { schema: translate::validate, ..ingest::Limits::default() }
}
