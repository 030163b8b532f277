//! The credentials of a hub. All follow from those of the distributors, so a run that broke off is completed by the
//! next.

use std::path::Path;
use std::time::{Duration, SystemTime};

use rcgen::{CertificateParams, ExtendedKeyUsagePurpose, KeyPair};

use crate::certificate::Validity;
use crate::error::{Error, invalid};
use crate::files::{
    ACCOUNT_SEED, AUTHORITIES, CERTIFICATE, FLEET, Files, ISSUER_CERTIFICATE, ISSUER_KEY, KEY, NATS_JWT,
    NATS_SEED, SYSTEM_ACCOUNT_SEED, SYSTEM_JWT,
};
use crate::nats::{jwt, server};
use crate::{Authority, Fleet, Issuer, Principal, Subjects};

/// The sets of credentials that a hub has, in the order in which they are to be stored.
pub const PARTS: [&str; 4] = ["distributor", "translator", "operator", "nats"];
/// How long their certificates are valid.
const LIFE: Duration = Duration::from_secs(5 * 365 * 24 * 60 * 60);
const PARTITIONS: u16 = 16;

/// What is asked of a hub's credentials. What is not said stays as it is.
pub struct Hub {
    /// The fleet's id; random for a new one.
    pub fleet: Option<String>,
    /// How many partitions; 16 for a new fleet.
    pub partitions: Option<u16>,
    /// Certificate and key of the user's own authority, PEM.
    pub authority: Option<(String, String)>,
    /// Names by which NATS servers call each other, besides those of loopback.
    pub nats_names: Vec<String>,
    /// When new certificates begin.
    pub now: SystemTime,
}

impl Default for Hub {
    fn default() -> Hub {
        Hub { fleet: None, partitions: None, authority: None, nats_names: Vec::new(), now: SystemTime::now() }
    }
}

impl Hub {
    /// Completes the directories [`PARTS`] in `dir`. A NATS server is to include `nats/nats.conf`.
    ///
    /// # Errors
    /// As [`Hub::complete`], or if they cannot be read or written.
    pub fn init(&self, dir: &Path) -> Result<Fleet, Error> {
        let dir = std::path::absolute(dir).map_err(|error| Error::Io(dir.to_owned(), error))?;
        let [distributor, translator, operator, nats] = PARTS.map(|part| Files::read(&dir.join(part)));
        let old = [distributor?, translator?, operator?, nats?];
        let mut new = self.complete(old.clone())?;
        let configuration = server::configuration(&dir.join("nats"), &new[3])?;
        new[3].set("nats.conf", configuration);
        for ((part, old), new) in PARTS.iter().zip(&old).zip(&new).filter(|((_, old), new)| old != new) {
            if !old.0.is_empty() {
                new.write(&dir.join(part))?;
            } else if !new.create(&dir.join(part))? {
                return Err(invalid(format!(
                    "{} has other files: run this again, or empty it",
                    dir.join(part).display()
                )));
            }
        }
        Fleet::of(&new[0])
    }

    /// Adds to [`PARTS`] what is missing, and renews certificates of ours in the second half of their life.
    ///
    /// # Errors
    /// If what is asked contradicts what is there.
    pub fn complete(&self, mut parts: [Files; 4]) -> Result<[Files; 4], Error> {
        if parts.iter().all(|part| part.0.is_empty()) {
            parts[0] = self.found()?;
        } else if !parts[0].has(ISSUER_KEY) {
            return Err(invalid(
                "the distributor's credentials are missing, of which the others are made: restore them, or delete \
                 all to begin another fleet",
            ));
        }
        let signed_by = Issuer::of(&parts[0])?.authority.certificate().to_owned();
        self.agree(&mut parts)?;
        let (issuer, system) = (Issuer::of(&parts[0])?, jwt::nkey(&parts[0], SYSTEM_ACCOUNT_SEED)?);
        let principals =
            [Some(Principal::Distributor), Some(Principal::Translator), Some(Principal::Operator), None];
        for (files, principal) in parts.iter_mut().zip(principals) {
            files.set(FLEET, issuer.fleet.json());
            let is_due = match files.get(CERTIFICATE) {
                Ok(chain) if chain.ends_with(issuer.authority.certificate()) => {
                    Validity::of(chain)?.is_in_last(2, self.now)
                }
                Ok(chain) => chain.ends_with(&signed_by),
                Err(_) => true,
            };
            if is_due {
                self.certify(&issuer, principal.as_ref(), files)?;
            }
            match principal {
                None => server::complete(files, &issuer.account, &system, &self.nats_names, self.now)?,
                Some(Principal::Operator) => {}
                Some(principal) => users(files, &principal, &issuer.account, &system)?,
            }
        }
        Ok(parts)
    }

