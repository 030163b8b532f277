//! Disks that are slow, full, cut short or lost.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;

use super::Chaos;
use crate::harness::{Program, until};

fn halve_files(dir: &Path) {
    for path in fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            halve_files(&path);
        } else {
            File::options()
                .write(true)
                .open(&path)
                .unwrap()
                .set_len(path.metadata().unwrap().len() / 2)
                .unwrap();
        }
    }
}

/// A small file system in place of a directory.
struct Disk(PathBuf);

impl Disk {
    fn mount(dir: &Path) -> Disk {
        assert!(
            Command::new("mount")
                .args(["-t", "tmpfs", "-o", "size=256m", "tmpfs"])
                .arg(dir)
                .status()
                .unwrap()
                .success()
        );
        Disk(dir.to_owned())
    }

    fn fill(&self) -> tempfile::NamedTempFile {
        let mut filling = tempfile::NamedTempFile::new_in(&self.0).unwrap();
        std::io::copy(&mut std::io::repeat(1), &mut filling).unwrap_err();
        filling
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        let _ = Command::new("umount").arg("--lazy").arg(&self.0).status();
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn data_dir() {
    let Some(mut chaos) = Chaos::start().await else { return };
    let damages: [fn(&Path); 2] = [|dir| fs::remove_dir_all(dir).unwrap(), halve_files];
    for damage in damages {
        chaos.churn(1).await;
        let (_, leader) = chaos.owner_and_leader().await;
        let leader = &mut chaos.fleet.hub.distributors[leader];
        leader.kill();
        damage(&leader.dir);
        leader.restart().unwrap();
        chaos.recover().await;
        chaos.is_level().await;
    }
    let before = chaos.sent().await;
    for distributor in &mut chaos.fleet.hub.distributors {
        distributor.kill();
        fs::remove_dir_all(&distributor.dir).unwrap();
    }
    chaos.fleet.hub.distributors.iter_mut().for_each(|distributor| distributor.restart().unwrap());
    chaos.is_level().await;
    assert_eq!(chaos.sent().await, before);
    chaos.end("one lost, one truncated, all lost").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn slow_disk() {
    let Some(mut chaos) = Chaos::start().await else { return };
    let (Some(()), Some(())) = (needs::root(), needs::system("strace")) else { return };
    let log = tempfile::NamedTempFile::new().unwrap();
    let slow = |pid: u32| {
        let flags =
            ["-f", "-e", "trace=fsync,fdatasync", "-e", "inject=fsync,fdatasync:delay_enter=200000", "-p"];
        Program::start(Command::new("strace").args(flags).arg(pid.to_string()), log.path())
    };
    let hub = &chaos.fleet.hub;
    let pids = hub
        .distributors
        .iter()
        .filter_map(|one| one.pid())
        .chain([hub.nats.pids()[0], chaos.west.agent.pid()]);
    let slowed: Vec<Program> = pids.map(slow).collect();
    chaos.churn(8).await;
    chaos.recover().await;
    drop(slowed);
    let delayed = fs::read_to_string(log.path()).unwrap().matches("DELAYED").count();
    assert!(delayed > 0);
    chaos.end(&format!("{delayed} syncs took 200 ms")).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "by command: cargo xtask chaos"]
async fn full_disk() {
    let Some(mut chaos) = Chaos::start().await else { return };
    let Some(()) = needs::root() else { return };
    let mut disks = Vec::new();
    for place in 0..2 {
        let distributor = &mut chaos.fleet.hub.distributors[place];
        distributor.kill();
        disks.push(Disk::mount(&distributor.dir));
        distributor.restart().unwrap();
        chaos.is_level().await;
        chaos.churn(2).await;
    }
    let fillings: Vec<_> = disks.iter().map(Disk::fill).collect();
    until("a distributor says that its disk is full", async || {
        // Enough to get through what files have set aside.
        let hosts: Vec<String> = (0..16).map(|host| format!("b{host}-{}", chaos.west.routes)).collect();
        let (scene, hosts) =
            (crate::harness::Scene::on(&chaos.west.agent, "shop"), format!("[{}]", hosts.join(",")));
        let bulk: String =
            (0..50).map(|route| scene.route_for(&format!("bulk{route}"), &hosts, "- {}\n")).collect();
        drop(scene);
        chaos.west.agent.write("bulk.yaml", &bulk);
        chaos.churn(1).await;
        chaos.fleet.hub.logs().contains("the disk fails").then_some(()).ok_or_else(String::new)
    })
    .await;
    chaos.west.agent.remove("bulk.yaml");
    chaos.east.move_pod(&chaos.traffic[0]).await;
    drop(fillings);
    chaos.recover().await;
    chaos.is_level().await;
    for (distributor, disk) in chaos.fleet.hub.distributors.iter_mut().zip(disks) {
        distributor.kill();
        let kept = distributor.dir.with_extension("kept");
        assert!(Command::new("cp").arg("-a").args([&disk.0, &kept]).status().unwrap().success());
        drop(disk);
        fs::remove_dir_all(&distributor.dir).and_then(|()| fs::rename(kept, &distributor.dir)).unwrap();
        distributor.restart().unwrap();
    }
    chaos.end("two of three distributors").await;
}
