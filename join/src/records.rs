//! The records: decided in a bucket of NATS, and copied to each distributor's disk for when NATS is away or has lost
//! them.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use async_nats::jetstream::kv::{Store, UpdateErrorKind};
use async_nats::jetstream::stream::LastRawMessageErrorKind;
use futures_util::StreamExt;
use futures_util::future::BoxFuture;
use identity::Files;
use proto::ClusterId;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use crate::Error;
use crate::record::Record;

/// The name of the bucket.
pub const BUCKET: &str = "clusters";
const COPY: &str = "clusters.json";
const PATIENCE: Duration = Duration::from_secs(20);
const PAUSE: Duration = Duration::from_secs(1);
/// A watch does not tell that its bucket was lost, so it is begun anew this often.
const WATCH: Duration = Duration::from_secs(60);

pub(crate) type Bucket = Box<dyn Fn() -> BoxFuture<'static, Result<Store, Error>> + Send + Sync>;

pub(crate) struct Records {
    pub(crate) known: watch::Sender<BTreeMap<String, Record>>,
    bucket: Bucket,
    dir: PathBuf,
    key: [u8; 32],
}

impl Records {
    pub(crate) fn open(dir: &Path, key: [u8; 32], bucket: Bucket) -> Result<Records, Error> {
        let path = dir.join(COPY);
        let known = match std::fs::create_dir_all(dir).and_then(|()| std::fs::read(&path)) {
            Ok(bytes) => serde_json::from_slice(&bytes).unwrap_or_else(|error| {
                tracing::warn!("{} is damaged ({error}): it is made again of what NATS has", path.display());
                BTreeMap::new()
            }),
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => BTreeMap::new(),
            Err(error) => return Err(identity::Error::Io(path, error).into()),
        };
        Ok(Records { known: watch::Sender::new(known), bucket, dir: dir.to_owned(), key })
    }

    /// Applies a rule by compare-and-swap.
    pub(crate) async fn change(
        &self,
        name: &ClusterId,
        rule: impl Fn(&mut Record) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let change = async {
            let bucket = (self.bucket)().await?;
            loop {
                let (revision, old) = self.read(&bucket, &name.0).await?;
                let mut new = old.clone();
                rule(&mut new)?;
                if new != old {
                    (new.version, new.changed) = (old.version + 1, now());
                } else if revision != 0 {
                    return Ok(());
                }
                match bucket.update(&*name.0, self.sealed(&name.0, &new).into(), revision).await {
                    Ok(_) => {
                        self.learn(&name.0, new);
                        return Ok(());
                    }
                    Err(error) if error.kind() == UpdateErrorKind::WrongLastRevision => {}
                    Err(error) => return Err(away(error)),
                }
            }
        };
        timeout(PATIENCE, Box::pin(change)).await.map_err(away)?
    }

    /// Asks the bucket's leader: a follower may not have a token yet that was just made.
    async fn read(&self, bucket: &Store, name: &str) -> Result<(u64, Record), Error> {
        let revision =
            match bucket.stream.get_last_raw_message_by_subject(&format!("{}{name}", bucket.prefix)).await {
                Ok(message) => {
                    self.take(name, &message.payload);
                    message.sequence
                }
                Err(error) if error.kind() == LastRawMessageErrorKind::NoMessageFound => 0,
                Err(error) => return Err(away(error)),
            };
        Ok((revision, self.known.borrow().get(name).cloned().unwrap_or_default()))
    }

    /// Translators and NATS itself can write to the bucket too, so values have a MAC.
    fn mac(&self, name: &str, json: &[u8]) -> blake3::Hash {
        blake3::keyed_hash(&self.key, &[name.as_bytes(), b" ", json].concat())
    }

    fn sealed(&self, name: &str, record: &Record) -> Vec<u8> {
        let json = serde_json::json!(record).to_string();
        [json.as_bytes(), self.mac(name, json.as_bytes()).as_bytes()].concat()
    }

    fn take(&self, name: &str, sealed: &[u8]) {
        let ours = sealed.split_last_chunk::<32>().filter(|(json, mac)| self.mac(name, json) == **mac);
        match ours.and_then(|(json, _)| serde_json::from_slice(json).ok()) {
            Some(record) => self.learn(name, record),
            None => tracing::warn!(
                "what NATS has of cluster {name:?} is no distributor's record: the last one counts"
            ),
        }
    }

    fn learn(&self, name: &str, record: Record) {
        self.known.send_if_modified(|known| {
            let is_news = known.get(name).is_none_or(|old| old.version <= record.version && *old != record);
            if is_news {
                known.insert(name.to_owned(), record);
            }
            is_news
        });
    }

    /// Learns what other distributors decide, for ever.
    pub(crate) async fn follow(&self) {
        let mut told = false;
        loop {
            let failure = timeout(WATCH, Box::pin(self.watch())).await.ok().and_then(Result::err);
            if let Some(error) = failure.as_ref().filter(|_| !told) {
                tracing::warn!("{error}; clusters are admitted as last known");
            }
            told = failure.is_some();
            sleep(PAUSE).await;
        }
    }

    async fn watch(&self) -> Result<(), Error> {
        let bucket = (self.bucket)().await?;
        let names: Vec<String> = self.known.borrow().keys().cloned().collect();
        // Nothing is ever deleted, so a bucket with fewer has lost some.
        if bucket.stream.get_info().await.map_err(away)?.state.subjects_count < names.len() as u64 {
            for name in names {
                self.change(&ClusterId(name.into()), |_| Ok(())).await?;
            }
        }
        let mut entries = bucket.watch_with_history(">").await.map_err(away)?;
        while let Some(entry) = entries.next().await {
            let entry = entry.map_err(away)?;
            self.take(&entry.key, &entry.value);
        }
        Ok(())
    }

    /// Keeps the copy on disk, for ever.
    pub(crate) async fn copy(&self) {
        let mut known = self.known.subscribe();
        known.mark_changed();
        while known.changed().await.is_ok() {
            let (mut files, dir) = (Files::default(), self.dir.clone());
            files.set(COPY, serde_json::json!(*known.borrow_and_update()).to_string());
            if let Ok(Err(error)) = tokio::task::spawn_blocking(move || files.write(&dir)).await {
                tracing::warn!("the copy of the registry is behind: {error}");
                known.mark_changed();
                sleep(PATIENCE).await;
            }
        }
    }
}

pub(crate) fn away(error: impl Display) -> Error {
    Error::Passing(format!("the registry of clusters is in NATS, which fails: {error}"))
}

/// Unix seconds.
pub(crate) fn now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs()
}
