//! What is served, on disk: an agent that starts anew serves it without the hub, and without translating.
//!
//! It is disposable, as snapshots are: written behind, checked when it is read, and made anew from the log.

use std::path::{Path, PathBuf};
use std::time::Duration;

use bytes::Bytes;
use link::{ClusterDelta, Configuration, Part};
use prost::Message;
use rkyv::{rancor, util::AlignedVec};
use tokio::sync::mpsc;
use tokio::task::{JoinHandle, spawn_blocking};

/// Changes are gathered for this long: each write wakes all of sled's threads.
const GATHER: Duration = Duration::from_secs(1);
const CACHE_BYTES: u64 = 1 << 20;
const HEAD: &[u8] = b"head";

/// The last delta without its changes, and the checksum of what it came to.
type Head = (Vec<u8>, Vec<u8>);

/// Writes in the background.
pub(crate) struct LastGood {
    increments: mpsc::UnboundedSender<(ClusterDelta, Bytes)>,
    writing: JoinHandle<()>,
}

impl LastGood {
    /// Opens a directory, and gives what it has; nothing if that is not whole.
    pub(crate) fn open(dir: &Path) -> (LastGood, Configuration) {
        let open = || sled::Config::new().path(dir).cache_capacity(CACHE_BYTES).flush_every_ms(None).open();
        let (db, found) = match open().ok().and_then(|db| read(&db).map(|found| (db, found))) {
            Some((db, found)) => (Ok(db), found),
            None => {
                // If it stays, opening or writing fails and says why.
                let _ = std::fs::remove_dir_all(dir);
                (open(), Configuration::default())
            }
        };
        let (increments, waiting) = mpsc::unbounded_channel();
        (LastGood { increments, writing: tokio::spawn(write_behind(dir.to_owned(), db, waiting)) }, found)
    }

    /// Keeps an increment, after which the configuration has this checksum.
    pub(crate) fn keep(&self, increment: ClusterDelta, checksum: Bytes) {
        // The writer has said why it ended.
        let _ = self.increments.send((increment, checksum));
    }

    /// Writes what waits.
    pub(crate) async fn close(self) {
        drop(self.increments);
        let _ = self.writing.await;
    }
}

fn read(db: &sled::Db) -> Option<Configuration> {
    let mut aligned = AlignedVec::<16>::new();
    aligned.extend_from_slice(&db.get(HEAD).ok()??);
    let (head, checksum) = rkyv::from_bytes::<Head, rancor::Error>(&aligned).ok()?;
    let all = |part: Part| -> Option<Vec<Bytes>> {
        db.scan_prefix([part as u8]).values().map(|value| value.ok().map(Bytes::from_owner)).collect()
    };
    let mut whole = ClusterDelta::decode(&head[..]).ok()?;
    (whole.delta.puts, whole.delta.reports) = (all(Part::Put)?, all(Part::Report)?);
    let mut found = Configuration::default();
    found.apply(&whole);
    (found.checksum() == checksum).then_some(found)
}

async fn write_behind(
    dir: PathBuf,
    db: sled::Result<sled::Db>,
    mut waiting: mpsc::UnboundedReceiver<(ClusterDelta, Bytes)>,
) {
    let writing = async {
        let db = db?;
        while let Some(first) = waiting.recv().await {
            let mut gathered = vec![first];
            let gather = async { while waiting.recv_many(&mut gathered, usize::MAX).await > 0 {} };
            let _ = tokio::time::timeout(GATHER, gather).await;
            let db = db.clone();
            spawn_blocking(move || write(&db, &gathered)).await.map_err(std::io::Error::other)??;
        }
        sled::Result::Ok(())
    };
    if let Err(error) = writing.await {
        let dir = dir.display();
        tracing::warn!(
            "{dir}: cannot keep what is served: {error}; see to the disk. The next start translates the log"
        );
    }
}

fn write(db: &sled::Db, increments: &[(ClusterDelta, Bytes)]) -> sled::Result<()> {
    for (part, key, now) in increments.iter().flat_map(|(increment, _)| increment.changes()) {
        let key = [&[part as u8], key].concat();
        match now {
            Some(now) => db.insert(key, now)?,
            None => db.remove(key)?,
        };
    }
    if let Some((last, checksum)) = increments.last() {
        let head: Head = (last.head().encode_to_vec(), checksum.to_vec());
        db.insert(HEAD, &rkyv::to_bytes::<rancor::Error>(&head).map_err(std::io::Error::other)?[..])?;
    }
    db.flush().map(drop)
}

#[cfg(test)]
mod tests {
    use link::{ClusterDelta, Configuration};
    use proto::{ClusterId, ContentHash, Delta, Kind, Put, ResourceKey, XdsKey, XdsKind};

    use super::{read, write};

    #[test]
    fn what_was_written_is_read_unless_a_part_is_missing() {
        let db = sled::Config::new().temporary(true).open().unwrap();
        let key =
            |name: &str| XdsKey::new(ResourceKey::local(Kind::GATEWAY, "a", "b"), XdsKind::Cluster, name);
        let puts = vec![Put::new(key("stays"), "1"), Put::new(key("goes"), "2")];
        let mut served = Configuration::default();
        for delta in
            [Delta { puts, ..Delta::default() }, Delta { removes: vec![key("goes")], ..Delta::default() }]
        {
            let increment = ClusterDelta::new(&ClusterId::LOCAL, Some(ContentHash(7)), &delta);
            served.apply(&increment);
            write(&db, &[(increment, served.checksum())]).unwrap();
        }
        assert_eq!(read(&db).unwrap().whole(), served.whole());
        db.pop_min().unwrap();
        assert!(read(&db).is_none());
    }
}
