//! The streams and buckets of a fleet: made, checked and migrated.

use std::{sync::Arc, time::Duration};

use async_nats::{Client, jetstream::kv};
use proto::Partition;
use serde_json::{Value, json};
use tokio::task::JoinSet;

use super::api::{Stream, code, number, retried, unavailable, unsuitable};
use super::bucket::{Bucket, FLOORS, LEASES};
use super::subject::{prefix, stream_name};
use super::{JetStreamLog, inventories, preflight};
use crate::{Error, log::random_identity};

/// Keys of a stream's metadata.
pub(super) const IDENTITY: &str = "fleetgate.log";
const FLEET: &str = "fleetgate.fleet";
const PARTITIONS: &str = "fleetgate.partitions";

/// What a fleet asks of NATS.
#[derive(Clone, Debug)]
pub struct Settings {
    /// Names the fleet. Streams of another are refused.
    pub fleet: String,
    /// Fixed at install. Default 16.
    pub partitions: u16,
    /// Servers that hold each stream. Default 3.
    pub replicas: usize,
    /// Old versions that the server keeps of a key, besides the newest. Default 16.
    pub history: usize,
    /// Size of one partition's stream, at which it refuses events. Servers reserve it. Default 512 MiB.
    pub max_bytes: u64,
    /// A compaction drops the old versions of an object that has not changed for this long. Default a day.
    pub max_age: Duration,
    /// Whether servers without `sync_interval: always` will do.
    pub allow_unsafe_sync: bool,
    /// A client of the system account that may ask `$SYS.REQ.SERVER.PING.JSZ`. Needed unless unsafe sync is allowed.
    pub system: Option<Client>,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            fleet: "fleetgate".to_owned(),
            partitions: 16,
            replicas: 3,
            history: 16,
            max_bytes: 512 << 20,
            max_age: Duration::from_secs(24 * 3600),
            allow_unsafe_sync: false,
            system: None,
        }
    }
}

/// The streams and buckets of a fleet. While a clone or one of its logs lives, it makes the consumers of agents.
#[derive(Clone, Debug)]
pub struct Streams {
    pub(super) client: Client,
    pub(super) settings: Arc<Settings>,
    _inventories: Arc<JoinSet<()>>,
}

impl Streams {
    /// Makes what is missing and brings the rest to these settings. Several processes may do so at once.
    ///
    /// # Errors
    /// [`Error::Unsuitable`] names the remedy, and leaves no new stream. After [`Error::Unavailable`], call it again.
    pub async fn provision(client: Client, settings: Settings) -> Result<Streams, Error> {
        preflight::check(&client, &settings).await?;
        let streams = Streams {
            client,
            settings: Arc::new(Settings { system: None, ..settings }),
            _inventories: Arc::default(),
        };
        // All go in the same order, so the first stream decides between rivals with different settings.
        let buckets = [FLOORS, LEASES].map(|name| streams.bucket_plan(name));
        let logs = (0..streams.partitions()).map(|partition| streams.log_plan(Partition(partition)));
        let (mut missing, mut present) = (Vec::new(), Vec::new());
        for (stream, config) in buckets.into_iter().chain(logs) {
            match streams.find(&stream).await? {
                Some(info) => present.push((migration(&stream, &info, &config)?, stream)),
                None => missing.push((stream, config)),
            }
        }
        let mut made = Vec::new();
        for (stream, config) in &missing {
            match streams.create(stream, config).await {
                Ok(_) => made.push(stream),
                Err(error) if error.is_passing() => return Err(error),
                Err(error) => return remove_empty(&made).await.and(Err(error)),
            }
        }
        for (config, stream) in present {
            if let Some(config) = config {
                stream.call("UPDATE", config).await?.ok()?;
            }
        }
        let task = inventories::serve(streams.client.clone(), streams.partitions()).await?;
        Ok(Streams { _inventories: Arc::new(task), ..streams })
    }

    /// How many partitions the fleet has.
    pub fn partitions(&self) -> u16 {
        self.settings.partitions
    }

    /// A KV bucket, made if it is missing. It keeps one value a key, and reads see all acknowledged writes.
    ///
    /// # Errors
    /// As [`Streams::provision`].
    pub async fn bucket(&self, name: &str) -> Result<kv::Store, Error> {
        if name.is_empty() || !name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
        {
            return Err(unsuitable(format!(
                "{name:?} cannot name a bucket: use letters, digits, `-` and `_`"
            )));
        }
        let (stream, config) = self.bucket_plan(name);
        if let Some(config) = migration(&stream, &self.ensure(&stream, &config).await?, &config)? {
            stream.call("UPDATE", config).await?.ok()?;
        }
        async_nats::jetstream::new(self.client.clone()).get_key_value(name).await.map_err(unavailable)
    }

