use std::collections::BTreeMap;

use proto::{FencingEpoch, Partition};

use super::machine::{BEATS, Lease, Machine, Member};
use super::shares::shares;

/// Machines around a bucket whose writes all see at once.
#[derive(Default)]
struct Fleet {
    machines: Vec<(Member, Machine)>,
    members: BTreeMap<Member, u64>,
    leases: BTreeMap<Partition, Lease>,
    revision: u64,
}

impl Fleet {
    fn of(names: &[&str]) -> Fleet {
        let mut fleet = Fleet::default();
        names.iter().for_each(|name| fleet.join(name));
        fleet.rounds(20);
        fleet
    }

    fn join(&mut self, name: &str) {
        let me = Member { name: name.into(), run: self.revision.to_string() };
        let mut machine = Machine::new(me.clone(), 12);
        self.members.iter().for_each(|(member, at)| machine.saw_member(member.clone(), *at, false));
        self.leases.iter().for_each(|(partition, lease)| machine.saw_lease(*partition, lease.clone()));
        self.machines.push((me, machine));
        self.beat(self.machines.len() - 1);
    }

    fn beat(&mut self, index: usize) {
        self.revision += 1;
        let member = self.machines[index].0.clone();
        self.machines
            .iter_mut()
            .for_each(|(_, machine)| machine.saw_member(member.clone(), self.revision, false));
        self.members.insert(member, self.revision);
        self.machines[index].1.beat();
        while let Some((partition, mut lease)) = self.machines[index].1.next_write() {
            assert_eq!(lease.revision, self.leases.get(&partition).map_or(0, |lease| lease.revision));
            self.revision += 1;
            lease.revision = self.revision;
            self.machines.iter_mut().for_each(|(_, machine)| machine.saw_lease(partition, lease.clone()));
            self.leases.insert(partition, lease);
        }
    }

    fn rounds(&mut self, count: u32) {
        for _ in 0..count {
            (0..self.machines.len()).for_each(|index| self.beat(index));
        }
    }

    fn loads(&self) -> Vec<usize> {
        self.machines.iter().map(|(_, machine)| machine.owned().len()).collect()
    }
}

#[test]
fn shares_are_even_and_a_newcomer_moves_few() {
    let names = ["a", "b", "c", "d", "e", "f", "g"];
    let of = |count: usize| shares(&names[..count].iter().copied().collect(), 64);
    for count in 2..=names.len() {
        let (before, after) = (of(count - 1), of(count));
        assert_eq!(after.len(), 64);
        for name in &names[..count] {
            let load = after.values().filter(|owner| *owner == name).count();
            assert!([64 / count, 64 / count + 1].contains(&load));
        }
        assert!(after.iter().filter(|(partition, name)| before[partition] != **name).count() <= 128 / count);
    }
}

#[test]
fn one_partition_moves_at_a_time_and_then_none() {
    let mut fleet = Fleet::of(&["a", "b"]);
    fleet.join("c");
    for turn in 0..60 {
        fleet.beat(turn % 3);
        assert!(fleet.loads().iter().sum::<usize>() >= 11);
    }
    assert_eq!(fleet.loads(), [4, 4, 4]);
    let before = fleet.revision;
    fleet.rounds(10);
    assert_eq!(fleet.revision, before + 30, "only heartbeats are written");
}

#[test]
fn a_silent_member_loses_its_partitions_after_a_lease() {
    let mut fleet = Fleet::of(&["a", "b"]);
    let old = fleet.machines[1].1.owned().clone();
    (0..BEATS).for_each(|_| fleet.beat(0));
    assert_eq!(fleet.loads(), [6, 6]);
    fleet.beat(0);
    assert_eq!(fleet.loads(), [12, 0]);
    assert!(old.iter().all(|(partition, epoch)| fleet.machines[0].1.owned()[partition] > *epoch));
    fleet.rounds(20);
    assert_eq!(fleet.loads(), [6, 6]);
}

#[test]
fn a_second_of_the_same_name_stands_by() {
    let mut fleet = Fleet::of(&["a", "a"]);
    assert_eq!(fleet.loads(), [12, 0]);
    fleet.machines.remove(0);
    fleet.rounds(BEATS + 1);
    assert_eq!(fleet.loads(), [12]);
}

#[test]
fn a_lost_bucket_moves_nothing_and_epochs_rise() {
    let before = Fleet::of(&["a", "b"]);
    let mut fleet = Fleet { machines: before.machines, ..Fleet::default() };
    fleet.machines.iter_mut().for_each(|(_, machine)| machine.reconnected());
    (0..BEATS).for_each(|_| fleet.beat(0));
    assert_eq!(fleet.loads(), [6, 6]);
    fleet.rounds(10);
    for (partition, old) in &before.leases {
        let new = &fleet.leases[partition];
        assert!(new.holder == old.holder && new.epoch() > old.epoch());
    }
}

#[test]
fn a_fenced_lease_comes_back_above_the_fence() {
    let mut fleet = Fleet::of(&["a"]);
    fleet.machines[0].1.fenced(Partition(3), FencingEpoch(900));
    assert_eq!(fleet.loads(), [11]);
    fleet.rounds(1);
    fleet.machines[0].1.fenced(Partition(3), FencingEpoch(900));
    assert_eq!(fleet.machines[0].1.owned()[&Partition(3)], FencingEpoch(901), "old news change nothing");
}
