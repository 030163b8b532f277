//! Which translator owns which partition: the shell around [`machine`].

mod machine;
mod record;
mod shares;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::hash::{BuildHasher, RandomState};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use futures_util::future::try_join_all;
use proto::{FencingEpoch, Partition};
use tokio::sync::{Notify, watch};
use tokio::{task::JoinSet, time::Instant};

use self::machine::{BEATS, Lease, Machine, Member};
use self::record::{ALIVE, LEFT, lease_key, member_key};
use super::Streams;
use super::api::PAUSE;
use super::bucket::{Bucket, LEASES};
use super::consumer::{Consumer, Selection, Start};
use crate::Error;

/// Who holds the lease of a partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Owner {
    /// The partition.
    pub partition: Partition,
    /// The name that was given to [`Ownership::start`].
    pub translator: String,
    /// What its deltas carry.
    pub epoch: FencingEpoch,
}

impl Streams {
    /// The partitions that have an owner, in order. One that died is listed until another takes over.
    ///
    /// # Errors
    /// [`Error::Unavailable`].
    pub async fn owners(&self) -> Result<Vec<Owner>, Error> {
        let bucket = &Bucket::new(&self.client, LEASES);
        let owners = (0..self.partitions()).map(Partition).map(|partition| async move {
            let (revision, value) = bucket.get(&lease_key(partition)).await?;
            let lease = record::decode(revision, &value);
            let epoch = lease.epoch();
            Ok::<_, Error>(lease.holder.map(|holder| Owner { partition, translator: holder.name, epoch }))
        });
        Ok(try_join_all(owners).await?.into_iter().flatten().collect())
    }
}

/// A translator's share of the partitions. Clones share it. When the last is dropped, its leases run out.
#[derive(Clone, Debug)]
pub struct Ownership {
    shell: Arc<Shell>,
    task: Arc<tokio::sync::Mutex<JoinSet<()>>>,
}

impl Ownership {
    /// Joins the translators, on the current runtime. It writes three heartbeats a `lease`, and takes over from those
    /// that were silent for that long; so all must have the same `lease`.
    pub fn start(streams: Streams, name: String, lease: Duration) -> Ownership {
        let me = Member { name, run: format!("{:x}", RandomState::new().hash_one(())) };
        let shell = Arc::new(Shell {
            key: member_key(&me),
            machine: Mutex::new(Machine::new(me, streams.partitions())),
            bucket: Bucket::new(&streams.client, LEASES),
            streams,
            interval: (lease / BEATS).max(Duration::from_millis(10)),
            owned: watch::Sender::default(),
            fenced: Notify::new(),
        });
        let mut task = JoinSet::new();
        task.spawn(shell.clone().run());
        Ownership { shell, task: Arc::new(task.into()) }
    }

    /// The partitions that are owned. They stay while NATS is away. An epoch can rise without a pause in between.
    pub fn owned(&self) -> watch::Receiver<BTreeMap<Partition, FencingEpoch>> {
        self.shell.owned.subscribe()
    }

    /// The distributors have seen epoch `by`. A lease that is not above it ends at once, and the next is above it.
    pub fn fenced(&self, partition: Partition, by: FencingEpoch) {
        self.shell.step(|machine| machine.fenced(partition, by));
        self.shell.fenced.notify_one();
    }

    /// Gives up all partitions, so that the others need not wait for the leases to run out.
    pub async fn leave(&self) {
        self.task.lock().await.shutdown().await;
        let shell = &self.shell;
        let leases = shell.step(Machine::leave);
        let told = async {
            shell.bucket.put(&shell.key, LEFT.to_vec(), None).await?;
            try_join_all(leases.into_iter().map(|(partition, lease)| shell.write(partition, lease))).await
        };
        if let Err(error) = told.await {
            tracing::warn!("the leases are left to run out: {error}");
        }
    }
}

#[derive(Debug)]
struct Shell {
    streams: Streams,
    bucket: Bucket,
    key: String,
    interval: Duration,
    machine: Mutex<Machine>,
    owned: watch::Sender<BTreeMap<Partition, FencingEpoch>>,
    fenced: Notify,
}

impl Shell {
    fn step<T>(&self, step: impl FnOnce(&mut Machine) -> T) -> T {
        let mut machine = self.machine.lock().unwrap_or_else(PoisonError::into_inner);
        let outcome = step(&mut machine);
        if *self.owned.borrow() != *machine.owned() {
            self.owned.send_replace(machine.owned().clone());
        }
        outcome
    }

    async fn run(self: Arc<Self>) {
        let mut is_reported = false;
        loop {
            let Err(error) = self.take_part(&mut is_reported).await;
            if !std::mem::replace(&mut is_reported, true) {
                tracing::warn!("the leases cannot be followed, the partitions are kept: {error}");
            }
            tokio::time::sleep(PAUSE).await;
        }
    }

    async fn take_part(&self, is_reported: &mut bool) -> Result<Infallible, Error> {
        self.streams.ensure_bucket(LEASES).await?;
        let mut consumer = Selection::new(&self.bucket.stream, &[]).consume(Start::After(0)).await?;
        self.step(Machine::reconnected);
        let mut next_beat = Instant::now();
        loop {
            if Instant::now() >= next_beat {
                let revision = self.beat().await?;
                self.catch_up(&mut consumer, revision).await?;
                (next_beat, *is_reported) = (Instant::now() + self.interval, false);
                for (member, revision) in self.step(Machine::beat) {
                    self.bucket.stream.purge(&self.bucket.subject(&member_key(&member)), revision).await?;
                }
            }
            if let Some((partition, lease)) = self.step(Machine::next_write)
                && let Some(revision) = self.write(partition, lease).await?
            {
                self.catch_up(&mut consumer, revision).await?;
                continue;
            }
            tokio::select! {
                stored = consumer.next() => if let Some(stored) = stored? {
                    self.step(|machine| record::observe(machine, &stored));
                },
                () = tokio::time::sleep_until(next_beat) => {}
                () = self.fenced.notified() => {}
            }
        }
    }

    async fn beat(&self) -> Result<u64, Error> {
        Ok(self.bucket.put(&self.key, ALIVE.to_vec(), None).await?.unwrap_or_default())
    }

    async fn write(&self, partition: Partition, lease: Lease) -> Result<Option<u64>, Error> {
        self.bucket.put(&lease_key(partition), record::encode(&lease), Some(lease.revision)).await
    }

    /// Reads up to an own write.
    async fn catch_up(&self, consumer: &mut Consumer, revision: u64) -> Result<(), Error> {
        let read = async {
            loop {
                let stored = consumer.due().await?;
                self.step(|machine| record::observe(machine, &stored));
                if stored.sequence >= revision {
                    return Ok(());
                }
            }
        };
        // A consumer on a dead server must not make this member look dead.
        let keep_alive = async {
            loop {
                tokio::time::sleep(self.interval).await;
                self.beat().await?;
            }
        };
        tokio::select! {
            done = read => done,
            failed = keep_alive => failed,
        }
    }
}
