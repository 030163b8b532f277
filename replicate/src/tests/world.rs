//! Nodes with a simulated network and disk. Every applied entry is held against what the others applied.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use crate::{
    Config, ProposeError,
    consensus::{FOUNDED, Job, Node},
    wire::{Batch, Identity, Member, Record},
};

pub(super) const GROUPS: u16 = 2;

#[derive(Default)]
pub(super) struct Host {
    pub id: u64,
    pub node: Option<Node>,
    pub records: Vec<Record>,
    pub states: [String; GROUPS as usize],
    pub flushes: usize,
    /// It crashes at its next write, after it has sent what does not wait for that.
    pub doomed: bool,
    snapshots: BTreeMap<(u16, u64), String>,
}

#[derive(Default)]
pub(super) struct World {
    pub hosts: BTreeMap<String, Host>,
    /// From whom to whom nothing arrives.
    pub dropped: BTreeSet<(String, String)>,
    pub flying: VecDeque<(String, Batch)>,
    pub events: BTreeSet<String>,
    /// The state after each index.
    pub history: BTreeMap<(u16, u64), String>,
    founders: Vec<Member>,
    ids: u64,
    starts: u64,
}

impl World {
    pub(super) fn form(names: &[&str]) -> World {
        let founders = (1..).zip(names).map(|(id, name)| Member { id, address: (*name).into(), voter: true });
        let mut world = World { founders: founders.collect(), ..World::default() };
        names.iter().for_each(|name| world.add(name));
        world
    }

    pub(super) fn host(&mut self, name: &str) -> &mut Host {
        self.hosts.get_mut(name).unwrap()
    }

    /// Starts a node with an empty disk.
    pub(super) fn add(&mut self, name: &str) {
        self.ids += 1;
        self.hosts.insert(name.into(), Host { id: self.ids, ..Host::default() });
        self.restart(name);
    }

    pub(super) fn restart(&mut self, name: &str) {
        self.starts += 1;
        let peers = self.hosts.keys().cloned().collect();
        let config =
            Config { compact_bytes: 1000, ..Config::new("".into(), "f".into(), name.into(), peers, GROUPS) };
        let host = self.hosts.get_mut(name).unwrap();
        let identity =
            Identity { id: host.id, lineage: 1, founders: self.founders.clone(), ..Identity::default() };
        host.node = Some(Node::new(&config, &identity, host.records.clone(), self.starts << 32).unwrap());
        host.doomed = false;
    }

    pub(super) fn cut(&mut self, a: &str, b: &str) {
        self.dropped.extend([(a.into(), b.into()), (b.into(), a.into())]);
    }

    pub(super) fn isolate(&mut self, name: &str) {
        self.names().iter().for_each(|other| self.cut(name, other));
    }

    pub(super) fn names(&self) -> Vec<String> {
        self.hosts.keys().cloned().collect()
    }

    pub(super) fn propose(&mut self, name: &str, group: u16, data: &str) -> Result<(u64, u64), ProposeError> {
        let node = self.host(name).node.as_mut().ok_or(ProposeError::Dropped)?;
        node.groups[usize::from(group)].propose(data.to_owned().into())
    }

    /// Ticks, with up to so many deliveries after each.
    pub(super) fn tick(&mut self, ticks: usize, deliveries: usize) {
        for _ in 0..ticks {
            self.hosts.values_mut().filter_map(|host| host.node.as_mut()).for_each(Node::tick);
            self.deliver(deliveries);
        }
    }

    pub(super) fn deliver(&mut self, deliveries: usize) {
        self.names().iter().for_each(|name| self.drive(name));
        for _ in 0..deliveries {
            let Some((to, batch)) = self.flying.pop_front() else { return };
            if !self.dropped.contains(&(batch.address.clone(), to.clone()))
                && let Some(Err(fault)) = self.host(&to).node.as_mut().map(|node| node.receive(batch))
            {
                self.events.insert(format!("{to}: {fault}"));
                self.add(&to);
            }
            self.drive(&to);
        }
    }

    fn drive(&mut self, name: &str) {
        let Some(mut node) = self.host(name).node.take() else { return };
        while node.has_output() {
            let output = node.output().unwrap();
            self.flying.extend(output.batches);
            let host = self.host(name);
            if host.doomed && !output.records.is_empty() {
                return;
            }
            host.flushes += usize::from(!output.records.is_empty());
            host.records.extend(output.records);
            node.persisted();
            output.jobs.into_iter().for_each(|(group, job)| self.work(name, &mut node, group, job));
            for shipment in output.shipments {
                let (group, to) = (shipment.group, shipment.address);
                let state = self.host(name).snapshots[&(group, shipment.index)].clone();
                self.host(&to).snapshots.insert((group, shipment.index), state);
                self.events.insert(format!("{name} sends {to} a snapshot of group {group}"));
                self.flying.push_back((to, shipment.batch));
                node.groups[usize::from(group)].shipped(shipment.to, true);
            }
        }
        self.host(name).node = Some(node);
    }

    fn work(&mut self, name: &str, node: &mut Node, group: u16, job: Job) {
        let host = self.hosts.get_mut(name).unwrap();
        let state = &mut host.states[usize::from(group)];
        match job {
            Job::Apply { index, data, .. } => {
                state.push_str(str::from_utf8(&data.unwrap_or_default()).unwrap());
                assert_eq!(self.history.entry((group, index)).or_insert_with(|| state.clone()), state);
            }
            Job::Restore { index: ..=FOUNDED } => state.clear(),
            Job::Restore { index } => state.clone_from(&host.snapshots[&(group, index)]),
            Job::Snapshot(base) => {
                host.snapshots.insert((group, base.index), state.clone());
                node.groups[usize::from(group)].compact(Some(base));
            }
        }
    }
}
