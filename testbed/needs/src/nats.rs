//! Real NATS servers on loopback.

use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

const PATIENCE: Duration = Duration::from_secs(180);

/// One server or a cluster, with JetStream and `sync_interval: always`. The servers end when this is dropped.
///
/// Server `i` is named `n<i>`, and has `nats.conf`, `nats.log` and `store/` in the folder of that name. Methods
/// panic on an index that no server has.
#[derive(Debug)]
pub struct Nats {
    program: PathBuf,
    servers: Vec<Server>,
}

#[derive(Debug)]
struct Server {
    dir: PathBuf,
    client: SocketAddr,
    monitor: SocketAddr,
    route: SocketAddr,
    process: Option<Child>,
}

impl Nats {
    /// Starts `count` servers and waits until they are ready. `extra` is added to the configuration of each, and
    /// overrides it key by key.
    ///
    /// # Errors
    /// If `dir` cannot be written, or as [`Nats::wait_ready`].
    pub fn start(program: &Path, dir: &Path, count: usize, extra: &str) -> io::Result<Nats> {
        // Routes and restarts need ports that are known ahead, and that no outgoing connection takes meanwhile.
        let pick = || SocketAddr::from(([127, 0, 0, 1], crate::free_port()));
        let mut servers = Vec::new();
        for index in 0..count {
            let dir = dir.join(format!("n{index}"));
            servers.push(Server { dir, client: pick(), monitor: pick(), route: pick(), process: None });
        }
        let routes: Vec<_> = servers.iter().map(|server| format!("nats://{}", server.route)).collect();
        for (index, Server { dir, client, monitor, route, .. }) in servers.iter().enumerate() {
            let store = dir.join("store");
            let mut config = format!(
                "server_name: n{index}\nlisten: \"{client}\"\nhttp: \"{monitor}\"\n\
                 jetstream {{ store_dir: {store:?}, sync_interval: always, max_file_store: 1TB }}\n"
            );
            if count > 1 {
                config += &format!("cluster {{ name: fleet, listen: \"{route}\", routes: {routes:?} }}\n");
            }
            fs::create_dir_all(dir)?;
            fs::write(dir.join("nats.conf"), format!("{config}{extra}\n"))?;
        }
        let mut nats = Nats { program: program.to_owned(), servers };
        (0..count).try_for_each(|index| nats.restart(index))?;
        nats.wait_ready()?;
        Ok(nats)
    }

    /// `nats://127.0.0.1:PORT` of each server. Restarts keep them.
    pub fn urls(&self) -> Vec<String> {
        self.servers.iter().map(|server| format!("nats://{}", server.client)).collect()
    }

    /// The process ids of the servers that were not killed.
    pub fn pids(&self) -> Vec<u32> {
        self.servers.iter().filter_map(|server| server.process.as_ref().map(Child::id)).collect()
    }

    /// Where a server keeps its streams.
    pub fn store_dir(&self, index: usize) -> PathBuf {
        self.servers[index].dir.join("store")
    }

    /// Ends a server by SIGKILL.
    pub fn kill(&mut self, index: usize) {
        if let Some(mut process) = self.servers[index].process.take() {
            let _ = process.kill();
            let _ = process.wait();
        }
    }

    /// Kills a server if it runs, and starts it. It does not wait: a server is not ready without a quorum.
    ///
    /// # Errors
    /// If the program cannot be started.
    pub fn restart(&mut self, index: usize) -> io::Result<()> {
        self.kill(index);
        let server = &mut self.servers[index];
        let log = File::options().create(true).append(true).open(server.dir.join("nats.log"))?;
        let mut command = Command::new(&self.program);
        command.arg("-c").arg(server.dir.join("nats.conf"));
        server.process = Some(command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(log).spawn()?);
        Ok(())
    }

    /// Waits until every server that was not killed is healthy.
    ///
    /// # Errors
    /// With the log of a server that ends, or is not healthy after minutes.
    pub fn wait_ready(&mut self) -> io::Result<()> {
        let start = Instant::now();
        for server in &mut self.servers {
            let Some(process) = &mut server.process else { continue };
            while !is_healthy(server.monitor).unwrap_or(false) {
                if process.try_wait()?.is_some() || start.elapsed() > PATIENCE {
                    let log = fs::read_to_string(server.dir.join("nats.log"))?;
                    return Err(io::Error::other(format!("nats-server does not get ready:\n{log}")));
                }
                std::thread::sleep(Duration::from_millis(50));
            }
        }
        Ok(())
    }
}

impl Drop for Nats {
    fn drop(&mut self) {
        (0..self.servers.len()).for_each(|index| self.kill(index));
    }
}

fn is_healthy(monitor: SocketAddr) -> io::Result<bool> {
    let mut stream = TcpStream::connect(monitor)?;
    stream.set_read_timeout(Some(Duration::from_secs(5)))?;
    stream.write_all(b"GET /healthz HTTP/1.0\r\n\r\n")?;
    let mut status = [0; 12];
    stream.read_exact(&mut status)?;
    Ok(status.ends_with(b"200"))
}
