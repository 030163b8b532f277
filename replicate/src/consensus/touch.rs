//! Whether a node is in touch with a leader that has a quorum: one ReadIndex each time that it finds one.

use raft::{RawNode, ReadState};

use super::log::Log;

#[derive(Default)]
pub(super) struct Touch {
    /// What was committed when it got in touch.
    pub index: Option<u64>,
    /// Term and leader that this is about.
    with: (u64, u64),
    /// Tells the answers since the last doubt from older ones.
    round: u64,
    /// The tick of the last question. A leader drops questions silently, so each tick has one.
    asked: Option<u64>,
}

impl Touch {
    pub(super) fn new(nonce: u64) -> Touch {
        Touch { round: nonce, ..Touch::default() }
    }

    pub(super) fn doubt(&mut self) {
        (self.index, self.asked, self.round) = (None, None, self.round.wrapping_add(1));
    }

    pub(super) fn update(&mut self, raw: &mut RawNode<Log>, leader: u64, now: u64) {
        if self.with != (raw.raft.term, leader) {
            self.with = (raw.raft.term, leader);
            self.doubt();
        }
        if self.index.is_none() && leader != 0 && self.asked != Some(now) && raw.raft.commit_to_current_term()
        {
            self.asked = Some(now);
            raw.read_index([self.round, raw.raft.id, now].map(u64::to_be_bytes).concat());
        }
    }

    pub(super) fn answered(&mut self, answer: &ReadState) {
        if answer.request_ctx.starts_with(&self.round.to_be_bytes()) {
            self.index.get_or_insert(answer.index);
        }
    }
}
