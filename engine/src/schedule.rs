//! From events to dirty nodes, level by level.

use proto::{Change, Epoch, Event, ResourceKey, Revision};

use crate::bucket::Bucket;
use crate::dependency::Dependency;
use crate::failure::{self, Failure};
use crate::kept::Kept;
use crate::objects::Objects;
use crate::{BucketId, Cx, Engine, Graph, Node, NodeId, Output};

/// The result of a computation, or what its panic said; and what it read until then.
type Computed<G> = (Result<Output<G>, String>, Vec<Dependency<<G as Graph>::Node, <G as Graph>::Index>>);

impl<G: Graph> Engine<G> {
    /// Takes one event into the objects and marks what it touches.
    pub(crate) fn take(&mut self, revision: Revision, event: &Event) {
        match &event.change {
            Change::Upsert(json) => {
                self.change_object(&event.key, |objects| objects.upsert(revision, event, json));
            }
            Change::Delete => self.change_object(&event.key, |objects| objects.remove(&event.key)),
            Change::Synced { sweep_before } if *sweep_before > Epoch(0) => {
                for key in self.objects.swept(&event.key, *sweep_before) {
                    self.change_object(&key, |objects| objects.remove(&key));
                }
            }
            Change::Synced { .. } => {}
            Change::Unknown(_) => self.change_object(&event.key, |objects| objects.skip(event)),
        }
    }

    fn change_object(&mut self, key: &ResourceKey, change: impl FnOnce(&mut Objects<G>) -> bool) {
        let (old_entries, old_roots) = self.objects.contribution(key);
        let was_faulty = self.objects.is_faulty(key);
        if !change(&mut self.objects) {
            return;
        }
        let (entries, roots) = self.objects.contribution(key);
        if was_faulty || self.objects.is_faulty(key) {
            self.changes.reports.insert(key.clone());
        }
        // The new comes before the old goes, so what both have wakes nobody.
        for (index, member) in &entries {
            self.enter(index, member);
        }
        for (index, member) in &old_entries {
            if let Some(id) = self.indexes.find(index) {
                self.leave(id, member);
            }
        }
        for root in &roots {
            self.demand(root);
        }
        for root in &old_roots {
            if let Some(id) = self.nodes.find(root) {
                self.undemand(id);
            }
        }
        self.mark_readers(&Dependency::Object(key.clone()));
    }

    /// Contributes a member to a bucket. The bucket's number holds until the member leaves.
    pub(crate) fn enter(&mut self, index: &G::Index, member: &ResourceKey) -> BucketId {
        let id =
            self.indexes.find(index).unwrap_or_else(|| self.indexes.add((index.clone(), Bucket::default())));
        if self.indexes.get_mut(id).is_some_and(|(_, bucket)| bucket.add(member.clone())) {
            self.mark_readers(&Dependency::Index(index.clone()));
        }
        id
    }

    pub(crate) fn leave(&mut self, id: BucketId, member: &ResourceKey) {
        let Some((index, bucket)) = self.indexes.get_mut(id) else { return };
        if bucket.take(member) {
            let changed = Dependency::Index(index.clone());
            if bucket.len() == 0 {
                self.indexes.remove(id);
            }
            self.mark_readers(&changed);
        }
    }

    /// Demands a node. Its number holds until the demand ends.
    pub(crate) fn demand(&mut self, key: &G::Node) -> NodeId {
        if let Some(id) = self.nodes.find(key) {
            if let Some(node) = self.nodes.get_mut(id) {
                node.demand += 1;
            }
            return id;
        }
        self.stats.stage(G::stage(key)).nodes += 1;
        let node = Node {
            key: key.clone(),
            output: Kept::default(),
            reads: Box::default(),
            demand: 1,
            dirty: false,
        };
        let id = self.nodes.add(node);
        self.mark(id);
        id
    }

    pub(crate) fn undemand(&mut self, id: NodeId) {
        if let Some(node) = self.nodes.get_mut(id) {
            node.demand -= 1;
            if node.demand == 0 {
                self.mark(id);
            }
        }
    }

