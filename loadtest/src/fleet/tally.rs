//! What synthetic agents and proxies count, and what each proxy is still owed.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{SystemTime, UNIX_EPOCH};

use super::content::Object;
use crate::watch::Wrong;

/// Of one phase of a run. Times are milliseconds since a change was due.
#[derive(Debug, Default)]
pub(super) struct Counts {
    pub(super) published: Vec<f64>,
    pub(super) relayed: Vec<f64>,
    /// One for each change and each proxy of its Gateway.
    pub(super) acked: Vec<f64>,
    pub(super) event_bytes: usize,
    /// What the deltas would be smaller by with a hash in place of each body.
    pub(super) body_bytes: usize,
    pub(super) xds_bytes: usize,
    pub(super) responses: usize,
    /// Of resources that came in the version which the proxy had.
    pub(super) resent_bytes: usize,
}

/// Of a whole run.
#[derive(Debug, Default)]
pub(super) struct Tally {
    pub(super) counts: Counts,
    /// Clusters that the hub has translated.
    pub(super) translated: usize,
    /// Proxies that have had all of their Gateway.
    pub(super) loaded: usize,
    /// Changes that NATS has not acknowledged.
    pub(super) unpublished: usize,
    /// ACKs that are to come.
    pub(super) owed: usize,
    /// What failed and was tried again.
    pub(super) retried: Wrong,
}

impl Tally {
    pub(super) fn retry(&mut self, what: &str, error: &anyhow::Error) {
        // Without their numbers, errors of one kind are one line.
        let error = format!("{what}: {error:#}").replace(|letter: char| letter.is_ascii_digit(), "");
        *self.retried.entry(error).or_default() += 1;
    }
}

/// A value of several tasks.
pub(super) type Shared<T> = Arc<Mutex<T>>;

pub(super) fn lock<T>(shared: &Mutex<T>) -> MutexGuard<'_, T> {
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}

pub(super) fn unix_nanos() -> i64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_nanos() as i64
}

pub(super) fn millis_since(then: i64) -> f64 {
    (unix_nanos() - then) as f64 / 1e6
}

/// A change that a proxy has not seen.
#[derive(Clone, Debug)]
pub(super) struct Owed {
    pub(super) object: Object,
    pub(super) mark: Arc<str>,
    pub(super) unix_nanos: i64,
}

/// Takes out the changes that a response has, and the older ones that these have overwritten. Gives their times.
pub(super) fn settle(owed: &mut Vec<Owed>, response: &[u8]) -> Vec<i64> {
    let (mut seen, mut times) = (Vec::new(), Vec::new());
    for place in (0..owed.len()).rev() {
        let Owed { object, mark, .. } = &owed[place];
        if seen.contains(object) || memchr::memmem::find(response, mark.as_bytes()).is_some() {
            seen.push(*object);
            times.push(owed.remove(place).unix_nanos);
        }
    }
    times
}

#[cfg(test)]
mod tests {
    use super::{Owed, settle};
    use crate::fleet::content::{Object, mark};

    #[test]
    fn a_response_settles_its_change_and_older_ones_of_that_object_only() {
        let objects = [Object::Slice(1), Object::Route(1), Object::Slice(1), Object::Slice(1)];
        let owed = |(edit, object)| Owed { object, mark: mark(edit).into(), unix_nanos: i64::from(edit) };
        let mut owed: Vec<Owed> = (1_u32..).zip(objects).map(owed).collect();
        assert!(settle(&mut owed, mark(30).as_bytes()).is_empty());
        assert_eq!(settle(&mut owed, format!("a{}z", mark(3)).as_bytes()), [3, 1]);
        assert_eq!(owed.len(), 2);
    }
}
