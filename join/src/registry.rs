//! The distributor's side.

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use async_nats::jetstream::kv::Store;
use futures_util::{FutureExt, TryFutureExt};
use identity::{Applicant, Credentials, Principal, PublicKeys, cluster_name};
use rpc::{Caller, Router, Status};
use tokio::task::JoinSet;

use crate::offline::subjects;
use crate::record::removed;
use crate::records::{Records, away, now};
use crate::wire::{Application, Clusters, Grant, INVITE, Invite, JOIN, LIST, REMOVE, RENEW};
use crate::{Cluster, Error};

/// How long an agent's user in NATS is valid, and so how long one that was removed can still use it.
pub(crate) const USER: Duration = Duration::from_secs(60 * 60);

/// Which clusters belong to the fleet. It follows the bucket until its last clone is dropped.
#[derive(Clone)]
pub struct Registry {
    credentials: Credentials,
    nats_urls: Arc<[String]>,
    records: Arc<Records>,
    _tasks: Arc<JoinSet<()>>,
}

impl Registry {
    /// Starts with its copy in `dir`, and does not wait for NATS. Agents are told to reach NATS at `nats_urls`;
    /// `bucket` opens [`crate::BUCKET`], and makes it if it is missing.
    ///
    /// # Errors
    /// If the credentials are no distributor's, or `dir` cannot be used.
    pub fn open<F, E: std::fmt::Display + 'static>(
        credentials: &Credentials,
        nats_urls: &[String],
        dir: &Path,
        bucket: impl Fn() -> F + Send + Sync + 'static,
    ) -> Result<Registry, Error>
    where
        F: Future<Output = Result<Store, E>> + Send + 'static,
    {
        let key = credentials.issuer()?.derive_key("fleetgate registry")?;
        let records = Arc::new(Records::open(dir, key, Box::new(move || bucket().map_err(away).boxed()))?);
        let (mut tasks, kept) = (JoinSet::new(), Arc::clone(&records));
        tasks.spawn(async move {
            tokio::join!(kept.follow(), kept.copy());
        });
        Ok(Registry {
            credentials: credentials.clone(),
            nats_urls: nats_urls.into(),
            records,
            _tasks: Arc::new(tasks),
        })
    }

    /// Adds joining for anybody, renewal for agents, and tokens, list and removal for operators.
    #[must_use]
    pub fn routes(&self, router: Router) -> Router {
        let [join, renew, invite, list, remove] = std::array::from_fn(|_| self.clone());
        router
            .anonymous(JOIN, move |request| join.clone().join(request).err_into())
            .unary(RENEW, Principal::is_agent, move |caller, request| {
                renew.clone().renew(caller, request).err_into()
            })
            .unary(INVITE, Principal::is_operator, move |_, request| {
                invite.clone().invite(request).err_into()
            })
            .unary(LIST, Principal::is_operator, move |_, ()| {
                std::future::ready(Ok(Clusters { clusters: list.clusters() }))
            })
            .unary(REMOVE, Principal::is_operator, move |_, name| remove.clone().remove(name).err_into())
    }

    /// Whether a caller is to be served; answered from memory.
    ///
    /// # Errors
    /// `PermissionDenied` for the agent of a cluster that was removed.
    pub fn admits(&self, caller: &Caller) -> Result<(), Status> {
        let Some(cluster) = caller.principal.cluster() else { return Ok(()) };
        match self.records.known.borrow().get(&*cluster.0) {
            Some(record) if record.revoked.contains(&caller.key) => {
                Err(Status::permission_denied(removed(cluster)))
            }
            _ => Ok(()),
        }
    }

    /// Resolves when a caller is no longer admitted, with the status to end its streams with.
    pub async fn expels(&self, caller: &Caller) -> Status {
        let mut known = self.records.known.subscribe();
        loop {
            if let Err(status) = self.admits(caller) {
                return status;
            }
            // The sender is ours.
            let _ = known.changed().await;
        }
    }

    /// All names as last known, in order; those that were removed too.
    pub fn clusters(&self) -> Vec<Cluster> {
        self.records.known.borrow().iter().map(|(name, record)| record.shown(name, now())).collect()
    }

    async fn join(self, application: Application) -> Result<Grant, Error> {
        let applicant = applicant(&application)?;
        self.records
            .change(&applicant.cluster, |record| record.join(&applicant, &application.secret, now()))
            .await?;
        tracing::info!("cluster {} has joined", applicant.cluster);
        self.grant(&applicant)
    }

    async fn renew(self, caller: Caller, application: Application) -> Result<Grant, Error> {
        let applicant = applicant(&application)?;
        if caller.principal.cluster() != Some(&applicant.cluster) || caller.key != applicant.key {
            return Err(Error::Final(format!("{} may renew its own certificate only", caller.principal)));
        }
        // A member renews while NATS is away, so that it gets in when NATS is back.
        let name = &applicant.cluster;
        let is_known =
            self.records.known.borrow().get(&*name.0).is_some_and(|record| record.is_member(&applicant));
        if !is_known {
            self.records.change(name, |record| record.admit(&applicant)).await?;
        }
        self.grant(&applicant)
    }

    fn grant(&self, applicant: &Applicant) -> Result<Grant, Error> {
        let (subjects, now) =
            (subjects(&applicant.cluster, self.credentials.partitions()), SystemTime::now());
        Ok(Grant {
            files: self
                .credentials
                .issuer()?
                .grant(applicant, &subjects, &self.nats_urls, now..now + USER)?
                .0,
        })
    }

    async fn invite(self, invite: Invite) -> Result<(), Error> {
        let (name, end) = (cluster_name(&invite.cluster)?, now().saturating_add(invite.seconds));
        blake3::Hash::from_hex(&invite.hash)
            .map_err(|error| Error::Final(format!("the token's hash: {error}")))?;
        self.records.change(&name, |record| record.invite(&name, &invite.hash, end)).await
    }

    async fn remove(self, name: String) -> Result<(), Error> {
        let name = cluster_name(&name)?;
        self.records.change(&name, |record| record.remove(&name)).await?;
        tracing::info!("cluster {name} is removed");
        Ok(())
    }
}

fn applicant(application: &Application) -> Result<Applicant, Error> {
    let keys = PublicKeys { request: application.request.clone(), nkey: application.nkey.clone() };
    Ok(keys.verify(cluster_name(&application.cluster)?)?)
}
