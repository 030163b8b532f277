//! `--direct` for managed Envoys: a token must not leave the machine, so they get certificates.

use std::fs;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use agent::bootstrap::Distributors;
use anyhow::Context;
use distribute::Listener;
use identity::{Authority, ServerKey};
use proto::ResourceKey;
use serde_json::Value;
use tokio::net::TcpListener;
use tokio::sync::watch;

use super::process::write_private;
use crate::args::Member;

/// As long as the authority, whose key lies beside them: an Envoy reads its certificate once.
const VALID: Duration = Duration::from_secs(10 * 365 * 24 * 60 * 60);
const CERTIFICATE: &str = "tls.crt";

/// The authority of a state directory, and where its proxies go.
pub(crate) struct LocalDirect {
    pub(crate) authority: Arc<Authority>,
    distributors: Distributors,
    dir: PathBuf,
    relay: u16,
}

impl LocalDirect {
    /// Opens or makes the authority in `dir`, and binds the port at which the relay takes its certificates; `None`
    /// without `--direct`.
    ///
    /// # Errors
    /// If the directory cannot be written, or is damaged.
    pub(crate) async fn open(
        dir: &Path,
        member: Option<&Member>,
    ) -> anyhow::Result<Option<(LocalDirect, Listener)>> {
        let Some(distributors) = member.and_then(Member::distributors).transpose()? else { return Ok(None) };
        let problem = || format!("cannot use {}: delete it, and end the Envoys", dir.display());
        let authority = Arc::new(authority(dir).with_context(problem)?);
        // The port of before if it is free: with another, Envoys that were kept start anew.
        let before = fs::read_to_string(dir.join("port")).ok().and_then(|port| port.parse().ok());
        let socket = match TcpListener::bind((Ipv4Addr::LOCALHOST, before.unwrap_or(0))).await {
            Ok(socket) => socket,
            Err(_) => {
                TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.context("loopback has no free port")?
            }
        };
        let (relay, key) = (socket.local_addr()?.port(), ServerKey::new()?);
        fs::write(dir.join("port"), relay.to_string()).with_context(problem)?;
        let chain = authority.vouch(&distributors.server_name, &key.public(), VALID)?;
        let (_, tls) = watch::channel(key.server(chain, authority.trusted().to_owned())?);
        Ok(Some((
            LocalDirect { authority, distributors, dir: std::path::absolute(dir)?, relay },
            Listener::Tls(socket, tls),
        )))
    }

    /// Writes a certificate for a Gateway's Envoy, and has its bootstrap use it.
    pub(super) fn add_to(&self, bootstrap: &mut Value, gateway: &ResourceKey) -> anyhow::Result<()> {
        let now = SystemTime::now();
        let issued = agent::proxy_certificate(&self.authority, gateway, now..now + VALID)?;
        let file = super::Files::new(&self.dir, gateway).bootstrap.with_extension("pem");
        write_private(&file, &(issued.chain + &issued.key))
            .with_context(|| format!("cannot write {}", file.display()))?;
        self.distributors.add_to_local(bootstrap, self.relay, &file, &self.dir.join(CERTIFICATE));
        Ok(())
    }
}

fn authority(dir: &Path) -> anyhow::Result<Authority> {
    let (certificate, key) = (dir.join(CERTIFICATE), dir.join("tls.key"));
    if !certificate.exists() {
        crate::state_dir::create(dir)?;
        let made = Authority::make("fleetgate xDS", SystemTime::now())?;
        write_private(&key, &made.1)?;
        write_private(&certificate, &made.0)?;
    }
    Ok(Authority::open(&fs::read_to_string(certificate)?, &fs::read_to_string(key)?, "")?)
}
