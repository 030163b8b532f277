//! The flags of `loadtest fleet`, and the files that hold them.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, ensure};
use clap::{ArgAction::Set, Parser, ValueEnum};
use serde::Serialize;

use crate::args::Outcome;

#[derive(Clone, Debug, Parser)]
#[command(
    args_override_self = true,
    after_help = "Numbers are of the whole fleet. Lists make a sweep: the first run takes the first of each, and so on."
)]
pub(crate) struct FleetLoad {
    /// Clusters, each with a synthetic agent
    #[arg(long, value_name = "C,...", value_delimiter = ',', action = Set, default_value = "10")]
    clusters: Vec<usize>,
    /// Gateways [default: 10 a cluster]
    #[arg(long, value_name = "G,...", value_delimiter = ',', action = Set)]
    gateways: Vec<usize>,
    /// Routes, each with a hostname of its own [default: 100 a Gateway]
    #[arg(long, value_name = "R,...", value_delimiter = ',', action = Set)]
    routes: Vec<usize>,
    /// Services [default: one for 10 routes]
    #[arg(long, value_name = "S,...", value_delimiter = ',', action = Set)]
    services: Vec<usize>,
    /// Endpoints [default: 3 a Service]
    #[arg(long, value_name = "E,...", value_delimiter = ',', action = Set)]
    endpoints: Vec<usize>,
    /// Light delta ADS clients, each with a connection of its own [default: one a Gateway]
    #[arg(long, value_name = "P,...", value_delimiter = ',', action = Set)]
    proxies: Vec<usize>,
    /// Changes a second; none waits for another
    #[arg(long, value_name = "X,...", value_delimiter = ',', action = Set, default_value = "100")]
    change_rate: Vec<usize>,
    /// Translator processes
    #[arg(long, value_name = "N,...", value_delimiter = ',', action = Set, default_value = "2")]
    translators: Vec<usize>,
    /// Distributor processes
    #[arg(long, value_name = "N,...", value_delimiter = ',', action = Set, default_value = "3")]
    distributors: Vec<usize>,
    /// NATS servers; each holds every stream, and syncs every write
    #[arg(long, value_name = "N,...", value_delimiter = ',', action = Set, default_value = "3")]
    nats: Vec<usize>,
    /// Partitions
    #[arg(long, value_name = "N,...", value_delimiter = ',', action = Set, default_value = "16")]
    partitions: Vec<usize>,
    /// How long changes are made: seconds, or 30s, 5m
    #[arg(long, value_name = "D", default_value = "10s", value_parser = time)]
    pub(super) duration: Duration,
    /// Share of the changes that edit a route; the others replace an endpoint
    #[arg(long, value_name = "PERCENT", default_value_t = 20, value_parser = clap::value_parser!(u8).range(0..=100))]
    pub(super) route_edits: u8,
    /// Further clusters, each with a real agent and a real Envoy
    #[arg(long, value_name = "N", default_value_t = 1)]
    pub(super) witnesses: u8,
    /// Make the witnesses' changes in a `fleetgate standalone` too, in turns
    #[arg(long)]
    pub(super) against_standalone: bool,
    /// The light proxies connect to the distributors, with mutual TLS, and not to their agent
    #[arg(long)]
    direct: bool,
    /// What happens after the changes, one after the other
    #[arg(long, value_enum, value_delimiter = ',', action = Set)]
    pub(super) incident: Vec<Incident>,
    /// Clusters that list their objects at the same time
    #[arg(long, value_name = "N", default_value_t = 8, value_parser = clap::value_parser!(u16).range(1..))]
    at_once: u16,
    /// A file of these flags, with comments after `#`; the command line overrides it
    #[arg(long, value_name = "FILE")]
    pub(super) scenario: Option<PathBuf>,
    /// Draw latency: of one run by hop; of a sweep by run, with FILE-cpu.svg and FILE-memory.svg
    #[arg(long, value_name = "FILE.svg")]
    pub(super) plot: Option<PathBuf>,
    /// Write the JSON to a file too
    #[arg(long, value_name = "FILE")]
    pub(super) json: Option<PathBuf>,
    #[command(flatten)]
    pub(super) outcome: Outcome,
}

/// What a fleet has to get over.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Incident {
    /// 500 pods of one cluster are replaced at once
    Rollout,
    /// All proxies lose their connection, miss a change, and come back at once
    Reconnect,
    /// The translator with the most partitions is killed
    LoseTranslator,
}

/// The numbers of one run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
pub(super) struct Shape {
    pub(super) clusters: usize,
    pub(super) gateways: usize,
    pub(super) routes: usize,
    pub(super) services: usize,
    pub(super) endpoints: usize,
    pub(super) proxies: usize,
    pub(super) change_rate: usize,
    pub(super) translators: usize,
    pub(super) distributors: usize,
    pub(super) nats: usize,
    pub(super) partitions: usize,
    pub(super) direct: bool,
    pub(super) at_once: usize,
}

