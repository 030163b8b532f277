//! The agent's side. Its keys are stored before they are shown, so a retry, or another replica, is the same member.

use std::time::{Duration, SystemTime};

use identity::files::{AUTHORITIES, CERTIFICATE, FLEET, KEY, NATS_JWT};
use identity::{Credentials, Files, PublicKeys, tls};
use proto::ClusterId;
use rpc::Channel;
use rustls::pki_types::CertificateDer;

use crate::registry::USER;
use crate::wire::{Application, Grant, JOIN, RENEW, ask};
use crate::{Error, Location, Token};

/// The Secret that the replicas of an agent share.
pub const SECRET: &str = "fleetgate-agent-credentials";
/// How long a start waits for the hub's newest word before it goes on with what it kept.
const START: Duration = Duration::from_secs(2);
const RETRY: Duration = Duration::from_secs(5);
/// A certificate this near to its end may be over by the hub's clock.
const MARGIN: Duration = Duration::from_secs(24 * 60 * 60);

/// What an agent is told.
#[derive(Clone)]
pub struct Joining {
    /// Its cluster.
    pub cluster: ClusterId,
    /// Addresses of distributors.
    pub hub: Vec<String>,
    /// Needed until it has joined.
    pub token: Option<Token>,
    /// Where it keeps its credentials.
    pub location: Location,
}

impl Joining {
    /// The agent's credentials: those it kept, also while the hub is away, or else those it gets for its token. A task
    /// renews them for as long as they are in use.
    ///
    /// # Errors
    /// Call again if the error [may pass](Error::may_pass).
    pub async fn credentials(&self) -> Result<Credentials, Error> {
        let kept = Box::pin(self.location.read()).await?;
        let is_member = kept.has(CERTIFICATE);
        let files = if is_member { kept } else { Box::pin(self.join(kept)).await? };
        let credentials = self.ours(files.clone())?;
        let is_fresh = !is_member
            || matches!(
                tokio::time::timeout(START, Box::pin(self.renew(&credentials, &files))).await,
                Ok(Ok(()))
            );
        let pause = if is_fresh { USER / 3 } else { RETRY };
        tokio::spawn(self.clone().keep_renewing(credentials.clone(), files, pause));
        Ok(credentials)
    }

    fn ours(&self, files: Files) -> Result<Credentials, Error> {
        let Joining { cluster, location, .. } = self;
        let credentials =
            Credentials::new(files).map_err(|error| Error::Final(format!("{location}: {error}")))?;
        let (who, fleet) = (credentials.principal(), credentials.fleet());
        let asked = self.token.as_ref().map_or(fleet, |token| &token.fleet);
        if who.cluster() != Some(cluster) || asked != fleet {
            return Err(Error::Final(format!(
                "{location} has the credentials of {who} in fleet {fleet}, but this is to be cluster {cluster} of fleet \
                 {asked}: give the name and token of before, or delete it to join anew"
            )));
        }
        Ok(credentials)
    }

    async fn join(&self, mut keys: Files) -> Result<Files, Error> {
        let Joining { cluster, location, .. } = self;
        let token = self.token.as_ref().filter(|token| token.cluster == *cluster.0).ok_or_else(|| {
            let has = self.token.as_ref().map_or_else(|| "no token".to_owned(), |token| format!("{token:?}"));
            Error::Final(format!(
                "cluster {cluster} has no credentials in {location}, and {has}: give --join-token what `fleetgate \
                 cluster join {cluster}` prints"
            ))
        })?;
        if keys.0.is_empty() {
            location.create(&PublicKeys::generate()?).await?;
            keys = location.read().await?;
        }
        if !keys.has(KEY) {
            return Err(Error::Final(format!("{location} is there, but has no {KEY}: delete it")));
        }
        let hub =
            self.anonymous(&token.fleet, token.authorities.iter().map(|der| der.clone().into()).collect())?;
        let files = self.apply(&hub, JOIN, &keys, &token.secret).await?;
        location.write(&files).await?;
        tracing::info!("cluster {cluster} has joined fleet {}", token.fleet);
        Ok(files)
    }

    async fn keep_renewing(self, credentials: Credentials, keys: Files, mut pause: Duration) {
        let mut told = None;
        loop {
            tokio::time::sleep(about(pause)).await;
            if credentials.is_last() {
                return;
            }
            let failure = Box::pin(self.renew(&credentials, &keys)).await.err();
            let passing = failure.as_ref().map(Error::may_pass);
            if let Some(error) = failure.filter(|_| told != passing) {
                tracing::warn!("the credentials of cluster {} are not renewed: {error}", self.cluster);
            }
            told = passing;
            pause = passing.map_or(USER / 3, |passing| if passing { RETRY } else { RETRY * 12 });
        }
    }

    async fn renew(&self, credentials: &Credentials, keys: &Files) -> Result<(), Error> {
        let (hub, path) = if credentials.expires() > SystemTime::now() + MARGIN {
            (self.hub.iter().map(|address| Channel::new(address, credentials)).collect(), RENEW)
        } else {
            (
                self.anonymous(credentials.fleet(), tls::certificates(&credentials.issued().authorities)?)?,
                JOIN,
            )
        };
        let files = self.apply(&hub, path, keys, &[]).await?;
        credentials.replace(files.clone())?;
        // What was deleted is made again: the token is used up.
        if !self.location.create(&files).await? {
            self.location.write(&files).await?;
        }
        Ok(())
    }

    fn anonymous(
        &self,
        fleet: &str,
        authorities: Vec<CertificateDer<'static>>,
    ) -> Result<Vec<Channel>, Error> {
        let tls = tls::anonymous(authorities)?;
        Ok(self.hub.iter().map(|address| Channel::anonymous(address, fleet, tls.clone())).collect())
    }

    /// The keys, with what the hub grants for them.
    async fn apply(
        &self,
        hub: &[Channel],
        path: &'static str,
        keys: &Files,
        secret: &[u8],
    ) -> Result<Files, Error> {
        let PublicKeys { request, nkey } = PublicKeys::of(keys)?;
        let application =
            Application { cluster: self.cluster.to_string(), secret: secret.to_vec(), request, nkey };
        let grant: Grant = ask(hub, path, application).await?;
        let (granted, mut files) = (Files(grant.files), keys.clone());
        for name in [CERTIFICATE, AUTHORITIES, FLEET, NATS_JWT] {
            files.set(name, granted.get(name)?);
        }
        Ok(files)
    }
}

/// Half of it to one and a half, so that agents that started together do not stay together.
fn about(pause: Duration) -> Duration {
    pause / 2 + pause * (getrandom::u32().unwrap_or(500) % 1000) / 1000
}
