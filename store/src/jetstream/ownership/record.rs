//! Heartbeats and leases as keys and values: `member.<name>.<run>` and `lease.<partition>`.

use proto::{FencingEpoch, Partition};
use serde_json::{Value, json};

use super::machine::{Lease, Machine, Member};
use crate::jetstream::api::number;
use crate::jetstream::consumer::Stored;
use crate::jetstream::subject::{escape, unescape};

pub(super) const ALIVE: &[u8] = b"alive";
pub(super) const LEFT: &[u8] = b"left";

pub(super) fn member_key(member: &Member) -> String {
    format!("member.{}.{}", escape(&member.name), escape(&member.run))
}

pub(super) fn lease_key(partition: Partition) -> String {
    format!("lease.{}", partition.0)
}

pub(super) fn encode(lease: &Lease) -> Vec<u8> {
    let (name, run) = lease.holder.as_ref().map(|holder| (&holder.name, &holder.run)).unzip();
    json!({ "translator": name, "run": run, "above": lease.above.0 }).to_string().into_bytes()
}

/// What is no lease is a free one.
pub(super) fn decode(revision: u64, value: &[u8]) -> Lease {
    let value: Value = serde_json::from_slice(value).unwrap_or_default();
    let holder = value["translator"].as_str().zip(value["run"].as_str());
    let holder = holder.map(|(name, run)| Member { name: name.to_owned(), run: run.to_owned() });
    Lease { holder, above: FencingEpoch(number(&value["above"])), revision }
}

/// Tells the machine of a write to the bucket. Other keys are left to newer versions.
pub(super) fn observe(machine: &mut Machine, stored: &Stored) {
    let value = &stored.message.payload[..];
    match stored.message.subject.split('.').collect::<Vec<_>>()[..] {
        ["$KV", _, "member", name, run] => {
            if let Some((name, run)) = unescape(name).zip(unescape(run)) {
                machine.saw_member(Member { name, run }, stored.sequence, value != ALIVE);
            }
        }
        ["$KV", _, "lease", partition] => {
            if let Ok(partition) = partition.parse() {
                machine.saw_lease(Partition(partition), decode(stored.sequence, value));
            }
        }
        _ => {}
    }
}