    /// The log of a partition. A stream that was deleted is made again, with a new identity.
    ///
    /// # Errors
    /// As [`Streams::provision`].
    pub async fn log(&self, partition: Partition) -> Result<JetStreamLog, Error> {
        let count = self.partitions();
        if partition.0 >= count {
            return Err(unsuitable(format!(
                "there is no partition {}: choose one below {count}",
                partition.0
            )));
        }
        let (stream, config) = self.log_plan(partition);
        let info = self.ensure(&stream, &config).await?;
        JetStreamLog::new(self.clone(), stream, partition, &info)
    }

    pub(super) async fn ensure_bucket(&self, name: &str) -> Result<Bucket, Error> {
        let (stream, config) = self.bucket_plan(name);
        self.ensure(&stream, &config).await?;
        Ok(Bucket::new(&self.client, name))
    }

    async fn ensure(&self, stream: &Stream, config: &Value) -> Result<Value, Error> {
        match self.find(stream).await? {
            Some(info) => Ok(info),
            None => self.create(stream, config).await,
        }
    }

    async fn create(&self, stream: &Stream, config: &Value) -> Result<Value, Error> {
        let mut config = config.clone();
        config["metadata"] = json!({
            FLEET: self.settings.fleet,
            PARTITIONS: self.partitions().to_string(),
            IDENTITY: random_identity().map_err(unavailable)?.to_string(),
        });
        retried(|| async {
            let answer = stream.call("CREATE", config.clone()).await?;
            if answer.code() != code::NAME_IN_USE {
                return answer.ok();
            }
            self.find(stream)
                .await?
                .ok_or_else(|| unavailable(format!("stream {} is being made", stream.name)))
        })
        .await
    }

    /// What NATS says of a stream, which must be this fleet's.
    async fn find(&self, stream: &Stream) -> Result<Option<Value>, Error> {
        let Some(info) = retried(|| stream.info()).await? else { return Ok(None) };
        let said = |key| info["config"]["metadata"][key].as_str().unwrap_or_default();
        let (name, Settings { fleet, partitions, .. }) = (&stream.name, &*self.settings);
        let (their_fleet, count) = (said(FLEET), said(PARTITIONS));
        if their_fleet != fleet {
            return Err(unsuitable(format!(
                "stream {name} belongs to fleet {their_fleet:?}, not to {fleet:?}: give each fleet a NATS account of its own"
            )));
        }
        if count != partitions.to_string() {
            return Err(unsuitable(format!(
                "the fleet was installed with {count} partitions, not {partitions}: ask for {count}, or install a new fleet"
            )));
        }
        Ok(Some(info))
    }

    fn bucket_plan(&self, name: &str) -> (Stream, Value) {
        let bucket = Bucket::new(&self.client, name);
        let mut config = self.config(&bucket.stream, &bucket.subject(">"), 1);
        config["allow_rollup_hdrs"] = json!(true);
        (bucket.stream, config)
    }

    fn log_plan(&self, partition: Partition) -> (Stream, Value) {
        let stream = Stream { client: self.client.clone(), name: stream_name(partition) };
        let mut config = self.config(&stream, &(prefix(partition) + "*.*.*.*"), self.settings.history + 1);
        config["max_bytes"] = json!(self.settings.max_bytes);
        config["allow_atomic"] = json!(true);
        (stream, config)
    }

    /// The server's own age limit would drop live objects; a rollup would let one cluster erase all.
    fn config(&self, stream: &Stream, subjects: &str, versions: usize) -> Value {
        json!({
            "name": stream.name, "subjects": [subjects], "num_replicas": self.settings.replicas,
            "storage": "file", "retention": "limits", "discard": "new",
            "max_msgs_per_subject": versions, "max_msgs": -1, "max_age": 0,
            "allow_direct": false, "allow_rollup_hdrs": false,
        })
    }
}

/// The configuration to update a stream to, if it differs. What the fleet does not set stays.
fn migration(stream: &Stream, info: &Value, wanted: &Value) -> Result<Option<Value>, Error> {
    let mut config = info["config"].clone();
    for (field, value) in wanted.as_object().into_iter().flatten() {
        config[field] = value.clone();
    }
    if config == info["config"] {
        return Ok(None);
    }
    // The server would drop the oldest messages to fit.
    let held = number(&info["state"]["bytes"]);
    if let Some(limit) = wanted["max_bytes"].as_u64().filter(|limit| *limit < held) {
        let name = &stream.name;
        return Err(unsuitable(format!(
            "stream {name} holds {held} bytes, more than {limit}: raise the size limit"
        )));
    }
    Ok(Some(config))
}

async fn remove_empty(streams: &[&Stream]) -> Result<(), Error> {
    for stream in streams.iter().rev() {
        if stream.info().await?.is_some_and(|info| number(&info["state"]["last_seq"]) == 0) {
            stream.call("DELETE", Value::Null).await?.ok()?;
        }
    }
    Ok(())
}
