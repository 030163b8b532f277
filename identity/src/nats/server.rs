//! What the NATS servers of a fleet are given.

use std::path::Path;
use std::time::SystemTime;

use nkeys::KeyPair;
use rcgen::{CertificateParams, ExtendedKeyUsagePurpose};

use super::jwt;
use crate::authority::AUTHORITY;
use crate::files::{CERTIFICATE, KEY};
use crate::{Authority, Error, Files};

const ACCOUNTS: &str = "accounts.conf";

/// Adds the accounts, and the certificate by which servers know each other.
pub(crate) fn complete(
    files: &mut Files,
    account: &KeyPair,
    system: &KeyPair,
    names: &[String],
    now: SystemTime,
) -> Result<(), Error> {
    if !files.has(ACCOUNTS) {
        files.set(ACCOUNTS, accounts(account, system)?);
    }
    if !files.has("routes.key") {
        // Of an authority for this alone: NATS takes whoever has a certificate of it for a server, an agent too.
        let (certificate, key) = Authority::make("fleetgate NATS routes", now)?;
        let mut params = CertificateParams::new([names, &["localhost".into(), "127.0.0.1".into()]].concat())?;
        params.extended_key_usages =
            vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
        let issued =
            Authority::open(&certificate, &key, "")?.issue("fleetgate NATS", params, now..now + AUTHORITY)?;
        files.set("routes-ca.crt", issued.authorities);
        files.set("routes.crt", issued.chain);
        files.set("routes.key", issued.key);
    }
    Ok(())
}

/// The operator's key is not kept: there will be no other accounts.
fn accounts(account: &KeyPair, system: &KeyPair) -> Result<String, Error> {
    let operator = KeyPair::new_operator();
    Ok(format!(
        "operator: \"{}\"\nsystem_account: {system_key}\nresolver: MEMORY\n\
         resolver_preload: {{\n  {system_key}: \"{}\"\n  {}: \"{}\"\n}}\n\
         # A user's JWT names its subjects, and comes in one line.\nmax_control_line: 16384\n",
        jwt::operator(&operator, system)?,
        jwt::account(&operator, "SYS", system, &[])?,
        account.public_key(),
        jwt::account(&operator, "fleetgate", account, &["mem_storage", "disk_storage"])?,
        system_key = system.public_key(),
    ))
}

/// TLS and accounts, for a server that finds its files in `dir`.
pub(crate) fn configuration(dir: &Path, files: &Files) -> Result<String, Error> {
    let [certificate, key] = [CERTIFICATE, KEY].map(|name| dir.join(name));
    Ok(format!(
        "# Part of the configuration of each NATS server, beside: jetstream {{ sync_interval: always }}\n\
         tls {{\n  cert_file: {certificate:?}\n  key_file: {key:?}\n  timeout: 10\n}}\n{}",
        files.get(ACCOUNTS)?
    ))
}
