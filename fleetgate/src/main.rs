//! fleetgate: an event-sourced control plane for Envoy gateways.

mod admin;
mod args;
mod causes;
mod client;
mod commands;
#[cfg(test)]
mod definitions;
mod envoy;
#[cfg(test)]
mod features_page;
mod hardening;
mod kubernetes;
mod listen;
mod metrics;
mod resources;
mod state_dir;
mod token;
mod yaml;

use std::process::ExitCode;

use clap::Parser;

fn main() -> ExitCode {
    let cli = args::Cli::parse();
    match commands::run(cli.command) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("fleetgate: {}", causes::causes(&error));
            ExitCode::FAILURE
        }
    }
}
