//! The JWTs of NATS, version 2 (<https://docs.nats.io/running-a-nats-service/nats_admin/security/jwt>).

use std::time::{SystemTime, UNIX_EPOCH};

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use nkeys::{KeyPair, KeyPairType};
use serde_json::{Value, json};

use crate::{Error, Files, Principal, Subjects};

/// A limit that is left out is 0.
const UNLIMITED: i64 = -1;

/// The nkey whose seed is in a file.
pub(crate) fn nkey(files: &Files, name: &str) -> Result<KeyPair, Error> {
    Ok(KeyPair::from_seed(files.get(name)?.trim())?)
}

/// The key of the agents' account, which follows from that of the hub's.
pub(crate) fn agents_key(account: &KeyPair) -> Result<KeyPair, Error> {
    let seed = blake3::derive_key("fleetgate NATS account of agents", account.seed()?.as_bytes());
    Ok(KeyPair::new_from_raw(KeyPairType::Account, seed)?)
}

pub(super) fn operator(operator: &KeyPair, system: &KeyPair) -> Result<String, Error> {
    let nats = json!({"type": "operator", "system_account": system.public_key()});
    sign(operator, json!({"name": "fleetgate", "sub": operator.public_key(), "nats": nats}))
}

/// `storage` names the kinds of JetStream's storage that it may use; the system's account may use none. `nats` has its
/// imports and exports.
pub(super) fn account(
    operator: &KeyPair,
    name: &str,
    key: &KeyPair,
    storage: &[&str],
    mut nats: Value,
) -> Result<String, Error> {
    let limits = ["subs", "data", "payload", "conn", "imports", "exports", "streams", "consumer"];
    let mut limits: Value = limits.iter().chain(storage).map(|limit| (*limit, UNLIMITED)).collect();
    limits["wildcards"] = true.into();
    nats["type"] = "account".into();
    nats["limits"] = limits;
    sign(operator, json!({"name": name, "sub": key.public_key(), "nats": nats}))
}

/// Without `subjects` it may use all, without `end` for ever.
pub(crate) fn user(
    account: &KeyPair,
    who: &Principal,
    nkey: &str,
    subjects: Option<&Subjects>,
    end: Option<SystemTime>,
) -> Result<String, Error> {
    let mut nats = json!({"type": "user", "subs": UNLIMITED, "data": UNLIMITED, "payload": UNLIMITED});
    if let Some(Subjects { publish, subscribe }) = subjects {
        // To NATS an empty list allows everything.
        let only =
            |some: &[String]| if some.is_empty() { json!({"deny": [">"]}) } else { json!({"allow": some}) };
        nats["pub"] = only(publish);
        nats["sub"] = only(subscribe);
    }
    sign(account, json!({"name": who.to_string(), "sub": nkey, "exp": end.map_or(0, seconds), "nats": nats}))
}

fn sign(issuer: &KeyPair, mut claims: Value) -> Result<String, Error> {
    claims["iss"] = issuer.public_key().into();
    claims["iat"] = seconds(SystemTime::now()).into();
    claims["nats"]["version"] = 2.into();
    claims["jti"] = blake3::hash(claims.to_string().as_bytes()).to_hex()[..32].into();
    let header = json!({"typ": "JWT", "alg": "ed25519-nkey"});
    let signed = [header, claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
    Ok(format!("{signed}.{}", URL_SAFE_NO_PAD.encode(issuer.sign(signed.as_bytes())?)))
}

fn seconds(time: SystemTime) -> u64 {
    time.duration_since(UNIX_EPOCH).unwrap_or_default().as_secs()
}
