//! What a member does about what it sees in the bucket. No I/O and no clock: time is its own heartbeats that came
//! back, so it stands still while NATS is away or the process is paused.

use std::collections::BTreeMap;

use proto::{FencingEpoch, Partition};

use super::shares::shares;

/// Heartbeats in the time of one lease.
pub(super) const BEATS: u32 = 3;

/// One run of a translator. Shares go by name, leases by run: a second of the same name stands by.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Member {
    pub(super) name: String,
    pub(super) run: String,
}

/// It is written once, and holds while its holder's heart beats.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Lease {
    pub(super) holder: Option<Member>,
    /// The highest epoch that its writer knew. It matters once a bucket was lost and revisions began anew.
    pub(super) above: FencingEpoch,
    pub(super) revision: u64,
}

impl Lease {
    pub(super) fn epoch(&self) -> FencingEpoch {
        FencingEpoch(self.revision.max(self.above.0.saturating_add(1)))
    }
}

#[derive(Debug)]
struct Pulse {
    revision: u64,
    /// Own heartbeats since.
    silence: u32,
    /// False while the heartbeat may be one that a dead member left.
    is_fresh: bool,
}

#[derive(Debug)]
pub(super) struct Machine {
    me: Member,
    partitions: u16,
    members: BTreeMap<Member, Pulse>,
    leases: BTreeMap<Partition, Lease>,
    highest: BTreeMap<Partition, FencingEpoch>,
    fences: BTreeMap<Partition, FencingEpoch>,
    owned: BTreeMap<Partition, FencingEpoch>,
    /// Heartbeats for which the others are given time to come back.
    grace: u32,
    has_beaten: bool,
    may_hand_over: bool,
}

impl Machine {
    pub(super) fn new(me: Member, partitions: u16) -> Machine {
        let (members, leases, highest, fences, owned) = Default::default();
        Machine {
            me,
            partitions,
            members,
            leases,
            highest,
            fences,
            owned,
            grace: 0,
            has_beaten: false,
            may_hand_over: false,
        }
    }

    pub(super) fn owned(&self) -> &BTreeMap<Partition, FencingEpoch> {
        &self.owned
    }

    /// The bucket is read from its start; it may be another. What is owned stays so.
    pub(super) fn reconnected(&mut self) {
        self.members.clear();
        self.leases.clear();
        if std::mem::take(&mut self.has_beaten) {
            self.grace = BEATS + 1;
        }
    }

    pub(super) fn saw_member(&mut self, member: Member, revision: u64, has_left: bool) {
        let silence = if has_left { BEATS + 1 } else { 0 };
        self.members.insert(member, Pulse { revision, silence, is_fresh: self.has_beaten });
    }

    pub(super) fn saw_lease(&mut self, partition: Partition, lease: Lease) {
        let epoch = lease.epoch();
        raise(&mut self.highest, partition, epoch);
        if lease.holder.as_ref() == Some(&self.me) && self.fences.get(&partition) < Some(&epoch) {
            self.owned.insert(partition, epoch);
        } else {
            self.owned.remove(&partition);
        }
        self.leases.insert(partition, lease);
    }

    pub(super) fn fenced(&mut self, partition: Partition, by: FencingEpoch) {
        raise(&mut self.highest, partition, by);
        raise(&mut self.fences, partition, by);
        self.owned.retain(|owned, epoch| *owned != partition || *epoch > by);
    }

    /// An own heartbeat came back, after all that was written before it. Gives the members that are gone, with the
    /// revisions of their last heartbeats.
    pub(super) fn beat(&mut self) -> Vec<(Member, u64)> {
        (self.has_beaten, self.may_hand_over) = (true, true);
        self.grace = self.grace.saturating_sub(1);
        if self.grace > 0 {
            return Vec::new();
        }
        self.members.values_mut().for_each(|pulse| pulse.silence += 1);
        let gone = self.members.extract_if(.., |_, pulse| pulse.silence > BEATS);
        gone.map(|(member, pulse)| (member, pulse.revision)).collect()
    }

    /// The next lease to write, if its key is still at the revision in it.
    pub(super) fn next_write(&mut self) -> Option<(Partition, Lease)> {
        let alive: BTreeMap<_, _> = self.members.iter().filter(|(_, pulse)| pulse.silence <= BEATS).collect();
        let names = alive.keys().map(|member| member.name.as_str()).collect();
        let mut is_settled = self.grace == 0 && alive.values().all(|pulse| pulse.is_fresh);
        let mut surplus = None;
        for (partition, name) in shares(&names, self.partitions) {
            let holder = self.leases.get(&partition).and_then(|lease| lease.holder.as_ref());
            let (is_due, is_owned) = (name == self.me.name, self.owned.contains_key(&partition));
            match holder.filter(|holder| alive.contains_key(holder)) {
                Some(holder) if *holder != self.me => {}
                Some(_) if !is_owned => return Some(self.write(partition, is_due)),
                Some(_) if !is_due => surplus = Some(partition),
                Some(_) => {}
                None if is_owned || (is_due && self.grace == 0) => return Some(self.write(partition, true)),
                None => is_settled = false,
            }
        }
        let partition = surplus.filter(|_| is_settled && self.may_hand_over)?;
        self.may_hand_over = false;
        Some(self.write(partition, false))
    }

    /// Gives all up, for good: the leases to write.
    pub(super) fn leave(&mut self) -> Vec<(Partition, Lease)> {
        std::mem::take(&mut self.owned).into_keys().map(|partition| self.write(partition, false)).collect()
    }

    fn write(&self, partition: Partition, take: bool) -> (Partition, Lease) {
        let above = self.highest.get(&partition).copied().unwrap_or_default();
        let revision = self.leases.get(&partition).map_or(0, |lease| lease.revision);
        (partition, Lease { holder: take.then(|| self.me.clone()), above, revision })
    }
}

fn raise(epochs: &mut BTreeMap<Partition, FencingEpoch>, partition: Partition, to: FencingEpoch) {
    let epoch = epochs.entry(partition).or_default();
    *epoch = to.max(*epoch);
}
