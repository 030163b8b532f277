//! `loadtest fleet`: a real hub under the load of synthetic clusters. See README.md.

mod agent;
mod args;
mod clusters;
mod content;
mod direct;
mod incident;
mod plots;
mod proxy;
mod readings;
mod record;
mod run;
mod subscriptions;
mod tables;
mod tally;
mod witness;

use std::process::ExitCode;

use anyhow::Context;

pub(crate) use self::args::FleetLoad;
use crate::args::Form;

/// Does the runs that the flags ask for, and prints them.
///
/// # Errors
/// If the flags contradict each other, a process does not start, or a change never reaches its proxies.
pub(crate) fn run(load: &FleetLoad) -> anyhow::Result<ExitCode> {
    let scenario =
        load.scenario.as_ref().map(|file| FleetLoad::read(file, std::env::args_os().skip(2))).transpose()?;
    let load = scenario.as_ref().unwrap_or(load);
    let (shapes, programs) = (load.shapes()?, crate::programs(&load.outcome)?);
    let nats_server =
        needs::nats_server().context("no nats-server: run `cargo xtask tools --print nats-server`")?;
    let (mut records, mut json) = (Vec::new(), String::new());
    for rates in shapes.chunk_by(|a, b| *a == args::Shape { change_rate: a.change_rate, ..*b }) {
        let progress = crate::progress("fleet", &format!("{} of {}", records.len() + 1, shapes.len()));
        let measured = run::measure(&programs, &nats_server, load, rates, &progress);
        progress.finish_and_clear();
        for record in measured? {
            let line = serde_json::to_string(&record)?;
            json.extend([&line, "\n"]);
            println!("{}", if load.outcome.output == Form::Json { line } else { tables::of_run(&record) });
            if let Some(file) = &load.json {
                std::fs::write(file, &json).with_context(|| format!("cannot write {}", file.display()))?;
            }
            records.push(record);
        }
    }
    let is_met = records.iter().flat_map(record::Record::checks).all(|check| check.ok);
    if let Some((flag, values)) = load.swept() {
        let runs: Vec<_> = values.iter().copied().zip(records).collect();
        if load.outcome.output == Form::Table {
            print!("{}", tables::of_sweep(flag, &runs));
        }
        load.plot.iter().try_for_each(|file| plots::of_sweep(file, flag, &runs))?;
    } else {
        load.plot.iter().try_for_each(|file| plots::of_run(file, &records[0]))?;
    }
    Ok(if load.outcome.check && !is_met { ExitCode::FAILURE } else { ExitCode::SUCCESS })
}
