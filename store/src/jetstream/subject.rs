//! Where an event lies: `fleet.v1.<partition>.<cluster>.<kind>.<namespace>.<name>`.

use bytes::Bytes;
use proto::{Change, ClusterId, Epoch, Event, Kind, Partition, ResourceKey};
use xxhash_rust::xxh3::xxh3_64;

/// The envelope's field `schema` with the highest value. Appended, it overrides the first.
const NEVER_READABLE: [u8; 6] = [8, 0xff, 0xff, 0xff, 0xff, 0x0f];

/// The partition of a cluster: XXH3 of its name modulo the count. It is the same in every version.
pub fn partition_of(cluster: &ClusterId, partitions: u16) -> Partition {
    Partition((xxh3_64(cluster.0.as_bytes()) % u64::from(partitions.max(1))) as u16)
}

/// The name of a partition's stream.
pub fn stream_name(partition: Partition) -> String {
    format!("FLEET_{}", partition.0)
}

/// The subject of an object. Bytes other than letters, digits and `-` are written `=XX`, an empty token `_`.
pub fn subject_of(partition: Partition, key: &ResourceKey) -> String {
    let tokens = [&key.cluster.0, &key.kind.0, &key.namespace, &key.name].map(|part| escape(part));
    prefix(partition) + &tokens.join(".")
}

pub(super) fn prefix(partition: Partition) -> String {
    format!("fleet.v1.{}.", partition.0)
}

/// Matches all subjects of a cluster.
pub(super) fn cluster_filter(partition: Partition, cluster: &ClusterId) -> String {
    format!("{}{}.>", prefix(partition), escape(&cluster.0))
}

pub(super) fn escape(text: &str) -> String {
    let mut token = String::with_capacity(text.len() + 8);
    for byte in text.bytes() {
        if byte.is_ascii_alphanumeric() || byte == b'-' {
            token.push(byte.into());
        } else {
            token.push('=');
            token.extend(
                [byte >> 4, byte & 15].map(|digit| char::from(b"0123456789ABCDEF"[usize::from(digit)])),
            );
        }
    }
    if token.is_empty() { "_".to_owned() } else { token }
}

/// `None` for what [`escape`] does not write: a key has one subject only.
pub(super) fn unescape(token: &str) -> Option<String> {
    if token == "_" {
        return Some(String::new());
    }
    let mut parts = token.split('=');
    let mut bytes = parts.next()?.as_bytes().to_vec();
    for part in parts {
        let (hex, rest) = part.split_at_checked(2)?;
        bytes.push(u8::from_str_radix(hex, 16).ok()?);
        bytes.extend(rest.bytes());
    }
    String::from_utf8(bytes).ok().filter(|text| escape(text) == token)
}

fn key_of(partition: Partition, subject: &str) -> Option<ResourceKey> {
    let tokens: Option<Vec<_>> = subject.strip_prefix(&prefix(partition))?.split('.').map(unescape).collect();
    let [cluster, kind, namespace, name] = <[String; 4]>::try_from(tokens?).ok()?;
    Some(ResourceKey::new(ClusterId(cluster.into()), Kind(kind.into()), namespace, name))
}

/// The event of a message. Permissions vouch for the subject only, so the subject decides whose it is. `None` if the
/// subject is that of no key.
pub(super) fn decode(partition: Partition, subject: &str, payload: &[u8]) -> Option<Event> {
    // A slice would keep the connection's whole buffer alive.
    let payload = Bytes::copy_from_slice(payload);
    if let Ok(event) = Event::decode(payload.clone())
        && subject_of(partition, &event.key) == subject
    {
        return Some(event);
    }
    let Some(key) = key_of(partition, subject) else {
        tracing::warn!("a message is skipped: its subject {subject:?} names no object");
        return None;
    };
    // Wrapped, so that a forgery does not come to life when a snapshot encodes and decodes it.
    let blank = Event::synced(key.cluster.clone(), key.kind.clone(), Epoch(0), Epoch(0), 0);
    let mut event = Event { key, change: Change::Upsert(payload), ..blank };
    event.change = Change::Unknown([&event.encode()[..], &NEVER_READABLE].concat().into());
    Some(event)
}
