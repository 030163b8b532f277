//! `cargo xtask chaos`: faults of a fleet, each a test of `fleetgate/tests/e2e/fleet/`.

use std::path::PathBuf;
use std::time::Instant;

use crate::command::{self, cargo};
use crate::{Outcome, programs, tools};

/// Name, its test below `fleet::`, the promises of `docs/fleet.md` that it shows, and what happens.
type Fault = (&'static str, &'static str, &'static [u8], &'static str);

#[rustfmt::skip]
const FAULTS: &[Fault] = &[
    ("kill-agents", "chaos::processes::kill_agents", &[1, 2, 4], "SIGKILL of one agent and of all, in a loop"),
    ("kill-translators", "chaos::processes::kill_translators", &[1, 2], "SIGKILL of one translator and of all, in a loop"),
    ("kill-distributors", "chaos::processes::kill_distributors", &[1, 3], "SIGKILL of one distributor and of all, in a loop"),
    ("raft-leader", "chaos::processes::raft_leader", &[3, 5], "the Raft leader is killed every few seconds"),
    ("paused-translator", "chaos::processes::paused_translator", &[4], "SIGSTOP past the lease, then SIGCONT"),
    ("membership", "chaos::processes::membership", &[3], "distributors are added and removed"),
    ("upgrade", "chaos::processes::upgrade", &[3, 8], "one process after another restarts with a second build"),
    ("clock-skew", "chaos::processes::clock_skew", &[3], "failover between processes whose clocks differ"),
    ("nats-leader", "chaos::nats::nats_leader", &[2], "the leader of a stream is killed, in a loop"),
    ("nats-down", "chaos::nats::nats_down", &[1, 2, 12], "all of NATS is away for a minute"),
    ("stream-deleted", "chaos::nats::stream_deleted", &[2, 4], "one stream is deleted, then all"),
    ("nats-disk-lost", "chaos::nats::nats_disk_lost", &[2], "one NATS server loses its disk, then all"),
    ("deliveries", "chaos::nats::deliveries", &[4, 6], "events come twice, reordered, late, or do not decode"),
    ("data-dir", "chaos::disks::data_dir", &[2, 3], "a distributor's data directory is lost or truncated, then all"),
    ("slow-disk", "chaos::disks::slow_disk", &[2], "syncs of distributors, a NATS server and an agent are slow"),
    ("full-disk", "chaos::disks::full_disk", &[1, 2], "most distributors' disks are full"),
    ("island", "chaos::islands::island", &[4, 12], "an agent is cut off while pods move, and comes back"),
    ("hub-gone", "chaos::islands::hub_gone", &[1, 12], "no hub while proxies start (1 -> 10) and pods move"),
    ("kubernetes", "in_kubernetes::a_cluster_gets_the_same_bytes_from_a_fleet_as_alone", &[2, 8, 11], "the hub and the leading agent of a real cluster are killed"),
];

/// What CI runs, with fewer rounds.
const QUICK: [&str; 5] = ["kill-translators", "raft-leader", "stream-deleted", "island", "hub-gone"];
const SECOND_BUILD: &str = "FLEETGATE_SECOND_BUILD";

pub(crate) fn run(mut arguments: pico_args::Arguments) -> Outcome {
    let (list, quick) = (arguments.contains("--list"), arguments.contains("--quick"));
    let faults = choose(&arguments.finish(), quick)?;
    if list {
        faults.iter().for_each(|(name, _, _, what)| println!("{name:<20}{what}"));
        return Ok(());
    }
    let (envoy, _) = (tools::envoy()?, tools::nats_server()?);
    let second_build = prepare(&faults)?;
    programs::build_tests()?;
    let (mut rows, mut failed) = (Vec::new(), 0);
    for (place, (name, test, promises, what)) in faults.iter().enumerate() {
        println!("[{}/{}] {name}: {what}", place + 1, faults.len());
        let mut tests =
            cargo(&["test", "--workspace", "--test", "e2e", "--", "--include-ignored", "--nocapture"]);
        tests.args(["--exact", &format!("fleet::{test}")]).env("FLEETGATE_ENVOY", &envoy);
        tests
            .envs(quick.then_some(("FLEETGATE_QUICK", "1")))
            .envs(second_build.iter().map(|it| (SECOND_BUILD, it)));
        let begun = Instant::now();
        let output = tests.output().map_err(|error| format!("cannot run cargo: {error}"))?;
        let said = String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
        // One that was skipped has no figure, and has not passed.
        let figure = said.lines().find_map(|line| Some(line.split_once("figure: ")?.1));
        let figure = figure.filter(|_| output.status.success()).unwrap_or_else(|| {
            said.lines().for_each(|line| println!("  | {line}"));
            failed += 1;
            "FAILED"
        });
        println!("       {figure} ({} s)", begun.elapsed().as_secs());
        rows.extend(promises.iter().map(|promise| (promise, name, figure.to_owned())));
    }
    rows.sort();
    println!("\n{:<10}{:<20}FIGURE", "PROMISE", "TEST");
    rows.iter().for_each(|(promise, name, figure)| println!("P{promise:<9}{name:<20}{figure}"));
    println!("\n{} passed, {failed} failed", faults.len() - failed);
    if failed == 0 { Ok(()) } else { Err("see above; `cargo xtask chaos NAME` runs one again".to_owned()) }
}

fn choose(names: &[std::ffi::OsString], quick: bool) -> Outcome<Vec<&'static Fault>> {
    if names.is_empty() {
        return Ok(FAULTS.iter().filter(|fault| !quick || QUICK.contains(&fault.0)).collect());
    }
    let named = |name: &std::ffi::OsString| {
        let unknown = || format!("no fault is named {}: see `cargo xtask chaos --list`", name.display());
        FAULTS.iter().find(|fault| name == fault.0).ok_or_else(unknown)
    };
    names.iter().map(named).collect()
}

/// Gets what single faults need; the second build, if one does.
fn prepare(faults: &[&Fault]) -> Outcome<Option<PathBuf>> {
    let mut second_build = std::env::var_os(SECOND_BUILD).map(PathBuf::from);
    for (name, ..) in faults {
        match *name {
            "clock-skew" => tools::system(&[("faketime", "faketime")])?,
            "slow-disk" => tools::system(&[("strace", "strace")])?,
            "hub-gone" => tools::system(&tools::SYSTEM)?,
            "kubernetes" => tools::testbed()?,
            "upgrade" if second_build.is_none() => {
                eprintln!(
                    "the second build is a release build; {SECOND_BUILD} names another, of any version"
                );
                command::run(&mut cargo(&["build", "--release", "-p", "fleetgate"]))?;
                second_build = Some(programs::target_directory()?.join("release/fleetgate"));
            }
            _ => {}
        }
    }
    Ok(second_build)
}
