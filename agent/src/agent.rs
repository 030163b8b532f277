//! One replica beside its cluster: who it is there, and all that it does.

use std::sync::Arc;

use http::Uri;
use ingest::kubernetes::source::Seen;
use kube::Client;
use rustls::ServerConfig;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::JoinSet;

use crate::bootstrap::Distributors;
use crate::events::Reporter;
use crate::finalizer::InUse;
use crate::installation::{Claim, Installation, claim};
use crate::leading::Leading;
use crate::lease::{Candidate, release};
use crate::pki::{Authority, ReplicaTls, ServerTls, open_authority};
use crate::pod::OwnPod;
use crate::proxies::Settings;
use crate::replicas::{Peers, Replica, reached_at, withdraw};
use crate::status::Statuses;
use crate::time::now;

/// A replica that has its place in a cluster. What it does ends with it.
pub struct Agent {
    client: Client,
    server: Uri,
    installation: Installation,
    claim: Claim,
    authorities: watch::Receiver<Arc<Authority>>,
    /// A name that no other replica has.
    identity: String,
    pod: Option<OwnPod>,
    tasks: JoinSet<()>,
}

/// What an agent works with.
pub struct Work {
    /// Whose changes are written, and made true.
    pub statuses: Arc<Statuses>,
    /// The objects as the API server has them.
    pub seen: Seen,
    /// The GatewayClasses that Gateways refer to.
    pub classes: watch::Receiver<InUse>,
    /// The namespaces that are watched, and in which proxies are deployed; empty for all.
    pub namespaces: Vec<String>,
    /// Image of the proxies, for which GatewayParameters name no other.
    pub proxy_image: String,
    /// Host and port by which proxies find the xDS server.
    pub xds: (String, u16),
    /// With `--direct`: where else they ask.
    pub distributors: Option<Distributors>,
}

impl Agent {
    /// Makes sure that no other installation has the `controllerName`, and opens the authority, which is made if there is
    /// none. `client` is connected to the API server at `server`; `pod` is the one that this process runs in.
    ///
    /// # Errors
    /// A sentence, if there is another installation or the Secret holds no authority; the API server's.
    pub async fn join(
        client: Client,
        server: Uri,
        installation: Installation,
        pod: Option<&str>,
    ) -> anyhow::Result<Agent> {
        let claim = claim(&client, &installation).await?;
        let authorities = open_authority(client.clone(), &installation.namespace).await?;
        let identity = identity(pod);
        let pod = match pod {
            Some(name) => OwnPod::find(&client, &installation.namespace, name).await,
            None => None,
        };
        Ok(Agent { client, server, installation, claim, authorities, identity, pod, tasks: JoinSet::new() })
    }

    /// A name that no other replica has.
    pub fn name(&self) -> &str {
        &self.identity
    }

    /// A connection to the API server.
    pub fn client(&self) -> Client {
        self.client.clone()
    }

    /// Gives the authority of the proxies as it is at each call.
    pub fn authority(&self) -> impl Fn() -> Arc<identity::Authority> + use<> {
        let authorities = self.authorities.clone();
        move || Arc::clone(&authorities.borrow().0)
    }

    /// What the xDS server that proxies call `host` accepts connections with; renewed in time.
    ///
    /// # Errors
    /// If the authority cannot sign for that name.
    pub fn server_tls(&mut self, host: &str) -> anyhow::Result<watch::Receiver<Arc<ServerConfig>>> {
        let tls = ServerTls::new(&self.authorities.borrow(), vec![host.to_owned()])?;
        let configurations = tls.configurations();
        self.tasks.spawn(tls.renew(self.authorities.clone()));
        Ok(configurations)
    }

    /// Begins to work: takes part in who leads, and tells the other replicas what proxies say here. They ask at
    /// `replicas`; what they answer is in the [`Peers`].
    ///
    /// # Errors
    /// If there is no way to the API server, or the authority cannot sign.
    pub fn start(&mut self, work: Work, replicas: TcpListener) -> anyhow::Result<Arc<Peers>> {
        let address = reached_at(replicas.local_addr()?, &self.server)?;
        let tls = ReplicaTls::new(&self.authorities.borrow(), &self.installation.cluster)?;
        let (leads, leading) = watch::channel(false);
        let namespace = &self.installation.namespace;
        let (claim, pod) = (self.claim.clone(), self.pod.clone());
        let candidate = Candidate::new(self.client.clone(), namespace, claim, &self.identity, pod.clone());
        self.tasks.spawn(candidate.run(leads));
        let replica = Replica::new(self.client.clone(), &self.installation, (&self.identity, pod), address);
        let peers = Arc::new(replica.peers(leading.clone(), tls.sides()));
        let statuses = Arc::clone(&work.statuses);
        self.tasks.spawn(self.leading(work).whenever(leading.clone()));
        self.tasks.spawn(replica.share(statuses, leading, replicas, Arc::clone(&peers)));
        self.tasks.spawn(tls.renew(self.authorities.clone()));
        Ok(peers)
    }

    fn leading(&self, work: Work) -> Leading {
        let Installation { cluster, namespace, controller, .. } = &self.installation;
        let (xds_host, xds_port) = work.xds;
        Leading {
            client: self.client.clone(),
            controller: controller.clone(),
            reporter: Reporter {
                client: self.client.clone(),
                controller: controller.clone(),
                identity: self.identity.clone(),
                namespace: namespace.clone(),
                lease: self.claim.lease.clone(),
                namespaces: work.namespaces.clone(),
            },
            namespaces: work.namespaces,
            seen: work.seen,
            statuses: work.statuses,
            settings: Settings {
                cluster: cluster.clone(),
                image: work.proxy_image,
                distributors: work.distributors,
                xds_host,
                xds_port,
                field_manager: self.installation.field_manager(),
                installation: self.installation.label(),
            },
            authorities: self.authorities.clone(),
            lease: format!("{namespace}/{}", self.claim.lease),
            classes: work.classes,
        }
    }

    /// Ends, and lets the other replicas know: none of them need wait for it.
    pub async fn leave(mut self) {
        self.tasks.shutdown().await;
        let namespace = &self.installation.namespace;
        tokio::join!(
            release(self.client.clone(), namespace, &self.claim, &self.identity),
            withdraw(self.client.clone(), namespace, &self.identity)
        );
    }
}

/// In a cluster the pod's name, and some chance.
fn identity(pod: Option<&str>) -> String {
    let host = || rustix::system::uname().nodename().to_string_lossy().into_owned();
    let name = pod.map_or_else(host, str::to_owned);
    let chance = blake3::hash(format!("{name} {} {}", std::process::id(), now()).as_bytes());
    format!("{name}_{}", &chance.to_hex()[..8])
}
