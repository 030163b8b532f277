//! What nodes read, and who reads it.

use std::hash::Hash;

use proto::ResourceKey;

use crate::NodeId;
use crate::slab::Slab;

/// Something that a node can read.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Dependency<N, I> {
    /// An object, present or absent.
    Object(ResourceKey),
    /// Membership of a bucket of an index.
    Index(I),
    /// The value of a node, present or absent.
    Node(N),
}

/// The nodes that read a dependency. Most have one reader, which needs no allocation.
#[derive(Debug)]
enum Readers {
    One(NodeId),
    /// Sorted.
    Many(Vec<NodeId>),
}

impl Readers {
    fn as_slice(&self) -> &[NodeId] {
        match self {
            Readers::One(reader) => std::slice::from_ref(reader),
            Readers::Many(readers) => readers,
        }
    }

    fn add(&mut self, reader: NodeId) {
        let Err(place) = self.as_slice().binary_search(&reader) else { return };
        match self {
            Readers::One(other) => *self = Readers::Many(vec![reader.min(*other), reader.max(*other)]),
            Readers::Many(readers) => readers.insert(place, reader),
        }
    }
}

/// Dependencies by small id, each with its readers. One without readers is forgotten.
#[derive(Debug)]
pub(crate) struct Dependencies<N, I>(Slab<(Dependency<N, I>, Readers)>);

impl<N, I> Default for Dependencies<N, I> {
    fn default() -> Self {
        Dependencies(Slab::default())
    }
}

impl<N: Eq + Hash, I: Eq + Hash> Dependencies<N, I> {
    /// The dependency with an id.
    pub(crate) fn get(&self, id: u32) -> Option<&Dependency<N, I>> {
        self.0.get(id).map(|(dependency, _)| dependency)
    }

    /// Nodes that read a dependency.
    pub(crate) fn readers(&self, dependency: &Dependency<N, I>) -> &[NodeId] {
        self.0.named(dependency).map_or(&[], |(_, readers)| readers.as_slice())
    }

    /// Replaces what a node reads; returns the ids, sorted, to be handed in as `old` next time.
    pub(crate) fn replace(
        &mut self,
        reader: NodeId,
        old: &[u32],
        reads: Vec<Dependency<N, I>>,
    ) -> Box<[u32]> {
        let mut new: Vec<u32> = reads.into_iter().map(|dependency| self.intern(dependency, reader)).collect();
        new.sort_unstable();
        new.dedup();
        for id in &new {
            if old.binary_search(id).is_err()
                && let Some((_, readers)) = self.0.get_mut(*id)
            {
                readers.add(reader);
            }
        }
        for id in old {
            if new.binary_search(id).is_err() {
                self.unread(*id, reader);
            }
        }
        new.as_slice().into()
    }

    /// Forgets a reader.
    pub(crate) fn release(&mut self, reader: NodeId, reads: &[u32]) {
        for id in reads {
            self.unread(*id, reader);
        }
    }

    fn unread(&mut self, id: u32, reader: NodeId) {
        let Some((_, readers)) = self.0.get_mut(id) else { return };
        let Ok(place) = readers.as_slice().binary_search(&reader) else { return };
        match readers {
            Readers::Many(readers) if readers.len() > 1 => drop(readers.remove(place)),
            _ => drop(self.0.remove(id)),
        }
    }

    fn intern(&mut self, dependency: Dependency<N, I>, reader: NodeId) -> u32 {
        let known = self.0.find(&dependency);
        known.unwrap_or_else(|| self.0.add((dependency, Readers::One(reader))))
    }
}

#[cfg(test)]
mod tests {
    use super::{Dependencies, Dependency};
    use proto::{Kind, ResourceKey};

    fn object(name: &str) -> Dependency<(), ()> {
        Dependency::Object(ResourceKey::local(Kind::SERVICE, "default", name))
    }

    #[test]
    fn readers_follow_the_last_reads() {
        let mut dependencies = Dependencies::default();
        let first = dependencies.replace(1, &[], vec![object("a"), object("b"), object("a")]);
        let second = dependencies.replace(2, &[], vec![object("b")]);
        assert_eq!(dependencies.readers(&object("b")), [1, 2]);
        let first = dependencies.replace(1, &first, vec![object("c")]);
        assert_eq!(dependencies.readers(&object("a")), [0_u32; 0]);
        assert_eq!(dependencies.readers(&object("b")), [2]);
        dependencies.release(1, &first);
        dependencies.release(2, &second);
        assert_eq!(dependencies.0.iter().count(), 0, "a dependency without readers is forgotten");
    }
}
