//! The hub of a fleet on loopback: real NATS servers, translators and distributors. All end when it is dropped.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use needs::{Nats, free_port};
use serde_json::Value;

const PATIENCE: Duration = Duration::from_secs(180);

/// How many of each.
#[derive(Clone, Copy, Debug)]
#[expect(missing_docs, reason = "the names say it")]
pub struct Size {
    pub nats: usize,
    pub translators: usize,
    pub distributors: usize,
    pub partitions: u16,
}

/// A translator or a distributor. What is changed of it counts from its next start.
#[derive(Debug)]
pub struct Process {
    /// Of a translator its name, of a distributor its address.
    pub name: String,
    /// The port of `/readyz` and `/metrics`.
    pub health: u16,
    /// Its data or state directory.
    pub dir: PathBuf,
    /// The build of fleetgate.
    pub program: PathBuf,
    /// Its command line.
    pub arguments: Vec<String>,
    /// Added to its environment.
    pub variables: Vec<(String, String)>,
    child: Option<Child>,
}

impl Process {
    /// Starts it; one that runs is killed first.
    ///
    /// # Errors
    /// If the program cannot be started.
    pub fn restart(&mut self) -> anyhow::Result<()> {
        self.kill();
        let log = File::options().create(true).append(true).open(self.dir.with_extension("log"))?;
        let mut command = Command::new(&self.program);
        command.args(&self.arguments).envs(self.variables.iter().cloned());
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(log);
        self.child =
            Some(command.spawn().with_context(|| format!("cannot start {}", self.program.display()))?);
        Ok(())
    }

    /// Ends it by SIGKILL.
    pub fn kill(&mut self) {
        if let Some(mut child) = self.child.take() {
            // It may have ended already.
            let _ = child.kill().and_then(|()| child.wait());
        }
    }

    /// Its process id, unless it was killed.
    pub fn pid(&self) -> Option<u32> {
        self.child.as_ref().map(Child::id)
    }

    /// How it ended, if it did by itself.
    pub fn ended(&mut self) -> Option<std::process::ExitStatus> {
        self.child.as_mut()?.try_wait().ok()?
    }

    /// What it wrote, in all its runs.
    pub fn log(&self) -> String {
        fs::read_to_string(self.dir.with_extension("log")).unwrap_or_default()
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
    }
}

/// A running hub.
#[derive(Debug)]
pub struct LocalHub {
    /// Its translators.
    pub translators: Vec<Process>,
    /// Its distributors.
    pub distributors: Vec<Process>,
    /// Its NATS servers, with TLS and accounts.
    pub nats: Nats,
    fleetgate: PathBuf,
    dir: tempfile::TempDir,
}

impl LocalHub {
    /// Starts one with these programs, and waits until it is [ready](LocalHub::wait_ready).
    ///
    /// # Errors
    /// With the log of what does not start.
    pub fn start(fleetgate: &Path, nats_server: &Path, size: Size) -> anyhow::Result<LocalHub> {
        let dir = tempfile::Builder::new().prefix("fleetgate-hub-").tempdir()?;
        let init = ["hub", "init", "--partitions", &size.partitions.to_string(), "--dir"];
        output(Command::new(fleetgate).args(init).arg(dir.path()))?;
        let accounts = fs::read_to_string(dir.path().join("nats/nats.conf"))?;
        let nats = Nats::start(nats_server, dir.path(), size.nats, &accounts)?;
        let mut hub = LocalHub {
            translators: Vec::new(),
            distributors: Vec::new(),
            nats,
            fleetgate: fleetgate.into(),
            dir,
        };
        hub.add_distributors(size.distributors)?;
        (0..size.translators).try_for_each(|_| hub.add_translator())?;
        hub.wait_ready()?;
        Ok(hub)
    }

    /// Starts more distributors.
    ///
    /// # Errors
    /// If the program cannot be started.
    pub fn add_distributors(&mut self, count: usize) -> anyhow::Result<()> {
        let new: Vec<String> = (0..count).map(|_| format!("127.0.0.1:{}", free_port())).collect();
        let peers = [self.addresses(), new.clone()].concat().join(",");
        for address in &new {
            let flags = ["--listen", address, "--advertise", address, "--peers", &peers, "--data-dir"];
            self.distributors.push(self.process("distributor", address, &flags)?);
        }
        Ok(())
    }

