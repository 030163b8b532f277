//! Snapshots, a file each.

use std::{
    fs::{self, File},
    io,
    os::unix::fs::FileExt,
    path::PathBuf,
};

use bytes::Bytes;

use super::sealed;
use crate::wire::Chunk;

const MAX_BYTES: u64 = 4 << 30;

/// The snapshots in a directory.
#[derive(Clone)]
pub(crate) struct Snapshots(pub PathBuf);

impl Snapshots {
    fn path(&self, group: u32, index: u64) -> PathBuf {
        self.0.join(format!("snapshot-{group}-{index}"))
    }

    pub(crate) fn save(&self, group: u16, index: u64, content: &[u8]) -> io::Result<()> {
        sealed::write(&self.path(group.into(), index), content)
    }

    pub(crate) fn load(&self, group: u16, index: u64) -> io::Result<Bytes> {
        sealed::read(&self.path(group.into(), index))
    }

    /// The file as it is, checked, for a peer's [`Snapshots::receive`].
    pub(crate) fn export(&self, group: u16, index: u64) -> io::Result<Bytes> {
        let path = self.path(group.into(), index);
        let file = fs::read(&path)?;
        sealed::unseal(&file, &path)?;
        Ok(file.into())
    }

    /// Takes a part. After the last one the snapshot is checked and durable.
    pub(crate) fn receive(&self, chunk: &Chunk) -> io::Result<()> {
        if chunk.offset > MAX_BYTES {
            return Err(io::Error::other("the snapshot has more than 4 GiB; use more partitions"));
        }
        let (path, first) = (self.0.join(format!("partial-{}", chunk.group)), chunk.offset == 0);
        let file = File::options().write(true).create(first).truncate(first).open(&path)?;
        file.write_all_at(&chunk.data, chunk.offset)?;
        // Part by part, or the log's next flush waits for all of it.
        file.sync_data()?;
        if chunk.batch.is_some() {
            sealed::read(&path)?;
            fs::rename(path, self.path(chunk.group, chunk.index))?;
            File::open(&self.0)?.sync_all()?;
        }
        Ok(())
    }

    /// Deletes a group's snapshots before an index.
    pub(crate) fn prune(&self, group: u32, index: u64) -> io::Result<()> {
        self.delete(&format!("snapshot-{group}-"), |rest| rest.parse().is_ok_and(|old: u64| old < index))
    }

    /// Deletes what was left half written.
    pub(crate) fn tidy(&self) -> io::Result<()> {
        self.delete("partial-", |_| true)
    }

    fn delete(&self, prefix: &str, obsolete: impl Fn(&str) -> bool) -> io::Result<()> {
        for entry in fs::read_dir(&self.0)? {
            let entry = entry?;
            if entry.file_name().to_string_lossy().strip_prefix(prefix).is_some_and(&obsolete) {
                match fs::remove_file(entry.path()) {
                    Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
                    _ => {}
                }
            }
        }
        Ok(())
    }
}
