//! The records of all groups: in the journal first, in sled when that is full.
//!
//! In sled a group's records are one run of bytes in numbered pieces, and the key `head` says which pieces count.
//! The file `mark` counts the writes, after each and without a flush: a log with fewer has lost its end.

use std::{
    fs::{self, File},
    os::unix::fs::FileExt,
    panic::{AssertUnwindSafe, catch_unwind},
    path::{Path, PathBuf},
};

use bytes::Bytes;
use prost::Message;
use store::parts::{Frames, check_space, open_sled};

use super::sealed::{self, seal, unseal};
use crate::{
    error::Fault,
    wire::{Record, Records},
};

/// sled does not sync pages above 128 KiB (ADR 1).
const PIECE_BYTES: usize = 4 << 10;
const CACHE_BYTES: u64 = 1 << 20;
const TIDY_MILLIS: u64 = 1000;
const HEAD: &[u8] = b"head";

#[derive(Message)]
struct Head {
    #[prost(uint64, tag = "1")]
    writes: u64,
    /// By group, the first piece and the one after the last.
    #[prost(uint64, repeated, tag = "2")]
    starts: Vec<u64>,
    #[prost(uint64, repeated, tag = "3")]
    ends: Vec<u64>,
}

/// The log. After an error it must be opened anew.
pub(crate) struct Log {
    dir: PathBuf,
    db: sled::Db,
    journal: Frames,
    mark: File,
    head: Head,
    /// What only the journal has, by group.
    recent: Vec<Records>,
}

fn key(group: usize, piece: u64) -> Vec<u8> {
    [group as u64, piece].map(u64::to_be_bytes).concat()
}

fn reserve(dir: &Path, bytes: usize) -> Result<(), Fault> {
    check_space(dir, bytes).map_err(|error| Fault::Disk(error.to_string()))
}

impl Log {
    pub(super) fn create(dir: &Path) -> Result<(), Fault> {
        fs::create_dir(dir)?;
        Ok(sealed::write(&dir.join("mark"), &0u64.to_be_bytes())?)
    }

    /// Opens it, and reads each group's records since its last base.
    pub(crate) fn open(dir: &Path, groups: u16) -> Result<(Log, Vec<Record>), Fault> {
        catch_unwind(|| {
            let mut log = Log::recover(dir, groups.into())?;
            let marked = sealed::read(&dir.join("mark"))?[..].try_into().map_err(Fault::damaged)?;
            let (found, marked) = (log.head.writes, u64::from_be_bytes(marked));
            if found < marked {
                return Err(Fault::damaged(format!("the log has {found} of {marked} writes")));
            }
            log.checkpoint()?;
            for path in [dir.join("sled").join("conf"), dir.join("sled"), dir.to_owned()] {
                File::open(path)?.sync_all()?;
            }
            let records = log.read()?;
            Ok((log, records))
        })
        .unwrap_or_else(|_| Err(Fault::damaged("sled panicked")))
    }

    fn recover(dir: &Path, groups: usize) -> Result<Log, Fault> {
        reserve(dir, 0)?;
        let mark = File::options().write(true).open(dir.join("mark"))?;
        let config = sled::Config::new().path(dir.join("sled")).cache_capacity(CACHE_BYTES);
        let db = open_sled(&config.flush_every_ms(Some(TIDY_MILLIS)))?;
        let mut head = match db.get(HEAD)? {
            Some(head) => Head::decode(unseal(&head, dir)?).map_err(Fault::damaged)?,
            None => Head::default(),
        };
        head.starts.resize(groups, 0);
        head.ends.resize(groups, 0);
        let (journal, recent) = (Frames::open(dir)?, vec![Records::default(); groups]);
        let frames = journal.read()?;
        let (mut log, mut rest) = (Log { dir: dir.to_owned(), db, journal, mark, head, recent }, &frames[..]);
        while let Some((frame, after)) = Frames::split(rest, log.head.writes) {
            log.note(Records::decode(frame).map_err(Fault::damaged)?);
            rest = after;
        }
        Ok(log)
    }

    fn read(&self) -> Result<Vec<Record>, Fault> {
        let mut records = Vec::new();
        for group in 0..self.recent.len() {
            let mut bytes = Vec::new();
            for piece in self.head.starts[group]..self.head.ends[group] {
                let piece = self.db.get(key(group, piece))?.unwrap_or_default();
                bytes.extend_from_slice(unseal(&piece, &self.dir)?);
            }
            records.extend(Records::decode(Bytes::from(bytes)).map_err(Fault::damaged)?.records);
        }
        Ok(records)
    }

    /// Makes records durable, all or none.
    pub(crate) fn write(&mut self, records: Vec<Record>) -> Result<(), Fault> {
        let records = Records { records };
        let journaled = self.journal.append(&records.encode_to_vec(), self.head.writes)?;
        self.note(records);
        if !journaled {
            // Whether anything is damaged, the next opening finds out.
            catch_unwind(AssertUnwindSafe(|| self.checkpoint()))
                .unwrap_or_else(|_| Err(Fault::Disk("sled panicked".into())))?;
        }
        Ok(self.mark.write_all_at(&seal(&self.head.writes.to_be_bytes()), 0)?)
    }

    fn note(&mut self, written: Records) {
        self.head.writes += 1;
        for record in written.records {
            let Some(Records { records }) = self.recent.get_mut(record.group as usize) else { continue };
            if record.base.is_some() {
                records.clear();
            }
            records.push(record);
        }
    }

    /// Gives sled what is recent, and begins the journal anew.
    fn checkpoint(&mut self) -> Result<(), Fault> {
        reserve(&self.dir, self.recent.iter().map(Message::encoded_len).sum())?;
        let mut batch = sled::Batch::default();
        for (group, recent) in self.recent.iter_mut().map(std::mem::take).enumerate() {
            let (start, end) = (&mut self.head.starts[group], &mut self.head.ends[group]);
            if recent.records.first().is_some_and(|record| record.base.is_some()) {
                (*start..*end).for_each(|piece| batch.remove(key(group, piece)));
                *start = *end;
            }
            for piece in recent.encode_to_vec().chunks(PIECE_BYTES) {
                batch.insert(key(group, *end), seal(piece));
                *end += 1;
            }
        }
        batch.insert(HEAD, seal(&self.head.encode_to_vec()));
        self.db.apply_batch(batch)?;
        self.db.flush()?;
        File::open(self.dir.join("sled").join("db"))?.sync_data()?;
        self.journal.rewind();
        Ok(())
    }
}
