//! Connections to NATS.

use std::net::IpAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use async_nats::{Auth, AuthError, Client, ConnectOptions, Event, ServerAddr};
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{DigitallySignedStruct, SignatureScheme};

use super::jwt;
use crate::error::{Error, invalid};
use crate::files::{NATS_JWT, NATS_SEED, SYSTEM_JWT};
use crate::{Credentials, Files, Fleet, tls};

/// Silence before a ping; the third in a row ends the connection.
const PING: Duration = Duration::from_secs(2);

impl Credentials {
    /// A client that connects in the background, and again for ever. Servers must show the fleet's certificate for
    /// NATS; only if all `urls` are of loopback may they do without TLS.
    ///
    /// # Errors
    /// If there is no URL, or one is none. Never because NATS is away.
    pub async fn nats(&self, urls: &[String]) -> Result<Client, Error> {
        self.connect(urls, NATS_JWT).await
    }

    /// The same in the system's account, to ask servers for `VARZ` and `JSZ`; none for agents and operators.
    ///
    /// # Errors
    /// As [`Credentials::nats`].
    pub async fn nats_system(&self, urls: &[String]) -> Result<Option<Client>, Error> {
        if !self.current().files.has(SYSTEM_JWT) {
            return Ok(None);
        }
        self.connect(urls, SYSTEM_JWT).await.map(Some)
    }

    async fn connect(&self, urls: &[String], user: &'static str) -> Result<Client, Error> {
        let servers = servers(urls)?;
        let verifier = Arc::new(Newest(self.clone()));
        let tls = tls::client_builder()?.dangerous().with_custom_certificate_verifier(verifier);
        let (credentials, last) = (self.clone(), Mutex::default());
        let prove = move |nonce: Vec<u8>| {
            std::future::ready(proof(&credentials.current().files, user, &nonce).map_err(AuthError::new))
        };
        let mut options = ConnectOptions::with_auth_callback(prove)
            .name(self.principal())
            .tls_client_config(tls.with_no_client_auth())
            .tls_server_name(Fleet::nats_name(self.fleet()))
            // What servers say of each other are addresses inside the hub.
            .ignore_discovered_servers()
            .retry_on_initial_connect()
            .max_reconnects(None)
            .reconnect_delay_callback(pause)
            .ping_interval(PING)
            .event_callback(move |event| {
                tell(&event, &last);
                std::future::ready(())
            });
        options =
            if servers.iter().all(is_loopback) { options.tls_optional() } else { options.require_tls(true) };
        if let Some(cluster) = self.principal().cluster() {
            options = options.custom_inbox_prefix(format!("_INBOX.{cluster}"));
        }
        let connected = Box::pin(options.connect(servers)).await;
        connected.map_err(|error| invalid(format!("cannot use NATS at {}: {error}", urls.join(","))))
    }
}

fn servers(urls: &[String]) -> Result<Vec<ServerAddr>, Error> {
    if urls.is_empty() {
        return Err(invalid(
            "no URL of NATS is known: give the hub --nats, and distributors --advertise-nats",
        ));
    }
    let server = |url: &String| {
        url.parse()
            .map_err(|error| invalid(format!("{url:?} is no URL of NATS ({error}): write tls://HOST:PORT")))
    };
    urls.iter().map(server).collect()
}

fn is_loopback(server: &ServerAddr) -> bool {
    server.host() == "localhost" || server.host().parse().is_ok_and(|address: IpAddr| address.is_loopback())
}

fn proof(files: &Files, user: &str, nonce: &[u8]) -> Result<Auth, Error> {
    let mut auth = Auth::new();
    auth.jwt = Some(files.get(user)?.trim().to_owned());
    auth.signature = Some(jwt::nkey(files, NATS_SEED)?.sign(nonce)?);
    Ok(auth)
}

/// None at first, then up to a second; random, so that a fleet does not come back in step.
fn pause(attempts: usize) -> Duration {
    let longest = 50 * attempts.saturating_sub(1).min(20) as u64;
    Duration::from_millis(getrandom::u64().unwrap_or(longest) % (longest + 1))
}

/// Says what happens, but not the same twice in a row.
fn tell(event: &Event, last: &Mutex<String>) {
    let text = event.to_string();
    if std::mem::replace(&mut *last.lock().unwrap_or_else(PoisonError::into_inner), text.clone()) == text {
        return;
    }
    match event {
        // We dropped the client.
        Event::Closed => {}
        Event::Connected => tracing::info!("NATS: {text}"),
        _ => tracing::warn!("NATS: {text}"),
    }
}

/// The usual verification, by the authorities of the moment: a client keeps one configuration for life.
#[derive(Debug)]
struct Newest(Credentials);

impl ServerCertVerifier for Newest {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        self.0.current().verifier.verify_server_cert(leaf, chain, name, ocsp, now)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.0.current().verifier.verify_tls12_signature(message, leaf, signed)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.0.current().verifier.verify_tls13_signature(message, leaf, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.current().verifier.supported_verify_schemes()
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_loopback_does_without_tls() {
        let is_loopback = |url: &str| super::is_loopback(&url.parse().unwrap());
        assert!(["nats://127.0.0.2:1", "localhost:1", "nats://[::1]:1"].into_iter().all(is_loopback));
        assert!(
            !["nats://10.0.0.1:1", "localhost.example:1", "127.0.0.1.example"].into_iter().any(is_loopback)
        );
    }
}
