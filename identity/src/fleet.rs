//! What all of a fleet agree on.

use serde::{Deserialize, Serialize};

use crate::error::{Error, invalid};
use crate::files::{FLEET, Files};

/// The content of `fleet.json`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fleet {
    /// A DNS label that is part of every certificate, so that fleets can share an authority.
    pub id: String,
    /// How many partitions the clusters are spread over; it never changes.
    pub partitions: u16,
    /// Where agents reach NATS; empty in the hub.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub nats: Vec<String>,
}

impl Fleet {
    /// The one that credentials are of.
    ///
    /// # Errors
    /// If `fleet.json` is missing or wrong.
    pub fn of(files: &Files) -> Result<Fleet, Error> {
        let fleet: Fleet = serde_json::from_str(files.get(FLEET)?)
            .map_err(|error| invalid(format!("{FLEET} cannot be read: {error}")))?;
        dns_label(&fleet.id)?;
        if fleet.partitions == 0 {
            return Err(invalid(format!("{FLEET}: a fleet has at least one partition")));
        }
        Ok(fleet)
    }

    pub(crate) fn json(&self) -> String {
        format!("{}\n", serde_json::json!(self))
    }

    /// The name by which the distributors of a fleet are verified, whatever their addresses are.
    pub fn distributor_name(id: &str) -> String {
        format!("distributor.{id}.fleetgate.dev")
    }

    /// The same for its NATS servers.
    pub(crate) fn nats_name(id: &str) -> String {
        format!("nats.{id}.fleetgate.dev")
    }
}

/// Takes a DNS label (RFC 1123), which is safe in subjects, keys, paths and certificates.
///
/// # Errors
/// If it is none.
pub fn dns_label(text: &str) -> Result<String, Error> {
    let is_plain = text.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'));
    if is_plain && (1..=63).contains(&text.len()) && text.trim_matches('-') == text {
        return Ok(text.to_owned());
    }
    let shown: String = text.chars().take(80).collect();
    Err(invalid(format!("{shown:?} is no DNS label: write 1 to 63 of a-z, 0-9 and -, with no - at an end")))
}
