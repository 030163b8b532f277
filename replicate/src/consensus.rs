//! All groups of one replica, as a state machine without I/O and clock. raft's types stay in here.
//!
//! After any inputs, and as long as [`Node::has_output`]: take [`Node::output`], carry it out, and call
//! [`Node::persisted`].

mod group;
mod log;
mod membership;
mod touch;

use std::collections::BTreeMap;

use bytes::Bytes;
use prost::Message as _;

pub(crate) use self::group::Group;
use crate::{
    Config,
    error::Fault,
    wire::{Base, Batch, Body, Envelope, Identity, Record, Roster},
};

/// The index of the empty state that founders begin with. It needs no snapshot.
pub(crate) const FOUNDED: u64 = 1;
/// A batch is larger only if its one message is.
const BATCH_BYTES: usize = 8 << 20;

/// Work for the state machine, to be done in order.
#[derive(Debug)]
pub(crate) enum Job {
    /// An entry without data is Raft's own.
    Apply {
        index: u64,
        term: u64,
        data: Option<Bytes>,
    },
    Restore {
        index: u64,
    },
    /// To be saved, and answered by [`Group::compact`].
    Snapshot(Base),
}

/// A snapshot to be brought to a peer, before the batch; to be answered by [`Group::shipped`].
pub(crate) struct Shipment {
    pub group: u16,
    pub index: u64,
    pub to: u64,
    pub address: String,
    pub batch: Batch,
}

/// What a node wants done. Nothing in it waits for the records.
#[derive(Default)]
pub(crate) struct Output {
    pub batches: Vec<(String, Batch)>,
    pub shipments: Vec<Shipment>,
    pub jobs: Vec<(u16, Job)>,
    pub records: Vec<Record>,
}

/// What a node knows of a group.
#[derive(Clone, Debug, Default)]
pub(crate) struct View {
    pub leader: Option<String>,
    pub term: u64,
    pub commit: u64,
    /// It leads once this index is applied.
    pub leads_from: Option<u64>,
    /// It is current once this index is applied.
    pub current_from: Option<u64>,
}

/// Messages on their way out.
#[derive(Default)]
struct Outbox {
    /// An empty batch of this node.
    header: Batch,
    /// The id that last spoke from each address. A joiner has no roster to look its leader up in.
    senders: BTreeMap<String, u64>,
    envelopes: BTreeMap<String, Vec<Envelope>>,
}

impl Outbox {
    fn push(&mut self, to: &str, group: u16, body: Body) {
        let envelope = Envelope { group: group.into(), body: Some(body) };
        self.envelopes.entry(to.to_owned()).or_default().push(envelope);
    }

    fn take(&mut self) -> Vec<(String, Batch)> {
        let mut batches = Vec::new();
        for (to, envelopes) in std::mem::take(&mut self.envelopes) {
            let (mut batch, mut bytes) = (self.header.clone(), 0);
            for envelope in envelopes {
                if bytes > 0 && bytes + envelope.encoded_len() > BATCH_BYTES {
                    batches.push((to.clone(), std::mem::replace(&mut batch, self.header.clone())));
                    bytes = 0;
                }
                bytes += envelope.encoded_len();
                batch.envelopes.push(envelope);
            }
            batches.push((to, batch));
        }
        batches
    }
}

/// One replica's part in all groups.
pub(crate) struct Node {
    pub groups: Vec<Group>,
    outbox: Outbox,
    /// Whom to ask for admission.
    peers: Vec<String>,
}

impl Node {
    /// Starts from what was persisted. `nonce` must differ from start to start.
    pub(crate) fn new(
        config: &Config,
        identity: &Identity,
        records: Vec<Record>,
        nonce: u64,
    ) -> Result<Node, Fault> {
        let mut base = Base::default();
        if identity.founders.iter().any(|founder| founder.id == identity.id) {
            let roster = Roster { members: identity.founders.clone(), former: Vec::new() };
            base = Base { index: FOUNDED, term: 1, roster, bytes: 0 };
        }
        let mut logs: Vec<_> = (0..config.groups).map(|_| log::Log::new(base.clone())).collect();
        for record in records {
            let log = logs.get_mut(record.group as usize);
            log.ok_or_else(|| Fault::damaged("a record has no group"))?.replay(record)?;
        }
        let groups = (0..config.groups)
            .zip(logs)
            .map(|(number, log)| Group::new(number, identity.id, log, config.compact_bytes, nonce))
            .collect::<Result<_, _>>()?;
        let header = Batch {
            lineage: identity.lineage,
            from: identity.id,
            address: config.address.clone(),
            envelopes: Vec::new(),
        };
        let peers = config.peers.iter().filter(|peer| **peer != config.address).cloned().collect();
        Ok(Node { groups, outbox: Outbox { header, ..Outbox::default() }, peers })
    }

    /// A tenth of the shortest election timeout has passed.
    pub(crate) fn tick(&mut self) {
        for group in &mut self.groups {
            group.tick();
            group.ask_to_join(&self.peers, &mut self.outbox);
        }
    }

    /// Takes a peer's batch. It fails if that shows that this node has lost data.
    pub(crate) fn receive(&mut self, batch: Batch) -> Result<(), Fault> {
        let Batch { lineage, from, address, envelopes } = batch;
        if lineage != self.outbox.header.lineage || from == 0 {
            return Ok(());
        }
        for Envelope { group, body } in envelopes {
            if let (Some(group), Some(body)) = (self.groups.get_mut(group as usize), body) {
                group.receive(from, &address, body, &mut self.outbox)?;
            }
        }
        self.outbox.senders.insert(address, from);
        Ok(())
    }

    /// Asks the leaders once to remove a member.
    pub(crate) fn remove(&mut self, address: &str) {
        for group in &mut self.groups {
            group.ask_to_remove(address, &mut self.outbox);
        }
    }

    pub(crate) fn is_removed(&self) -> bool {
        self.groups.iter().all(Group::is_removed)
    }

    pub(crate) fn has_output(&self) -> bool {
        !self.outbox.envelopes.is_empty() || self.groups.iter().any(Group::has_output)
    }

    pub(crate) fn output(&mut self) -> Result<Output, Fault> {
        let mut output = Output::default();
        // One at a time, since a snapshot is in memory until it is saved.
        if !self.groups.iter().any(|group| group.saving)
            && let Some(group) =
                self.groups.iter_mut().filter(|group| group.overdue() > 0).max_by_key(|group| group.overdue())
        {
            group.snapshot();
        }
        for group in &mut self.groups {
            group.output(&mut output, &mut self.outbox)?;
        }
        output.batches = self.outbox.take();
        Ok(output)
    }

    /// The records of the last output are durable.
    pub(crate) fn persisted(&mut self) {
        self.groups.iter_mut().for_each(Group::persisted);
    }
}

fn encode(message: &impl protobuf::Message) -> Bytes {
    message.write_to_bytes().expect("invariant: proto3 has no required fields").into()
}
