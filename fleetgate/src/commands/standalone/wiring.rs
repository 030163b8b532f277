//! Small adapters between the crates.

use std::os::unix::fs::PermissionsExt;
use std::sync::Arc;

use anyhow::Context;
use distribute::{Authenticate, Distributor, Listener, Peer};
use proto::ResourceKey;
use tokio::net::{TcpListener, UnixListener, UnixStream};
use tokio::sync::watch;

use crate::listen::Listen;
use crate::state_dir::StateDir;
use crate::token::Tokens;

/// A token alone says which Gateway a proxy serves; what it calls itself counts for nothing.
pub(super) struct Authenticator(pub(super) Tokens);

impl Authenticate for Authenticator {
    fn scope(&self, peer: Peer<'_>) -> Result<ResourceKey, String> {
        // Only the port for `--direct` has TLS.
        if peer.certificate.is_some() {
            agent::ByCertificate.scope(peer)
        } else {
            self.0.gateway(peer.bearer_token)
        }
    }
}

/// Binds the xDS address and says which one it became.
///
/// # Errors
/// If it is in use or cannot be had.
pub(super) async fn bind_xds(address: &Listen) -> anyhow::Result<(Listener, Listen)> {
    let problem = || format!("cannot serve xDS at {address}: free it or choose another with --xds");
    match address {
        Listen::Tcp(address) => {
            let socket = TcpListener::bind(address).await.with_context(problem)?;
            let bound = Listen::Tcp(socket.local_addr()?);
            Ok((Listener::Tcp(socket), bound))
        }
        Listen::Unix(path) => {
            // A socket that nobody answers is the leftover of a crash.
            if path.exists() && UnixStream::connect(path).await.is_err() {
                use std::os::unix::fs::FileTypeExt;
                if std::fs::symlink_metadata(path)?.file_type().is_socket() {
                    std::fs::remove_file(path).with_context(problem)?;
                }
            }
            let socket = UnixListener::bind(path).with_context(problem)?;
            std::fs::set_permissions(path, PermissionsExt::from_mode(0o600)).with_context(problem)?;
            Ok((Listener::Unix(socket), address.clone()))
        }
    }
}

/// Socket of the state directory where managed Envoys ask. A TCP port that is free while fleetgate starts anew may be
/// taken by anybody, and each Envoy would tell it its token.
pub(super) const XDS_SOCKET: &str = "xds.sock";

/// Binds [`XDS_SOCKET`]. The kernel takes paths of 107 bytes, so the directory is named by its descriptor.
///
/// # Errors
/// If the socket cannot be had.
pub(super) fn bind_private(state: &StateDir) -> anyhow::Result<Listener> {
    use std::os::fd::AsRawFd;
    let path = state.join(XDS_SOCKET);
    let problem = || format!("cannot serve xDS at {}", path.display());
    match std::fs::remove_file(&path) {
        // The lock is ours: nobody serves there.
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            return Err(error).with_context(problem);
        }
        _ => {}
    }
    let directory = std::fs::File::open(state.path()).with_context(problem)?;
    let short = format!("/proc/self/fd/{}/{XDS_SOCKET}", directory.as_raw_fd());
    let socket = UnixListener::bind(short).with_context(problem)?;
    std::fs::set_permissions(&path, PermissionsExt::from_mode(0o600)).with_context(problem)?;
    Ok(Listener::Unix(socket))
}

/// Serves xDS until `stopped` is true.
pub(super) async fn serve_xds(
    distributor: Distributor,
    listener: Listener,
    authenticator: Arc<dyn Authenticate>,
    mut stopped: watch::Receiver<bool>,
) {
    let shutdown = async move {
        // Nobody left to stop it means the same.
        let _ = stopped.wait_for(|stopped| *stopped).await;
    };
    distributor.serve(listener, authenticator, shutdown).await;
}
