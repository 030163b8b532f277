//! Delta ADS for the proxies of clusters whose agents delegate them (`docs/adr/0034-direct-proxies.md`).

mod delegation;
mod pending;

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use distribute::Authenticate;
use futures_util::stream;
use identity::Principal;
use link::direct::{DELEGATE, DOMAIN};
use proto::Revision;
use rpc::Router;
use tokio::net::TcpStream;
use tokio::sync::{mpsc, watch};
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::{StartHandshake, server::TlsStream};

use super::Distributor;

/// Feedback that waits for an agent.
const UNREAD: usize = 1024;

/// The clusters whose proxies are served here.
pub(super) struct Direct {
    authenticator: Arc<dyn Authenticate>,
    /// By server name. A delegation ends when another takes its place.
    doors: Mutex<BTreeMap<String, watch::Receiver<Door>>>,
}

/// The way to the xDS server of one cluster.
#[derive(Clone)]
struct Door {
    /// Trusts that cluster's authority, and no other.
    tls: Arc<ServerConfig>,
    connections: mpsc::Sender<TlsStream<TcpStream>>,
    served: Option<Revision>,
    /// See [`pending::Pending::owed`].
    owed: Option<Revision>,
}

impl Direct {
    pub(super) fn new(authenticator: Arc<dyn Authenticate>) -> Arc<Direct> {
        Arc::new(Direct { authenticator, doors: Mutex::default() })
    }

    /// Adds the side of the agents.
    pub(super) fn for_agents(self: &Arc<Self>, router: Router, distributor: &Arc<Distributor>) -> Router {
        let (direct, distributor) = (Arc::clone(self), Arc::clone(distributor));
        router.streaming(DELEGATE, Principal::is_agent, move |caller, orders| {
            let (direct, distributor) = (Arc::clone(&direct), Arc::clone(&distributor));
            let (answers, mut unread) = mpsc::channel(UNREAD);
            tokio::spawn(async move {
                let status = tokio::select! {
                    biased;
                    status = distributor.registry.expels(&caller) => status,
                    Err(status) = delegation::run(&direct, &distributor, &caller, orders, &answers) => status,
                };
                // The agent may be gone.
                let _ = answers.try_send(Err(status));
            });
            std::future::ready(Ok(stream::poll_fn(move |cx| unread.poll_recv(cx))))
        })
    }

    /// Adds the side of the proxies.
    pub(super) fn for_proxies(self: &Arc<Self>, router: Router) -> Router {
        let direct = Arc::clone(self);
        router.guests(DOMAIN, move |hello| Box::pin(Arc::clone(&direct).admit(hello)))
    }

    async fn admit(self: Arc<Self>, hello: StartHandshake<TcpStream>) -> io::Result<()> {
        let closed = || io::Error::other("the agent of its cluster does not delegate to this distributor");
        let door = self.doors().get(hello.client_hello().server_name().unwrap_or_default()).cloned();
        let mut door = door.filter(|door| door.has_changed().is_ok()).ok_or_else(closed)?;
        // The proxy may have from elsewhere what this replica still lacks.
        let owed = door.borrow().owed;
        let is_level = |door: &Door| door.served.is_some() && door.served >= owed;
        let Door { tls, connections, .. } = door.wait_for(is_level).await.map_err(|_| closed())?.clone();
        drop(door);
        connections.send(hello.into_stream(tls).await?).await.map_err(|_| closed())
    }

    fn doors(&self) -> MutexGuard<'_, BTreeMap<String, watch::Receiver<Door>>> {
        self.doors.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
