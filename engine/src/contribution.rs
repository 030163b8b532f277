//! What a node or an object gives to the rest of the graph.

use proto::{Put, Report, ResourceKey};

use crate::Graph;

/// One member of one bucket.
pub type IndexEntry<G> = (<G as Graph>::Index, ResourceKey);

/// The result of a node's computation.
#[derive(Clone, Debug, PartialEq)]
pub struct Output<G: Graph> {
    /// What readers see; equal values wake nobody.
    pub value: G::Value,
    /// Members that it puts into buckets; the engine sorts them.
    pub entries: Vec<IndexEntry<G>>,
    /// Nodes of higher levels that must exist while this one does; the engine sorts them.
    pub demands: Vec<G::Node>,
    /// xDS pieces. A piece belongs to one node only.
    pub puts: Vec<Put>,
    /// Status of the object that the node reports on, see [`Graph::reporter`].
    pub report: Option<Box<Report>>,
}

impl<G: Graph> Output<G> {
    /// An output of which readers see `value`.
    pub fn of(value: G::Value) -> Self {
        Output { value, entries: Vec::new(), demands: Vec::new(), puts: Vec::new(), report: None }
    }

    /// An output that no reader sees anything of.
    pub fn unseen() -> Self {
        Output::of(G::Value::default())
    }

    /// Sorts the parts: equal content must compare equal.
    pub(crate) fn normalised(mut self) -> Self {
        self.entries.sort();
        self.entries.dedup();
        self.demands.sort();
        self.demands.dedup();
        self.puts.sort_by(|a, b| a.key.cmp(&b.key));
        self.puts.dedup();
        self
    }
}
