//! Joining, replacing, removing and leaving.
//!
//! Who wants a change asks again until it is so, and each time the leader takes the next step. So a new leader
//! needs to know nothing of changes under way.

use protobuf::Message as _;
use raft::eraftpb::{ConfChange, ConfChangeType};

use super::{Group, Outbox, group::HEARTBEAT_TICKS};
use crate::{
    error::Fault,
    wire::{Body, Gone, Member, Roster},
};

const MAX_FORMER: usize = 256;
/// A learner may vote when it lacks no more entries than this.
const PROMOTION_LAG: u64 = 64;

impl Roster {
    pub(super) fn get(&self, id: u64) -> Option<&Member> {
        self.members.iter().find(|member| member.id == id)
    }

    fn at(&self, address: &str) -> Option<&Member> {
        self.members.iter().find(|member| member.address == address)
    }

    pub(super) fn voters(&self) -> impl Iterator<Item = u64> {
        self.members.iter().filter(|member| member.voter).map(|member| member.id)
    }
}

impl Group {
    pub(super) fn receive(
        &mut self,
        from: u64,
        address: &str,
        body: Body,
        outbox: &mut Outbox,
    ) -> Result<(), Fault> {
        if self.roster.get(from).is_some() {
            self.heard.insert(from, self.now);
        }
        match body {
            Body::Gone(Gone { id, .. }) if id != self.raw.raft.id => {}
            Body::Gone(Gone { replaced: true, .. }) => {
                return Err(Fault::damaged("a newer one has replaced it"));
            }
            Body::Gone(_) => self.gone = true,
            _ if self.roster.former.contains(&from) => {
                let gone = Gone { id: from, replaced: self.roster.at(address).is_some() };
                outbox.push(address, self.number, Body::Gone(gone));
            }
            Body::Raft(message) => self.step(&message)?,
            Body::Join(()) => self.admit(from, address),
            Body::Remove(address) => self.remove(&address),
        }
        Ok(())
    }

    pub(super) fn is_removed(&self) -> bool {
        self.gone || self.roster.former.contains(&self.raw.raft.id)
    }

    pub(super) fn is_live(&self, id: u64) -> bool {
        id == self.raw.raft.id
            || self.heard.get(&id).is_some_and(|at| self.now - at <= 2 * HEARTBEAT_TICKS as u64)
    }

    pub(super) fn ask_to_join(&self, peers: &[String], outbox: &mut Outbox) {
        let own = self.roster.get(self.raw.raft.id);
        if self.is_removed() || own.is_some_and(|own| own.voter && own.address == outbox.header.address) {
            return;
        }
        match self.roster.get(self.leader()) {
            Some(leader) => outbox.push(&leader.address, self.number, Body::Join(())),
            None => peers.iter().for_each(|peer| outbox.push(peer, self.number, Body::Join(()))),
        }
    }

    pub(super) fn ask_to_remove(&mut self, address: &str, outbox: &mut Outbox) {
        if self.is_leader() {
            self.remove(address);
        } else if let Some(leader) = self.roster.get(self.leader()) {
            outbox.push(&leader.address, self.number, Body::Remove(address.to_owned()));
        }
    }

    fn admit(&mut self, id: u64, address: &str) {
        let raft = &self.raw.raft;
        let matched = raft.prs().get(id).map_or(0, |peer| peer.matched);
        let caught_up = matched > 0 && matched + PROMOTION_LAG >= raft.raft_log.committed;
        match (self.roster.at(address), self.roster.get(id)) {
            (Some(old), _) if old.id != id => self.remove(address),
            // A voter whose address has changed.
            (None, Some(moved)) if moved.voter => self.change(ConfChangeType::AddNode, id, address),
            (None, _) => self.change(ConfChangeType::AddLearnerNode, id, address),
            (Some(new), _) if !new.voter && caught_up => self.change(ConfChangeType::AddNode, id, address),
            _ => {}
        }
    }

    fn remove(&mut self, address: &str) {
        let Some(&Member { id, .. }) = self.roster.at(address) else { return };
        let rest = || self.roster.voters().filter(|voter| *voter != id);
        if 2 * rest().filter(|voter| self.is_live(*voter)).count() <= rest().count() {
            return;
        }
        if id == self.raw.raft.id {
            self.hand_over();
        } else {
            self.change(ConfChangeType::RemoveNode, id, address);
        }
    }

    fn change(&mut self, change_type: ConfChangeType, node_id: u64, address: &str) {
        if self.is_leader() && !self.raw.raft.has_pending_conf() && self.raw.raft.commit_to_current_term() {
            let context = address.to_owned().into();
            let change = ConfChange { change_type, node_id, context, ..ConfChange::default() };
            // If it is dropped, it is asked for again.
            let _ = self.raw.propose_conf_change(Vec::new(), change);
        }
    }

    /// Applies a committed change.
    pub(super) fn reconfigure(&mut self, change: &[u8]) -> Result<(), Fault> {
        let change = ConfChange::parse_from_bytes(change).map_err(Fault::damaged)?;
        self.raw.apply_conf_change(&change).map_err(Fault::damaged)?;
        let (id, Roster { members, former }) = (change.node_id, &mut self.roster);
        members.retain(|member| member.id != id);
        if change.change_type == ConfChangeType::RemoveNode {
            former.insert(0, id);
            former.truncate(MAX_FORMER);
            self.heard.remove(&id);
            if id == self.raw.raft.id {
                // raft-rs would go on leading, and panic at the next commit.
                let term = self.raw.raft.term;
                self.raw.raft.become_follower(term, 0);
            }
        } else {
            let address = String::from_utf8_lossy(&change.context).into_owned();
            members.push(Member { id, address, voter: change.change_type == ConfChangeType::AddNode });
            members.sort_by(|a, b| a.address.cmp(&b.address));
        }
        Ok(())
    }

    fn successor(&self) -> Option<u64> {
        self.roster.voters().find(|id| *id != self.raw.raft.id && self.is_live(*id))
    }

    pub(super) fn hand_over(&mut self) {
        if self.is_leader()
            && let Some(successor) = self.successor()
        {
            self.raw.transfer_leader(successor);
        }
    }

    /// Gives its leadership away, and takes none from now on.
    pub(crate) fn leave(&mut self) {
        self.leaving = true;
        self.hand_over();
    }

    /// Another leads, or none could.
    pub(crate) fn has_left(&self) -> bool {
        self.is_removed() || self.successor().is_none() || (!self.is_leader() && self.leader() != 0)
    }
}