    pub(crate) fn mark_readers(&mut self, dependency: &Dependency<G::Node, G::Index>) {
        for id in self.dependencies.readers(dependency).to_vec() {
            self.mark(id);
        }
    }

    fn mark(&mut self, id: NodeId) {
        let Some(node) = self.nodes.get_mut(id) else { return };
        if !node.dirty {
            node.dirty = true;
            let level = G::level(&node.key);
            self.stats.stage(G::stage(&node.key)).dirty += 1;
            self.dirty[level].push(id);
        }
    }

    /// Runs the dirty nodes. A node marks only nodes of higher levels, so one pass is enough.
    pub(crate) fn run_levels(&mut self) {
        for level in 0..G::LEVELS {
            for id in std::mem::take(&mut self.dirty[level]) {
                let Some(node) = self.nodes.get_mut(id) else { continue };
                node.dirty = false;
                if node.demand == 0 {
                    self.remove_node(id);
                } else {
                    self.recompute(id);
                }
            }
        }
    }

    fn recompute(&mut self, id: NodeId) {
        let Some(key) = self.nodes.get(id).map(|node| node.key.clone()) else { return };
        let (computed, reads) = self.compute(&key);
        self.stats.stage(G::stage(&key)).recomputed += 1;
        match computed {
            Ok(output) => {
                self.read(id, reads);
                self.heal(&key);
                self.put_out(id, key, output);
            }
            Err(message) => {
                // The last good output stays, and so does what it was made of, which tells whose it is. A change of
                // what was read until the panic is a reason to try again.
                let Some(node) = self.nodes.get(id) else { return };
                let kept = node.reads.iter().filter_map(|read| self.dependencies.get(*read).cloned());
                let reads = kept.chain(reads).collect();
                self.read(id, reads);
                self.fail(key, message);
            }
        }
    }

    /// Computes a node from what is there now.
    pub(crate) fn compute(&self, key: &G::Node) -> Computed<G> {
        let mut cx = Cx::new(self, G::level(key));
        let output = failure::caught(|| G::compute(key, &mut cx).normalised());
        (output, cx.reads)
    }

    fn read(&mut self, id: NodeId, reads: Vec<Dependency<G::Node, G::Index>>) {
        let Some(node) = self.nodes.get_mut(id) else { return };
        let old = std::mem::take(&mut node.reads);
        node.reads = self.dependencies.replace(id, &old, reads);
    }

    fn put_out(&mut self, id: NodeId, key: G::Node, output: Output<G>) {
        let Some(node) = self.nodes.get_mut(id) else { return };
        let mut kept = std::mem::take(&mut node.output);
        if kept.value != output.value {
            self.stats.stage(G::stage(&key)).changed += 1;
        }
        self.keep(key, &mut kept, output);
        if let Some(node) = self.nodes.get_mut(id) {
            node.output = kept;
        }
    }

    fn fail(&mut self, key: G::Node, message: String) {
        let stage = G::stage(&key);
        self.stats.stage(stage).failed += 1;
        let subject = G::subject(&key);
        self.changes.reports.insert(subject.clone());
        self.failures.entry(subject).or_default().insert(key, Failure { stage, message });
    }

    fn heal(&mut self, key: &G::Node) {
        if self.failures.is_empty() {
            return;
        }
        let subject = G::subject(key);
        let Some(failures) = self.failures.get_mut(&subject) else { return };
        if failures.remove(key).is_none() {
            return;
        }
        if failures.is_empty() {
            self.failures.remove(&subject);
        }
        self.changes.reports.insert(subject);
    }

    fn remove_node(&mut self, id: NodeId) {
        let Some(mut node) = self.nodes.remove(id) else { return };
        self.stats.stage(G::stage(&node.key)).nodes -= 1;
        self.dependencies.release(id, &node.reads);
        self.heal(&node.key);
        self.keep(node.key, &mut node.output, Output::unseen());
    }
}