impl FleetLoad {
    /// The flags of a scenario, then `more`.
    pub(super) fn read(file: &Path, more: impl Iterator<Item = OsString>) -> anyhow::Result<FleetLoad> {
        let text =
            std::fs::read_to_string(file).with_context(|| format!("cannot read {}", file.display()))?;
        let words = text.lines().filter_map(|line| line.split('#').next()).flat_map(str::split_whitespace);
        let words = std::iter::once("loadtest fleet").chain(words).map(OsString::from);
        FleetLoad::try_parse_from(words.chain(more)).with_context(|| format!("in {}", file.display()))
    }

    fn lists(&self) -> [(&'static str, &[usize]); 11] {
        [
            ("clusters", &self.clusters),
            ("routes", &self.routes),
            ("gateways", &self.gateways),
            ("services", &self.services),
            ("endpoints", &self.endpoints),
            ("proxies", &self.proxies),
            ("change-rate", &self.change_rate),
            ("translators", &self.translators),
            ("distributors", &self.distributors),
            ("nats", &self.nats),
            ("partitions", &self.partitions),
        ]
    }

    /// The first flag that has a list, and the list.
    pub(super) fn swept(&self) -> Option<(&'static str, &[usize])> {
        self.lists().into_iter().find(|(_, list)| list.len() > 1)
    }

    /// One for each run.
    pub(super) fn shapes(&self) -> anyhow::Result<Vec<Shape>> {
        let runs = self.swept().map_or(1, |(_, list)| list.len());
        for (flag, list) in self.lists() {
            ensure!(
                list.len() <= 1 || list.len() == runs,
                "--{flag}: give one number, or {runs} as the first list has"
            );
            ensure!(flag == "change-rate" || !list.contains(&0), "--{flag}: give numbers above 0");
            ensure!(list.iter().all(|number| *number <= 10_000_000), "--{flag}: give at most 10000000");
        }
        (0..runs).map(|run| self.shape(run)).collect()
    }

    fn shape(&self, run: usize) -> anyhow::Result<Shape> {
        let of = |list: &[usize], default| list.iter().cycle().nth(run).copied().unwrap_or(default);
        let clusters = of(&self.clusters, 1);
        let gateways = of(&self.gateways, 10 * clusters);
        let routes = of(&self.routes, 100 * gateways);
        let services = of(&self.services, gateways.max(routes / 10));
        let (endpoints, proxies) = (of(&self.endpoints, 3 * services), of(&self.proxies, gateways));
        let lists = [&self.change_rate, &self.translators, &self.distributors, &self.nats, &self.partitions];
        let [change_rate, translators, distributors, nats, partitions] = lists.map(|list| of(list, 1));
        ensure!(
            [clusters, gateways, services, routes.min(endpoints)].is_sorted(),
            "each cluster needs a Gateway, each Gateway a Service, each Service a route and an endpoint: \
             raise --gateways, --services, --routes or --endpoints"
        );
        ensure!(
            translators > 1 || !self.incident.contains(&Incident::LoseTranslator),
            "--incident lose-translator: give --translators 2 or more"
        );
        Ok(Shape {
            clusters,
            gateways,
            routes,
            services,
            endpoints,
            proxies,
            change_rate,
            translators,
            distributors,
            nats,
            partitions,
            direct: self.direct,
            at_once: self.at_once.into(),
        })
    }
}

fn time(text: &str) -> Result<Duration, &'static str> {
    let read = |(unit, seconds): (&str, u64)| {
        Some(u64::from(text.strip_suffix(unit)?.parse::<u16>().ok()?) * seconds)
    };
    let seconds = [("", 1), ("s", 1), ("m", 60)].into_iter().find_map(read).filter(|seconds| *seconds > 0);
    seconds.map(Duration::from_secs).ok_or("write a whole number above zero with s or m, e.g. 30s")
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::{FleetLoad, Shape};

    const SCENARIOS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios");

    fn shapes(file: impl AsRef<Path>, more: &str) -> anyhow::Result<Vec<Shape>> {
        FleetLoad::read(&Path::new(SCENARIOS).join(file), more.split_whitespace().map(Into::into))?.shapes()
    }

    #[test]
    fn every_scenario_can_be_read() {
        for file in std::fs::read_dir(SCENARIOS).unwrap() {
            shapes(file.unwrap().path(), "").unwrap();
        }
    }

    #[test]
    fn the_command_line_overrides_a_scenario_and_lists_go_in_step() {
        let runs = shapes("steady-churn.args", "--clusters 1,2 --proxies 5,6").unwrap();
        let runs: Vec<_> = runs.iter().map(|run| (run.clusters, run.proxies, run.change_rate)).collect();
        assert_eq!(runs, [(1, 5, 1000), (2, 6, 1000)]);
        for wrong in ["--clusters 1,2 --proxies 1,2,3", "--routes 1", "--clusters 0", "--duration 0"] {
            assert!(shapes("steady-churn.args", wrong).is_err(), "{wrong}");
        }
    }
}
