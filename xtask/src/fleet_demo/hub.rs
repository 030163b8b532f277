//! The demo's hub, as its operator sees it.

use std::path::{Path, PathBuf};

use serde_json::Value;
use tempfile::TempDir;

use super::Cluster;
use crate::Outcome;

/// As `examples/fleet/hub.values.yaml` has it.
const ADDRESS: &str = "10.64.0.1:30010";

pub(super) struct Hub<'a> {
    home: &'a Cluster<'a>,
    fleetgate: PathBuf,
    /// Has the operator's credentials, and tokens.
    dir: TempDir,
}

impl<'a> Hub<'a> {
    pub(super) fn install(home: &'a Cluster<'a>, fleetgate: &Path) -> Outcome<Hub<'a>> {
        home.make_namespace("fleetgate-hub")?;
        let notes = home.helm("install fleetgate-hub deploy/charts/fleetgate-hub -n fleetgate-hub -f examples/fleet/hub.values.yaml")?;
        print!("{}", home.shell("kubectl get pods -n fleetgate-hub")?);
        // The credentials are taken as the chart's notes say, so these stay true.
        let lines = notes.split("\n\n").find(|lines| lines.contains("mkdir"));
        let lines =
            lines.ok_or_else(|| format!("the chart's notes do not say how to take credentials:\n{notes}"))?;
        let dir = tempfile::tempdir().map_err(|error| format!("cannot make a directory: {error}"))?;
        home.shell(&format!("cd {:?}\n{lines}", dir.path()))?;
        Ok(Hub { home, fleetgate: fleetgate.to_owned(), dir })
    }

    /// The line of a command of fleetgate against the hub.
    pub(super) fn command(&self, words: &str) -> String {
        format!(
            "{:?} {words} --hub {ADDRESS} --credentials {:?}",
            self.fleetgate,
            self.dir.path().join("operator")
        )
    }

    /// What it prints.
    pub(super) fn ask(&self, words: &str) -> Outcome<String> {
        self.home.until("an answer of the hub", || self.home.shell(&self.command(words)))
    }

    /// Makes a token, and installs the agent's chart with it or upgrades to it.
    pub(super) fn join(&self, cluster: &Cluster, verb: &str, more: &str) -> Outcome {
        let (name, token) = (cluster.name, self.dir.path().join("token"));
        let words = format!("cluster join {name} > {token:?}");
        println!("{}$ fleetgate {words}", self.home.name);
        self.ask(&words)?;
        let values =
            format!("--set cluster.name={name} --set hub.url={ADDRESS} --set-file join.token={token:?}");
        cluster
            .helm(&format!(
                "{verb} fleetgate deploy/charts/fleetgate-agent -n fleetgate-system {values} {more}"
            ))
            .map(drop)
    }

    /// Waits until these clusters are in step with the hub, and their Envoys with them; their revisions.
    pub(super) fn serves(&self, clusters: &[&Cluster]) -> Outcome<Vec<u64>> {
        self.home.until("clusters that the hub serves", || {
            let status: Value =
                serde_json::from_str(&self.ask("status -o json")?).map_err(|error| error.to_string())?;
            let revision = |cluster: &&Cluster| {
                let found =
                    list(&status["clusters"]).find(|one| one["name"] == cluster.name && is_served(one));
                found
                    .and_then(|one| one["revision"].as_u64())
                    .ok_or_else(|| format!("{} is not: {status}", cluster.name))
            };
            clusters.iter().map(revision).collect()
        })
    }
}

fn is_served(cluster: &Value) -> bool {
    let mut proxies = list(&cluster["agents"]).flat_map(|agent| list(&agent["proxies"]));
    cluster["state"] == "SYNCED"
        && cluster["pieces"].as_u64() > Some(0)
        && proxies.any(|proxy| proxy["state"] == "SYNCED")
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}