    /// Starts one more translator.
    ///
    /// # Errors
    /// If the program cannot be started.
    pub fn add_translator(&mut self) -> anyhow::Result<()> {
        let name = format!("translator-{}", self.translators.len());
        let flags = ["--name", &name, "--distributors", &self.addresses().join(","), "--state-dir"];
        self.translators.push(self.process("translator", &name, &flags)?);
        Ok(())
    }

    /// The last of the flags takes the directory.
    fn process(&self, role: &str, name: &str, flags: &[&str]) -> anyhow::Result<Process> {
        let (health, urls) = (free_port(), self.nats.urls());
        let dir = self.dir.path().join(format!("{role}-{health}"));
        let mut arguments: Vec<String> = [&[role], flags].concat().into_iter().map(str::to_owned).collect();
        arguments.extend([
            dir.display().to_string(),
            format!("--credentials={}", self.credentials(role).display()),
            format!("--nats={}", urls.join(",")),
            format!("--nats-replicas={}", urls.len()),
            format!("--health=127.0.0.1:{health}"),
        ]);
        let (name, program) = (name.to_owned(), self.fleetgate.clone());
        let mut process =
            Process { name, health, dir, program, arguments, variables: Vec::new(), child: None };
        process.restart()?;
        Ok(process)
    }

    /// The directory of the credentials of `distributor`, `translator` or `operator`.
    pub fn credentials(&self, role: &str) -> PathBuf {
        self.dir.path().join(role)
    }

    /// Those of the distributors.
    pub fn addresses(&self) -> Vec<String> {
        self.distributors.iter().map(|distributor| distributor.name.clone()).collect()
    }

    /// Runs a command of fleetgate as the hub's operator, and gives what it prints.
    ///
    /// # Errors
    /// What it says if it fails.
    pub fn operate(&self, arguments: &[&str]) -> anyhow::Result<String> {
        let hub = ["--hub", &self.addresses().join(","), "--credentials"];
        output(Command::new(&self.fleetgate).args(arguments).args(hub).arg(self.credentials("operator")))
    }

    /// `fleetgate status -o json`
    ///
    /// # Errors
    /// If no distributor answers.
    pub fn status(&self) -> anyhow::Result<Value> {
        Ok(serde_json::from_str(&self.operate(&["status", "-o", "json"])?)?)
    }

    /// Waits until the status names no problem, and each partition has had a proposal of an owner.
    ///
    /// # Errors
    /// With the log of a process that ends, or with the status after minutes.
    pub fn wait_ready(&mut self) -> anyhow::Result<()> {
        let is_ready = |status: &Value| {
            let mut partitions = status["partitions"].as_array().into_iter().flatten();
            status["problems"][0].is_null()
                && partitions.all(|one| one["owner"].is_string() && one["epoch"] != 0)
        };
        let begun = Instant::now();
        loop {
            for process in self.translators.iter_mut().chain(&mut self.distributors) {
                ensure!(process.ended().is_none(), "{} has ended:\n{}", process.name, process.log());
            }
            match self.status() {
                Ok(status) if is_ready(&status) => return Ok(()),
                last if begun.elapsed() > PATIENCE => {
                    bail!("the hub is not ready: {last:?}\n{}", self.logs())
                }
                _ => std::thread::sleep(Duration::from_millis(200)),
            }
        }
    }

    /// What translators and distributors wrote.
    pub fn logs(&self) -> String {
        let all = self.translators.iter().chain(&self.distributors);
        all.map(|process| format!("== {}\n{}", process.name, process.log())).collect()
    }
}

fn output(command: &mut Command) -> anyhow::Result<String> {
    let output = command.stdin(Stdio::null()).output().with_context(|| format!("cannot run {command:?}"))?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    Ok(String::from_utf8(output.stdout)?)
}
