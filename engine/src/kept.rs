//! A node's output as the engine keeps it, and what a new output changes.

use std::mem::replace;
use std::sync::Arc;

use bytes::Bytes;
use proto::{ContentHash, ObjectStatus, PrivateKeyRef, Put, Report, ResourceKey, Routing, XdsKey};

use crate::dependency::Dependency;
use crate::{BucketId, Engine, Graph, IndexEntry, NodeId, Output};

/// An [`Output`] in little memory: nodes and buckets by their numbers, the status shared with equal ones.
#[derive(Debug, Default)]
pub(crate) struct Kept<V> {
    pub(crate) value: V,
    entries: Box<[(BucketId, ResourceKey)]>,
    demands: Box<[NodeId]>,
    pieces: Box<[Piece]>,
    pub(crate) report: Option<(ResourceKey, Option<Arc<ObjectStatus>>)>,
}

/// A [`Put`] without room for a private key's name: hardly any has one.
#[derive(Debug)]
struct Piece {
    key: XdsKey,
    version: ContentHash,
    body: Bytes,
    private_key: Option<Box<PrivateKeyRef>>,
    routing: Option<Routing>,
}

impl Piece {
    fn of(Put { key, version, body, private_key, routing }: Put) -> Piece {
        Piece { key, version, body, private_key: private_key.map(Box::new), routing }
    }

    fn put(&self) -> Put {
        Put {
            key: self.key.clone(),
            version: self.version,
            body: self.body.clone(),
            private_key: self.private_key.as_deref().cloned(),
            routing: self.routing.clone(),
        }
    }
}

impl<V> Kept<V> {
    /// The xDS pieces, in key order.
    pub(crate) fn puts(&self) -> impl Iterator<Item = Put> {
        self.pieces.iter().map(Piece::put)
    }

    fn has_report(&self, report: Option<&Report>) -> bool {
        let kept = self.report.as_ref().map(|(key, status)| (key, status.as_deref()));
        kept == report.map(|report| (&report.key, report.status.as_ref()))
    }
}

impl<G: Graph> Engine<G> {
    /// True if `kept` says the same as `output`.
    pub(crate) fn is_kept(&self, kept: &Kept<G::Value>, output: &Output<G>) -> bool {
        let demands = kept.demands.iter().filter_map(|id| self.nodes.get(*id));
        kept.value == output.value
            && self.has_entries(kept, &output.entries)
            && demands.map(|node| &node.key).eq(&output.demands)
            && kept.puts().eq(output.puts.iter().cloned())
            && kept.has_report(output.report.as_deref())
    }

    fn has_entries(&self, kept: &Kept<G::Value>, entries: &[IndexEntry<G>]) -> bool {
        let kept = kept.entries.iter().filter_map(|(id, member)| Some((&self.indexes.get(*id)?.0, member)));
        kept.eq(entries.iter().map(|(index, member)| (index, member)))
    }

    /// Keeps a node's new output, and applies the difference to the graph and to the running delta.
    pub(crate) fn keep(&mut self, node: G::Node, kept: &mut Kept<G::Value>, output: Output<G>) {
        // The new comes before the old goes, so what both have wakes nobody.
        if !self.has_entries(kept, &output.entries) {
            let enter = |(index, member): &IndexEntry<G>| (self.enter(index, member), member.clone());
            for (id, member) in replace(&mut kept.entries, output.entries.iter().map(enter).collect()) {
                self.leave(id, &member);
            }
        }
        for id in replace(&mut kept.demands, output.demands.iter().map(|key| self.demand(key)).collect()) {
            self.undemand(id);
        }
        kept.pieces = self.pieces(std::mem::take(&mut kept.pieces), output.puts);
        if !kept.has_report(output.report.as_deref()) {
            if let Some((key, status)) = kept.report.take() {
                self.changes.reports.insert(key);
                status.into_iter().for_each(|status| self.statuses.release(status));
            }
            if let Some(report) = output.report {
                self.changes.reports.insert(report.key.clone());
                kept.report = Some((report.key, report.status.map(|status| self.statuses.share(&status))));
            }
        }
        if kept.value != output.value {
            kept.value = output.value;
            self.mark_readers(&Dependency::Node(node));
        }
    }

    /// Notes the difference of two sorted lists in the running delta. An unchanged piece keeps its old body, which the
    /// distributor shares.
    fn pieces(&mut self, old: Box<[Piece]>, puts: Vec<Put>) -> Box<[Piece]> {
        let mut old = old.into_iter().peekable();
        let mut pieces = Vec::with_capacity(puts.len());
        for put in puts {
            while let Some(gone) = old.next_if(|piece| piece.key < put.key) {
                self.changes.xds.insert(gone.key, None);
            }
            let same = old.next_if(|piece| piece.key == put.key).filter(|piece| piece.version == put.version);
            pieces.push(same.unwrap_or_else(|| {
                self.changes.xds.insert(put.key.clone(), Some(put.clone()));
                Piece::of(put)
            }));
        }
        self.changes.xds.extend(old.map(|gone| (gone.key, None)));
        pieces.into()
    }
}
