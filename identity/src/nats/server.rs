//! What the NATS servers of a fleet are given.

use std::path::Path;
use std::time::{Duration, SystemTime};

use nkeys::KeyPair;
use rcgen::{CertificateParams, ExtendedKeyUsagePurpose};
use serde_json::json;

use super::jwt;
use crate::authority::AUTHORITY;
use crate::files::{CERTIFICATE, KEY};
use crate::{Authority, Error, Files};

const ACCOUNTS: &str = "accounts.conf";
/// What leads from the agents' account into the hub's. Each user has its own part of it.
const IMPORTS: [&str; 2] = ["fleet.>", "$JS.API.CONSUMER.MSG.NEXT.>"];
/// How long a server keeps the way back to an agent after the request or its last answer.
const ANSWERS: Duration = Duration::from_secs(10);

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
    let (operator, agents) = (KeyPair::new_operator(), jwt::agents_key(account)?);
    // One export for all imports: no message passes an export twice, so no answer can be aimed back at the hub.
    let export = json!({
        "type": "service", "subject": ">", "response_type": "Stream", "response_threshold": ANSWERS.as_nanos() as u64,
    });
    let imports = IMPORTS
        .map(|subject| json!({"type": "service", "subject": subject, "account": account.public_key()}));
    Ok(format!(
        "operator: \"{}\"\nsystem_account: {system_key}\nresolver: MEMORY\n\
         resolver_preload: {{\n  {system_key}: \"{}\"\n  {}: \"{}\"\n  {}: \"{}\"\n}}\n\
         # A user's JWT names its subjects, and comes in one line.\nmax_control_line: 16384\n",
        jwt::operator(&operator, system)?,
        jwt::account(&operator, "SYS", system, &[], json!({}))?,
        account.public_key(),
        jwt::account(
            &operator,
            "fleetgate",
            account,
            &["mem_storage", "disk_storage"],
            json!({"exports": [export]})
        )?,
        agents.public_key(),
        jwt::account(&operator, "fleetgate agents", &agents, &[], json!({"imports": imports}))?,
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
