//! The newest events of a log in memory, and the task that receives them.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use proto::{Partition, Revision};
use tokio::sync::watch;

use super::api::{PAUSE, unavailable};
use super::consumer::{Selection, Start, Stored};
use super::log::{Log, head_of};
use super::publish::{BATCH_COMMIT, BATCH_ID};
use super::streams::IDENTITY;
use crate::Error;
use crate::log::{Entry, random_identity};

/// Bytes of messages in a tail at most. A reader that is further behind asks the server.
const BYTES: usize = 4 << 20;

#[derive(Debug)]
pub(super) struct Tail {
    pub(super) head: watch::Sender<Revision>,
    window: Mutex<Window>,
}

/// Every event in `after + 1 ..= last`, with its size.
#[derive(Debug, Default)]
struct Window {
    after: Revision,
    last: Revision,
    /// When the server stored `last`, if it was received.
    unix_nanos: Option<u64>,
    entries: VecDeque<(Entry, usize)>,
    bytes: usize,
}

impl Tail {
    pub(super) fn new(head: Revision) -> Tail {
        let window = Mutex::new(Window { after: head, last: head, ..Window::default() });
        Tail { head: watch::Sender::new(head), window }
    }

    fn window(&self) -> MutexGuard<'_, Window> {
        self.window.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn raise_head(&self, to: Revision) {
        self.head.send_if_modified(|head| std::mem::replace(head, to.max(*head)) < to);
    }

    /// `None` if only the server can tell.
    pub(super) fn read(&self, after: Revision, limit: usize) -> Option<Vec<Entry>> {
        let head = *self.head.borrow();
        let window = self.window();
        if after < window.after || window.last < head {
            return None;
        }
        let first = window.entries.partition_point(|(entry, _)| entry.0 <= after);
        let entries = window.entries.range(first..).map(|(entry, _)| entry);
        let page: Vec<_> = entries.take_while(|entry| entry.0 <= head).take(limit).cloned().collect();
        (!page.is_empty()).then_some(page)
    }

    /// False if the stream now has another message at the last revision.
    fn push(&self, partition: Partition, stored: &Stored) -> bool {
        let (revision, entry, size) =
            (Revision(stored.sequence), stored.entry(partition), stored.message.length);
        let mut window = self.window();
        if revision <= window.last {
            return revision < window.last
                || *window.unix_nanos.get_or_insert(stored.unix_nanos) == stored.unix_nanos;
        }
        if revision != window.last.next() {
            // The gap may have held a delete. Who reads across it asks the server, and so meets the floor.
            *window = Window { after: Revision(revision.0 - 1), ..Window::default() };
        }
        (window.last, window.unix_nanos) = (revision, Some(stored.unix_nanos));
        while window.bytes + size > BYTES
            && let Some(((oldest, _), size)) = window.entries.pop_front()
        {
            (window.after, window.bytes) = (oldest, window.bytes - size);
        }
        if let Some(entry) = entry {
            window.entries.push_back((entry, size));
            window.bytes += size;
        }
        drop(window);
        let has =
            |name: &str| stored.message.headers.as_ref().is_some_and(|headers| headers.get(name).is_some());
        if !has(BATCH_ID) || has(BATCH_COMMIT) {
            self.raise_head(revision);
        }
        true
    }
}

/// Fills the tail until the stream is another.
pub(super) async fn follow(log: Arc<Log>) {
    let mut is_reported = false;
    while !*log.is_replaced.borrow() {
        let Err(error) = receive(&log, &mut is_reported).await;
        if !std::mem::replace(&mut is_reported, true) {
            tracing::warn!("following stream {} is interrupted: {error}", log.stream.name);
        }
        tokio::time::sleep(PAUSE).await;
    }
}

async fn receive(log: &Log, is_reported: &mut bool) -> Result<Infallible, Error> {
    let last = || log.tail.window().last;
    checked_head(log).await?;
    // The last message comes again, to be compared.
    let mut consumer =
        Selection::new(&log.stream, &[]).consume(Start::After(last().0.saturating_sub(1))).await?;
    // Only now is it sure which stream the consumer is on.
    let mut head = checked_head(log).await?;
    loop {
        match consumer.next().await? {
            Some(stored) if log.tail.push(log.partition, &stored) => {}
            Some(_) => return rename(log).await,
            None if last() < head => return Err(consumer.stuck("it stays behind its stream").await),
            None => {
                head = checked_head(log).await?;
                log.tail.raise_head(head);
                *is_reported = false;
            }
        }
    }
}

/// The head, unless it fell. A replica can be ahead of its leader for a moment, so it must stay low.
async fn checked_head(log: &Log) -> Result<Revision, Error> {
    let seen = *log.tail.head.borrow();
    for _ in 0..8 {
        let head = head_of(&log.info().await?);
        if head >= seen {
            return Ok(head);
        }
        tokio::time::sleep(PAUSE).await;
    }
    match rename(log).await? {}
}

/// A stream that went back gives its revisions to other events, so it becomes another log for everybody.
async fn rename(log: &Log) -> Result<Infallible, Error> {
    let mut config = log.info().await?["config"].take();
    config["metadata"][IDENTITY] = random_identity().map_err(unavailable)?.to_string().into();
    log.stream.call("UPDATE", config).await?.ok()?;
    log.is_replaced.send_replace(true);
    Err(log.stream.replaced())
}
