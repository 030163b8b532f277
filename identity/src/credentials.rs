//! The credentials of a running process. New connections take the newest; open ones stay.

use std::path::Path;
use std::sync::{Arc, PoisonError, RwLock, Weak};
use std::time::{Duration, Instant, SystemTime};

use rustls::client::WebPkiServerVerifier;
use rustls::{ClientConfig, ServerConfig};

use crate::certificate::Validity;
use crate::error::{Error, invalid};
use crate::files::{AUTHORITIES, CERTIFICATE, Files, KEY};
use crate::tls::{self, Clients};
use crate::{Fleet, Issued, Issuer, Principal};

/// How often a directory is read again.
const LOOK: Duration = Duration::from_secs(1);
/// How often the log repeats a problem.
const REPEAT: Duration = Duration::from_secs(60 * 60);
const RENEW: &str = "run `fleetgate hub init` again (`helm upgrade` does), or renew your own certificate";

/// Who this process is in its fleet, and the proof of it. Clones share renewals.
#[derive(Clone)]
pub struct Credentials(Arc<Shared>);

struct Shared {
    fleet: Fleet,
    principal: Principal,
    current: RwLock<Arc<Loaded>>,
}

/// One version of the files, checked.
pub(crate) struct Loaded {
    pub(crate) files: Files,
    pub(crate) verifier: Arc<WebPkiServerVerifier>,
    fleet: Fleet,
    principal: Principal,
    issued: Issued,
    validity: Validity,
    client: Arc<ClientConfig>,
    server: Arc<ServerConfig>,
}

impl Loaded {
    fn new(files: Files) -> Result<Loaded, Error> {
        let fleet = Fleet::of(&files)?;
        let text = |name| files.get(name).map(str::to_owned);
        let issued = Issued { chain: text(CERTIFICATE)?, key: text(KEY)?, authorities: text(AUTHORITIES)? };
        let validity = Validity::of(&issued.chain)?;
        let chain = tls::certificates(&issued.chain)?;
        let principal = chain.first().and_then(|leaf| Principal::of(leaf, &fleet.id)).ok_or_else(|| {
            let example = Principal::Translator.spiffe_id(&fleet.id);
            invalid(format!(
                "{CERTIFICATE} is for nobody of fleet {}: give it one URI like {example}",
                fleet.id
            ))
        })?;
        let (mut client, mut server) = (tls::client(&issued)?, tls::server(&issued, Clients::Any)?);
        client.alpn_protocols = vec![b"h2".to_vec()];
        server.alpn_protocols = vec![b"h2".to_vec()];
        // A session that is resumed would outlive its certificate.
        server.send_tls13_tickets = 0;
        let roots = tls::roots(tls::certificates(&issued.authorities)?)?;
        let verifier = WebPkiServerVerifier::builder_with_provider(roots, tls::provider()).build();
        let verifier = verifier.map_err(|error| invalid(format!("{AUTHORITIES}: {error}")))?;
        let (client, server) = (Arc::new(client), Arc::new(server));
        Ok(Loaded { files, verifier, fleet, principal, issued, validity, client, server })
    }
}

impl Credentials {
    /// Those of a directory. A thread takes up changes, and warns in the last quarter of the certificate's life.
    ///
    /// # Errors
    /// If a file is missing or wrong, or the certificate has run out.
    pub fn open(dir: impl AsRef<Path>) -> Result<Credentials, Error> {
        let dir = dir.as_ref();
        let named = |problem: String| invalid(format!("credentials in {}: {problem}", dir.display()));
        let credentials = Credentials::new(Files::read(dir)?).map_err(|error| named(error.to_string()))?;
        if credentials.expires() <= SystemTime::now() {
            return Err(named(format!("{CERTIFICATE} has run out: {RENEW}")));
        }
        let (shared, followed) = (Arc::downgrade(&credentials.0), dir.to_owned());
        let thread = std::thread::Builder::new().name("credentials".into());
        thread.spawn(move || follow(&shared, &followed)).map_err(|error| Error::Io(dir.to_owned(), error))?;
        Ok(credentials)
    }

    /// Those that change by [`Credentials::replace`] alone. They may have run out.
    ///
    /// # Errors
    /// If a file is missing or wrong.
    pub fn new(files: Files) -> Result<Credentials, Error> {
        let loaded = Loaded::new(files)?;
        let (fleet, principal) = (loaded.fleet.clone(), loaded.principal.clone());
        Ok(Credentials(Arc::new(Shared { fleet, principal, current: RwLock::new(Arc::new(loaded)) })))
    }

    /// Takes other files for the connections to come.
    ///
    /// # Errors
    /// If they are wrong, or somebody else's; then nothing changes.
    pub fn replace(&self, files: Files) -> Result<(), Error> {
        let new = Loaded::new(files)?;
        let Fleet { id, partitions, .. } = &new.fleet;
        if (id.as_str(), *partitions, &new.principal) != (self.fleet(), self.partitions(), self.principal()) {
            return Err(invalid(format!(
                "they are those of {} in fleet {id} with {partitions} partitions, which this process is not",
                new.principal
            )));
        }
        *self.0.current.write().unwrap_or_else(PoisonError::into_inner) = Arc::new(new);
        Ok(())
    }

