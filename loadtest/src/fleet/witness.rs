//! Real agents with real Envoys, and a standalone to hold them against: file written -> new answer.

use std::time::{Duration, Instant};

use anyhow::ensure;
use loadtest::backend::Backend;
use loadtest::local_hub::LocalHub;

use super::args::FleetLoad;
use super::clusters::PATIENCE;
use crate::directory::Layout;
use crate::objects::{Answers, Files, Hosts};
use crate::programs::Programs;
use crate::scenario::{self, Step};
use crate::side::Side;
use crate::watch::{Watch, Wrong};

const LAYOUT: Layout =
    Layout { routes: 10, hosts: Hosts::Own, files: Files::Many, answers: Answers::Backend };

pub(super) struct Witnesses {
    all: Vec<Witness>,
    _backend: Backend,
    _temporary: Option<tempfile::TempDir>,
}

struct Witness {
    side: Side,
    is_agent: bool,
    steps: Vec<Step>,
    watch: Watch,
    millis: Vec<f64>,
    /// How many of them are of earlier runs.
    earlier: usize,
}

impl Witnesses {
    /// Starts them, and waits until the hub translates for the agents.
    pub(super) fn start(programs: &Programs, hub: &LocalHub, load: &FleetLoad) -> anyhow::Result<Witnesses> {
        let (dir, _temporary) = programs.directory()?;
        let (_backend, pod) = crate::bed::backend(programs, "blue")?;
        let mut commands = Vec::from_iter(load.against_standalone.then(|| "standalone".to_owned()));
        for name in (0..load.witnesses).map(|number| format!("witness-{number}")) {
            let (token, hub) = (hub.operate(&["cluster", "join", &name])?, hub.addresses().join(","));
            commands.push(format!(
                "agent --cluster-name {name} --hub {hub} --island-after 1d --join-token {token}"
            ));
        }
        let mut all = Vec::new();
        for (number, command) in commands.iter().enumerate() {
            let side = Side::start_as(
                command,
                programs,
                &dir.join(number.to_string()),
                LAYOUT,
                programs.default_tables(),
                &pod,
            )?;
            let (steps, watch) = (
                scenario::propagation(&side.directory, &pod, scenario::EXTRAS),
                Watch::new(side.port, side.steady()),
            );
            let mut witness = Witness {
                side,
                is_agent: command.starts_with("agent"),
                steps,
                watch,
                millis: Vec::new(),
                earlier: 0,
            };
            let begun = Instant::now();
            while !witness.follows_hub()? {
                ensure!(begun.elapsed() < PATIENCE, "a witness stays an island: see its log (--keep)");
                witness.side.check_alive()?;
                std::thread::sleep(Duration::from_millis(50));
            }
            all.push(witness);
        }
        Ok(Witnesses { all, _backend, _temporary })
    }

    /// Adds and removes routes, one witness after the other, until `is_over`.
    pub(super) fn watch(&mut self, pause: Duration, is_over: impl Fn() -> bool) -> anyhow::Result<()> {
        self.all.iter_mut().for_each(|one| one.earlier = one.millis.len());
        while !is_over() && !self.all.is_empty() {
            for Witness { side, steps, watch, millis, .. } in &mut self.all {
                std::thread::sleep(pause);
                let (step, begun) = (&steps[millis.len() % steps.len()], Instant::now());
                step.apply(&side.directory)?;
                millis.push(watch.await_answer(step, begun)?.as_secs_f64() * 1e3);
            }
        }
        for witness in &self.all {
            ensure!(
                witness.follows_hub()?,
                "a witness translated for itself: its figures say nothing of the hub"
            );
        }
        Ok(())
    }

    /// What each new route took, of the agents or of the standalone. Every other step is a removal.
    pub(super) fn millis(&self, of_agents: bool) -> Vec<f64> {
        self.all
            .iter()
            .filter(|one| one.is_agent == of_agents)
            .flat_map(|one| one.millis.iter().copied().step_by(2).skip(one.earlier.div_ceil(2)))
            .collect()
    }

    pub(super) fn wrong(&self) -> Wrong {
        let mut wrong = Wrong::new();
        for (what, count) in self.all.iter().flat_map(|one| &one.watch.wrong) {
            *wrong.entry(what.clone()).or_default() += count;
        }
        wrong
    }
}

impl Witness {
    /// True if an agent is no island, and has translated none of its changes.
    fn follows_hub(&self) -> anyhow::Result<bool> {
        let metrics = self.side.control_plane.metrics()?;
        let hops = metrics.by_label("fleetgate_hop_seconds_count", "hop");
        let has_heard_all = hops.get("relayed").copied().unwrap_or(0.0) >= self.millis.len() as f64;
        let is_island = !metrics.has("fleetgate_island") || metrics.sum("fleetgate_island") > 0.0;
        Ok(!self.is_agent || (has_heard_all && !is_island && !hops.contains_key("translated")))
    }
}
