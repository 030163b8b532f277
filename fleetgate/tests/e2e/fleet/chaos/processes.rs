//! Processes that are killed, paused, replaced, or wrong about the time.

use std::path::PathBuf;
use std::process::Command;

use loadtest::local_hub::{LocalHub, Process};

use super::{Chaos, amount};
use crate::harness::{kill, until};

/// One of a kind stays away; then all are away.
async fn kill_in_turn(chaos: &mut Chaos, kind: fn(&mut LocalHub) -> &mut Vec<Process>) {
    for round in 0..amount(3, 1) as usize {
        chaos.churn(1).await;
        let all = kind(&mut chaos.fleet.hub);
        let one = round % all.len();
        all[one].kill();
        chaos.recover().await;
        chaos.edit();
        kind(&mut chaos.fleet.hub).iter_mut().for_each(Process::kill);
        chaos.churn(1).await;
        kind(&mut chaos.fleet.hub).iter_mut().for_each(|process| process.restart().unwrap());
        chaos.recover().await;
    }
}

async fn stop(process: &mut Process) {
    kill("TERM", process.pid().unwrap());
    assert!(until("it ends", async || process.ended().ok_or_else(|| process.log())).await.success());
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn kill_translators() {
    let Some(mut chaos) = Chaos::start().await else { return };
    kill_in_turn(&mut chaos, |hub| &mut hub.translators).await;
    chaos.end("").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn kill_distributors() {
    let Some(mut chaos) = Chaos::start().await else { return };
    kill_in_turn(&mut chaos, |hub| &mut hub.distributors).await;
    chaos.end("").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn kill_agents() {
    let Some(mut chaos) = Chaos::start().await else { return };
    for round in 0..amount(4, 2) as usize {
        chaos.churn(1).await;
        let count = 1 + round % 2;
        for cluster in [&mut chaos.west, &mut chaos.east].into_iter().take(count) {
            cluster.agent.signal("KILL");
        }
        chaos.edit();
        for cluster in [&mut chaos.west, &mut chaos.east].into_iter().take(count) {
            cluster.agent.restart().await;
        }
        chaos.recover().await;
    }
    chaos.end("").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn raft_leader() {
    let Some(mut chaos) = Chaos::start().await else { return };
    for _ in 0..amount(6, 2) {
        let (_, leader) = chaos.owner_and_leader().await;
        chaos.edit();
        chaos.fleet.hub.distributors[leader].kill();
        chaos.recover().await;
        chaos.fleet.hub.distributors[leader].restart().unwrap();
        chaos.churn(2).await;
    }
    chaos.recover().await;
    let (before, (_, leader)) = (chaos.sent().await, chaos.owner_and_leader().await);
    chaos.fleet.hub.distributors[leader].restart().unwrap();
    chaos.is_level().await;
    chaos.traffic[0].more(100).await;
    assert_eq!(chaos.sent().await, before);
    chaos.end("0 resources resent").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn paused_translator() {
    let Some(mut chaos) = Chaos::start().await else { return };
    let (epoch, (owner, _)) = (chaos.partition().await["epoch"].as_u64(), chaos.owner_and_leader().await);
    let pid = chaos.fleet.hub.translators[owner].pid().unwrap();
    chaos.edit();
    kill("STOP", pid);
    chaos.churn(7).await;
    chaos.recover().await;
    assert!(chaos.partition().await["epoch"].as_u64() > epoch);
    kill("CONT", pid);
    chaos.churn(3).await;
    let name = &chaos.fleet.hub.translators[owner].name;
    chaos.fleet.expect("status", |tables| tables.contains(name)).await;
    chaos.end("").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn membership() {
    let Some(mut chaos) = Chaos::start().await else { return };
    chaos.fleet.hub.add_distributors(2).unwrap();
    chaos.fleet.hub.add_translator().unwrap();
    chaos.churn(2).await;
    chaos.is_level().await;
    for _ in 0..2 {
        let leaving = chaos.fleet.hub.distributors.remove(0);
        chaos.fleet.expect(&format!("hub remove-replica {}", leaving.name), |_| true).await;
        chaos.recover().await;
    }
    chaos.fleet.status(|status| status["replicas"].as_array().unwrap().len() == 3).await;
    // Two of five would be no quorum.
    chaos.fleet.hub.distributors[2].kill();
    chaos.recover().await;
    chaos.fleet.hub.distributors[2].restart().unwrap();
    chaos.end("3 -> 5 -> 3 distributors").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn upgrade() {
    let Some(mut chaos) = Chaos::start().await else { return };
    let build =
        PathBuf::from(std::env::var_os("FLEETGATE_SECOND_BUILD").expect("`cargo xtask chaos` names it"));
    for place in 0..5 {
        chaos.recover().await;
        let (before, hub) = (chaos.sent().await, &mut chaos.fleet.hub);
        let process = hub.distributors.iter_mut().chain(&mut hub.translators).nth(place).unwrap();
        stop(process).await;
        process.program.clone_from(&build);
        process.restart().unwrap();
        hub.wait_ready().unwrap();
        chaos.is_level().await;
        chaos.traffic[0].more(100).await;
        assert_eq!(chaos.sent().await, before);
    }
    for cluster in [&mut chaos.east, &mut chaos.west] {
        assert!(cluster.agent.signal("TERM").success());
        cluster.agent.program.clone_from(&build);
        cluster.agent.restart().await;
    }
    assert_eq!(chaos.sent().await, 0.0);
    chaos.end("0 resources resent").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn clock_skew() {
    let Some(mut chaos) = Chaos::start().await else { return };
    let Some(()) = needs::system("faketime") else { return };
    let library =
        Command::new("faketime").args(["-m", "-f", "+0", "printenv", "LD_PRELOAD"]).output().unwrap().stdout;
    let (library, hub) = (String::from_utf8(library).unwrap(), &mut chaos.fleet.hub);
    for (process, skew) in
        hub.translators.iter_mut().chain(&mut hub.distributors).zip(["+45m", "-45m", "+10m", "-45m", "+45m"])
    {
        let variables =
            [("LD_PRELOAD", library.trim()), ("FAKETIME", skew), ("FAKETIME_DONT_FAKE_MONOTONIC", "1")];
        process.variables = variables.map(|(name, value)| (name.into(), value.into())).into();
        stop(process).await;
        process.restart().unwrap();
    }
    chaos.churn(6).await;
    let (owner, leader) = chaos.owner_and_leader().await;
    chaos.fleet.hub.translators[owner].kill();
    chaos.fleet.hub.distributors[leader].restart().unwrap();
    chaos.end("clocks 90 minutes apart").await;
}