    /// The id of the fleet.
    pub fn fleet(&self) -> &str {
        &self.0.fleet.id
    }

    /// How many partitions the fleet has.
    pub fn partitions(&self) -> u16 {
        self.0.fleet.partitions
    }

    /// Whose they are.
    pub fn principal(&self) -> &Principal {
        &self.0.principal
    }

    /// Where an agent was last told to reach NATS; empty in the hub.
    pub fn nats_urls(&self) -> Vec<String> {
        self.current().fleet.nats.clone()
    }

    /// When the certificate, or one of its chain, runs out.
    pub fn expires(&self) -> SystemTime {
        self.current().validity.end
    }

    /// Certificate, key and authorities as they are now.
    pub fn issued(&self) -> Issued {
        self.current().issued.clone()
    }

    /// For the next HTTP/2 connection to a server.
    pub fn client_tls(&self) -> Arc<ClientConfig> {
        Arc::clone(&self.current().client)
    }

    /// For the next HTTP/2 connection of a client, who may have no certificate.
    pub fn server_tls(&self) -> Arc<ServerConfig> {
        Arc::clone(&self.current().server)
    }

    /// What signs for the fleet.
    ///
    /// # Errors
    /// If these are not a distributor's.
    pub fn issuer(&self) -> Result<Issuer, Error> {
        Issuer::of(&self.current().files)
    }

    /// True if there is no other clone.
    pub fn is_last(&self) -> bool {
        Arc::strong_count(&self.0) == 1
    }

    pub(crate) fn current(&self) -> Arc<Loaded> {
        Arc::clone(&self.0.current.read().unwrap_or_else(PoisonError::into_inner))
    }

    /// Takes up what has changed; what is wrong, if anything.
    fn look(&self, dir: &Path, now: SystemTime) -> Option<String> {
        let taken = Files::read(dir)
            .and_then(|files| if files == self.current().files { Ok(()) } else { self.replace(files) });
        let validity = self.current().validity;
        let left = validity.left(now);
        metrics::gauge!("fleetgate_certificate_remaining_seconds").set(left);
        if let Err(error) = taken {
            return Some(format!("{error}; those of before stay in use"));
        }
        let hours = left.as_secs() / 3600;
        validity.is_in_last(4, now).then(|| format!("{CERTIFICATE} runs out in {hours} hours: {RENEW}"))
    }
}

impl std::fmt::Debug for Credentials {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.principal().spiffe_id(self.fleet()))
    }
}

/// Ends with the last clone.
fn follow(shared: &Weak<Shared>, dir: &Path) {
    let mut told: Option<Instant> = None;
    while let Some(shared) = shared.upgrade() {
        match Credentials(shared).look(dir, SystemTime::now()) {
            Some(problem) if told.is_none_or(|told| told.elapsed() > REPEAT) => {
                tracing::warn!("credentials in {}: {problem}", dir.display());
                told = Some(Instant::now());
            }
            Some(_) => {}
            None => told = None,
        }
        std::thread::sleep(LOOK);
    }
}

#[cfg(test)]
mod tests {
    use super::{Credentials, Duration, Files, SystemTime};
    use crate::Hub;

    const YEAR: Duration = Duration::from_secs(365 * 24 * 60 * 60);

    #[test]
    fn an_end_is_announced_and_a_renewal_taken_up() {
        let (hub, now) = (tempfile::tempdir().unwrap(), SystemTime::now());
        let dir = hub.path().join("translator");
        Hub { now: now - YEAR * 6, ..Hub::default() }.init(hub.path()).unwrap();
        assert!(
            Credentials::open(&dir)
                .unwrap_err()
                .to_string()
                .contains("has run out: run `fleetgate hub init`")
        );
        let credentials = Credentials::new(Files::read(&dir).unwrap()).unwrap();
        assert_eq!(credentials.look(&dir, now - YEAR * 3), None);
        assert!(credentials.look(&dir, now - YEAR * 2).unwrap().contains("runs out in"));
        Hub::default().init(hub.path()).unwrap();
        assert_eq!(credentials.look(&dir, now), None);
        assert!(credentials.expires() > now + YEAR * 3);
    }

    #[test]
    fn wrong_files_change_nothing() {
        let (hub, now) = (tempfile::tempdir().unwrap(), SystemTime::now());
        Hub::default().init(hub.path()).unwrap();
        let [ours, theirs] = ["translator", "operator"].map(|part| hub.path().join(part));
        let credentials = Credentials::new(Files::read(&ours).unwrap()).unwrap();
        let before = credentials.issued().chain;
        assert!(credentials.look(&theirs, now).unwrap().contains("those of operator"));
        std::fs::copy(theirs.join("tls.key"), ours.join("tls.key")).unwrap();
        assert!(credentials.look(&ours, now).unwrap().contains("stay in use"));
        assert!(credentials.issued().has_key() && credentials.issued().chain == before);
    }
}