    /// The keys of a new fleet.
    fn found(&self) -> Result<Files, Error> {
        let random =
            getrandom::u64().map_err(|error| invalid(format!("the system has no randomness: {error}")))?;
        let id = self.fleet.clone().unwrap_or_else(|| format!("{random:016x}"));
        let (certificate, key) = match &self.authority {
            Some(own) => own.clone(),
            None => Authority::make("fleetgate fleet", self.now)?,
        };
        let mut files = Files::default();
        files.set(
            FLEET,
            Fleet { id, partitions: self.partitions.unwrap_or(PARTITIONS), nats: Vec::new() }.json(),
        );
        files.set(ISSUER_CERTIFICATE, certificate);
        files.set(ISSUER_KEY, key);
        files.set(ACCOUNT_SEED, nkeys::KeyPair::new_account().seed()?);
        files.set(SYSTEM_ACCOUNT_SEED, nkeys::KeyPair::new_account().seed()?);
        Ok(files)
    }

    /// Refuses what cannot change, and takes a new certificate of the user's authority.
    fn agree(&self, parts: &mut [Files; 4]) -> Result<(), Error> {
        let Fleet { id, partitions, .. } = Fleet::of(&parts[0])?;
        if let Some(asked) = self.partitions.filter(|asked| *asked != partitions) {
            return Err(invalid(format!(
                "fleet {id} has {partitions} partitions, not {asked}, and that cannot change: ask for {partitions}, \
                 or make another fleet and let the clusters join that"
            )));
        }
        let found = parts.iter().filter_map(|files| Fleet::of(files).ok()).map(|fleet| fleet.id);
        if let Some(other) = found.chain(self.fleet.clone()).find(|other| *other != id) {
            return Err(invalid(format!(
                "fleet {id} is here, so fleet {other} cannot be: give each its own place"
            )));
        }
        if let Some((certificate, key)) = &self.authority {
            if key.trim() != parts[0].get(ISSUER_KEY)?.trim() {
                return Err(invalid(format!(
                    "the agents of fleet {id} trust an authority with another key: give that one, or none"
                )));
            }
            parts[0].set(ISSUER_CERTIFICATE, certificate);
        }
        Ok(())
    }

    /// For a principal, or else for NATS. The key stays, so that no reader finds two files that do not match.
    fn certify(
        &self,
        issuer: &Issuer,
        principal: Option<&Principal>,
        files: &mut Files,
    ) -> Result<(), Error> {
        let key = files.get(KEY).map_or_else(|_| KeyPair::generate(), KeyPair::from_pem)?;
        let valid = self.now..self.now + LIFE;
        let chain = if let Some(principal) = principal {
            issuer.certify(principal, &key, valid)?
        } else {
            let mut params = CertificateParams::new([Fleet::nats_name(&issuer.fleet.id)])?;
            params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
            issuer.authority.sign("fleetgate NATS", params, &key, valid)?
        };
        files.set(CERTIFICATE, chain);
        files.set(KEY, key.serialize_pem());
        files.set(AUTHORITIES, &issuer.trusted);
        Ok(())
    }
}

/// One nkey is a user of two accounts: of the hub's without bounds, of the system's to read servers' settings.
fn users(
    files: &mut Files,
    who: &Principal,
    account: &nkeys::KeyPair,
    system: &nkeys::KeyPair,
) -> Result<(), Error> {
    if [NATS_SEED, NATS_JWT, SYSTEM_JWT].iter().all(|name| files.has(name)) {
        return Ok(());
    }
    let user = nkeys::KeyPair::new_user();
    let publish = ["VARZ", "JSZ"].map(|what| format!("$SYS.REQ.SERVER.*.{what}")).to_vec();
    let reading = Subjects { publish, subscribe: vec!["_INBOX.>".to_owned()] };
    files.set(NATS_SEED, user.seed()?);
    files.set(NATS_JWT, jwt::user(account, who, &user.public_key(), None, None)?);
    files.set(SYSTEM_JWT, jwt::user(system, who, &user.public_key(), Some(&reading), None)?);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::{Authority, Files, Hub, SystemTime};

    #[test]
    fn a_second_run_adds_what_is_missing_and_changes_nothing() {
        let first = Hub { partitions: Some(4), ..Hub::default() }.complete(Default::default()).unwrap();
        assert!(Hub::default().complete(first.clone()).unwrap() == first);
        let mut broken = first.clone();
        broken[1] = Files::default();
        let mended = Hub::default().complete(broken).unwrap();
        assert!(mended[0] == first[0] && mended[1].0.keys().eq(first[1].0.keys()));
        assert_eq!(
            first.map(|part| part.has("issuer.key") || part.has("account.nk")),
            [true, false, false, false]
        );
    }

    #[test]
    fn what_cannot_change_is_refused() {
        let own = || Authority::make("own", SystemTime::now()).unwrap();
        let mut parts = Hub::default().complete(Default::default()).unwrap();
        let refused = |hub: Hub, parts: &[Files; 4], words: &str| {
            let told = hub.complete(parts.clone()).err().unwrap().to_string();
            assert!(told.contains(words), "{told}");
        };
        refused(Hub { partitions: Some(8), ..Hub::default() }, &parts, "has 16 partitions, not 8");
        refused(Hub { fleet: Some("other".into()), ..Hub::default() }, &parts, "fleet other cannot be");
        refused(Hub { authority: Some(own()), ..Hub::default() }, &parts, "another key");
        refused(
            Hub { authority: Some((own().0, own().1)), ..Hub::default() },
            &Default::default(),
            "one pair",
        );
        parts[0] = Files::default();
        refused(Hub::default(), &parts, "restore them");
    }
}
