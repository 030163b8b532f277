//! A log in a directory, kept by sled.
//!
//! ```text
//! append ─▶ queue ─▶ writer thread ─▶ journal: one write, one fdatasync for all that wait ─▶ watch_head
//!                         └─ many at once, or now and then ─▶ sled: one batch, one flush, one fdatasync
//! read   ─▶ sled has all that is durable? ─▶ blocking pool ─▶ sled
//! ```

pub(crate) mod database;
mod journal;
mod layout;
mod reading;
mod writer;

use std::{
    path::Path,
    sync::{Arc, mpsc},
    thread::JoinHandle,
};

use async_trait::async_trait;
use proto::{Event, ResourceKey, Revision};
use tokio::sync::{oneshot, watch};

use self::{
    database::Database,
    reading::Reading,
    writer::{Job, Writer},
};
use crate::{Compaction, Error, EventLog, LogId, log::Entry, record::Prepared};

/// A log in a directory. Needs a tokio runtime. Dropping it waits for the append under way.
///
/// sled holds in memory all that a batch touches, and gives little of it back: ten thousand events in one
/// append leave 145 MB, in appends of 250 events 18 MB.
#[derive(Debug)]
pub struct SledLog {
    database: Arc<Database>,
    jobs: Option<mpsc::Sender<Job>>,
    writer: Option<JoinHandle<()>>,
}

impl SledLog {
    /// Opens the log in a directory, or makes one. Blocks for as long as sled needs to recover,
    /// milliseconds for ten thousand objects.
    ///
    /// # Errors
    /// [`Error::Directory`], [`Error::Locked`], [`Error::Full`] or [`Error::Damaged`].
    pub fn open(dir: &Path) -> Result<SledLog, Error> {
        let database = Arc::new(Database::open(dir)?);
        let (jobs, queue) = mpsc::channel();
        let writer = Writer::new(database.clone(), queue)?;
        let writer = std::thread::Builder::new()
            .name("log-writer".to_owned())
            .spawn(move || writer.run())
            .map_err(|error| database.directory_error(error))?;
        Ok(SledLog { database, jobs: Some(jobs), writer: Some(writer) })
    }

    async fn ask<T>(&self, job: impl FnOnce(oneshot::Sender<Result<T, Error>>) -> Job) -> Result<T, Error> {
        let (reply, answer) = oneshot::channel();
        let jobs = self.jobs.as_ref().ok_or(Error::Closed)?;
        jobs.send(job(reply)).map_err(|_| Error::Closed)?;
        answer.await.map_err(|_| Error::Closed)?
    }

    async fn reading<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Reading<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        if self.database.head() > self.database.stored() {
            self.ask(|reply| Job::Store { reply }).await?;
        }
        let database = self.database.clone();
        let task = tokio::task::spawn_blocking(move || database.reading(read));
        task.await.map_err(|_| Error::Closed)?
    }
}

/// Lets go of the directory before it returns, unless a read is under way.
impl Drop for SledLog {
    fn drop(&mut self) {
        self.jobs = None;
        if let Some(writer) = self.writer.take() {
            // The writer catches panics of sled; nobody is left to take another.
            let _ = writer.join();
        }
    }
}

#[async_trait]
impl EventLog for SledLog {
    async fn append(&self, events: &[Event]) -> Result<Revision, Error> {
        let events = events.iter().map(Prepared::new).collect::<Result<Vec<_>, _>>()?;
        if events.is_empty() {
            return self.head().await;
        }
        self.ask(|reply| Job::Append { events, reply }).await
    }

    async fn read(&self, after: Revision, limit: usize) -> Result<Vec<Entry>, Error> {
        self.reading(move |log| log.read(after, limit)).await
    }

    async fn head(&self) -> Result<Revision, Error> {
        Ok(self.database.head())
    }

    async fn oldest(&self) -> Result<Revision, Error> {
        self.reading(|log| log.oldest()).await
    }

    async fn newest(&self, key: &ResourceKey) -> Result<Option<Entry>, Error> {
        let key = key.clone();
        self.reading(move |log| Ok(log.history(&key, 1)?.pop())).await
    }

    async fn history(&self, key: &ResourceKey) -> Result<Vec<Entry>, Error> {
        let key = key.clone();
        self.reading(move |log| log.history(&key, usize::MAX)).await
    }

    async fn state_at(&self, revision: Revision) -> Result<Vec<Entry>, Error> {
        self.reading(move |log| log.state_at(revision)).await
    }

    async fn compact(&self, keep: usize) -> Result<Compaction, Error> {
        self.ask(|reply| Job::Compact { keep, reply }).await
    }

    fn identity(&self) -> LogId {
        self.database.identity()
    }

    fn watch_head(&self) -> watch::Receiver<Revision> {
        self.database.watch_head()
    }
}
