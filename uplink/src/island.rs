//! Whether the hub translates for this cluster or the agent itself: a state machine without I/O and clock.
//!
//! What the hub says is served only if it was made of a state that the agent's own log had, and of none before the one
//! that is served. So proxies never go back, and never see a listing that is half published.

use std::collections::VecDeque;
use std::time::Duration;

use proto::{ContentHash, Revision};

/// A hub that is no further behind takes over again: under steady changes it is never quite level.
const CLOSE: Duration = Duration::from_millis(500);
/// How long an agent that starts waits for the hub at most: it is not ready before its listing is served.
const FIRST: Duration = Duration::from_secs(1);

/// What the agent does next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// Nothing: the hub is on its way.
    Wait,
    /// Serves what the hub has, as this revision of its own log.
    Follow(Revision),
    /// Serves on what it serves, as this revision: the log has the same objects there.
    Keep(Revision),
    /// Translates all of its log itself.
    Translate,
}

/// A state that the log had.
#[derive(Clone, Copy, Debug)]
struct State {
    revision: Revision,
    digest: ContentHash,
    since: Duration,
}

/// Times are since any fixed moment.
#[derive(Debug)]
pub(crate) struct Island {
    after: Duration,
    /// Oldest first: the one that is served and all after it; on an island, also those of the last moments.
    states: VecDeque<State>,
    served: Option<Revision>,
    /// What was served from the disk at the start.
    restored: Option<Revision>,
    hub: Option<ContentHash>,
    away_since: Option<Duration>,
    /// Since when the hub has lacked something, if that has made an island.
    island_since: Option<Duration>,
    /// The hub has given a sign of life since the island began.
    is_heard: bool,
}

impl Island {
    /// One that waits `after` for a hub that is away or behind.
    pub(crate) fn new(after: Duration) -> Island {
        Island {
            after,
            states: VecDeque::new(),
            served: None,
            restored: None,
            hub: None,
            away_since: Some(Duration::ZERO),
            island_since: None,
            is_heard: false,
        }
    }

    /// The log has a new state.
    pub(crate) fn logged(&mut self, revision: Revision, digest: ContentHash, now: Duration) {
        self.states.push_back(State { revision, digest, since: now });
    }

    /// The newest state is served from the disk.
    pub(crate) fn restored(&mut self) {
        self.served_newest();
        self.restored = self.served;
    }

    /// The newest state is served by the island's engine.
    pub(crate) fn served_newest(&mut self) {
        self.served = self.states.back().map(|state| state.revision);
    }

    /// The hub has the translation of the objects with this digest, or none that can be used.
    pub(crate) fn heard(&mut self, digest: Option<ContentHash>) {
        (self.hub, self.is_heard) = (digest, true);
    }

    /// What the hub has cannot be read: the agent translates until the hub says something else.
    pub(crate) fn distrust(&mut self, now: Duration) {
        (self.hub, self.island_since) = (None, Some(now));
    }

    /// Whether NATS and a distributor can be reached.
    pub(crate) fn reachable(&mut self, is_reachable: bool, now: Duration) {
        if is_reachable {
            self.is_heard |= self.away_since.take().is_some();
        } else {
            self.away_since.get_or_insert(now);
        }
    }

    /// Decides, and takes it as done.
    pub(crate) fn step(&mut self, now: Duration) -> Step {
        if self.is_island() {
            while self.states.get(1).is_some_and(|next| next.since + CLOSE.min(self.after / 2) <= now) {
                self.states.pop_front();
            }
            if !(self.is_heard && self.away_since.is_none() && self.of_hub().is_some()) {
                return self.translate();
            }
            self.island_since = None;
            self.states.retain(|state| Some(state.revision) >= self.served);
        }
        let step = match self.of_hub() {
            Some(place) => Step::Follow(self.serve(place)),
            None => self.as_served().map_or(Step::Wait, |place| Step::Keep(self.serve(place))),
        };
        if self.deadline().is_some_and(|deadline| deadline <= now) {
            (self.island_since, self.is_heard) =
                (self.unserved_since().into_iter().chain(self.away_since).min(), false);
            return self.translate();
        }
        step
    }

    fn serve(&mut self, place: usize) -> Revision {
        self.states.drain(..place);
        *self.served.insert(self.states[0].revision)
    }

    /// The place of the newest state that is the same as the one served, and later.
    fn as_served(&self) -> Option<usize> {
        let served = self.states.front().filter(|state| Some(state.revision) == self.served)?;
        self.states.iter().rposition(|state| state.digest == served.digest).filter(|place| *place > 0)
    }

    fn translate(&mut self) -> Step {
        self.served_newest();
        Step::Translate
    }

    /// The place of the newest state that is the hub's.
    fn of_hub(&self) -> Option<usize> {
        self.states.iter().rposition(|state| Some(state.digest) == self.hub)
    }

    fn unserved_since(&self) -> Option<Duration> {
        self.states.iter().find(|state| Some(state.revision) > self.served).map(|state| state.since)
    }

    /// When the island begins unless something happens before.
    pub(crate) fn deadline(&self) -> Option<Duration> {
        let end = |since: Option<Duration>, is_urgent: bool| {
            Some(since?.saturating_add(if is_urgent { self.after.min(FIRST) } else { self.after }))
        };
        let ends = [
            end(self.unserved_since(), self.served == self.restored),
            end(self.away_since, self.served.is_none()),
        ];
        ends.into_iter().flatten().min().filter(|_| !self.is_island() && !self.states.is_empty())
    }

    /// True while the agent translates.
    pub(crate) fn is_island(&self) -> bool {
        self.island_since.is_some()
    }

    /// Since when the hub has lacked a change; `None` if it is level.
    pub(crate) fn behind_since(&self) -> Option<Duration> {
        let lacked = self.states.get(self.of_hub().map_or(0, |place| place + 1))?;
        Some(self.island_since.unwrap_or(lacked.since))
    }
}

#[cfg(test)]
mod tests;
