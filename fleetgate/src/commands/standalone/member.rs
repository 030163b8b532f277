//! What `fleetgate agent` adds to either mode: its way into the fleet.

use std::time::Duration;

use anyhow::Context;
use futures_util::future::BoxFuture;
use join::{Error, Joining, Location};
use tokio::sync::watch;
use uplink::Hub;

use crate::args::Member;

/// How long a start waits to learn whether the hub refuses.
const START: Duration = Duration::from_secs(5);
const RETRY: Duration = Duration::from_secs(1);

/// A cluster that the hub has not refused.
pub(super) struct Applicant {
    joining: Joining,
    nats: Vec<String>,
    /// `None` if the hub did not answer.
    admitted: Option<(identity::Credentials, async_nats::Client)>,
}

impl Applicant {
    /// Takes the credentials that are kept at `location`, or asks for some; `None` outside of a fleet.
    ///
    /// # Errors
    /// If the hub refuses; not if it is away.
    pub(super) async fn apply(
        member: Option<&Member>,
        location: Location,
    ) -> anyhow::Result<Option<Applicant>> {
        let Some(member) = member else { return Ok(None) };
        // Not read by clap, which would print it.
        let token =
            member.join_token.as_deref().filter(|token| !token.is_empty()).map(str::parse).transpose();
        let token = token.map_err(anyhow::Error::msg).context("--join-token")?;
        let joining =
            Joining { cluster: member.cluster_name.clone(), hub: member.hub.clone(), token, location };
        let mut applicant = Applicant { joining, nats: member.nats.clone(), admitted: None };
        match tokio::time::timeout(START, Box::pin(applicant.ask())).await {
            Ok(Err(error)) if !error.may_pass() => Err(error.into()),
            _ => Ok(Some(applicant)),
        }
    }

    async fn ask(&mut self) -> Result<(), Error> {
        let credentials = self.joining.credentials().await?;
        let urls = if self.nats.is_empty() { credentials.nats_urls() } else { self.nats.clone() };
        let nats = credentials.nats(&urls).await?;
        self.admitted = Some((credentials, nats));
        Ok(())
    }

    /// Resolves once the cluster has joined. It serves by then, so a refusal does not end it any more.
    pub(super) fn joined(mut self, replica: String, leads: watch::Receiver<bool>) -> BoxFuture<'static, Hub> {
        Box::pin(async move {
            let mut told = None;
            loop {
                if let Some((credentials, nats)) = self.admitted {
                    let Joining { cluster, hub: distributors, .. } = self.joining;
                    return Hub { cluster, replica, leads, credentials, nats, distributors };
                }
                if let Err(error) = Box::pin(self.ask()).await {
                    if told.replace(error.may_pass()) != Some(error.may_pass()) {
                        tracing::warn!(
                            "cluster {} has not joined, and serves as an island: {error}",
                            self.joining.cluster
                        );
                    }
                    tokio::time::sleep(if error.may_pass() { RETRY } else { RETRY * 30 }).await;
                }
            }
        })
    }
}
