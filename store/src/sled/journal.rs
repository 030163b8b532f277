//! The newest events, durable before sled has them.
//!
//! One small batch costs sled's threads a dozen wake-ups and the disk two flushes; here it is one write in place and
//! one fdatasync, and sled takes many together later.
//!
//! ```text
//! frame:  checksum (8)  length (4)  records, see record.rs
//! ```
//!
//! Frames begin at the start of the file again after each time that sled has taken them. The checksum is seeded with
//! the log's identity and the frame's first revision, so what is left of an earlier round, or of another log, is no
//! frame of this one.

use std::{io, path::Path};

use proto::{Event, Revision};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::{
    Error, LogId,
    frames::Frames,
    record::{self, Prepared},
};

/// A file of frames.
#[derive(Debug)]
pub(super) struct Journal {
    frames: Frames,
    identity: LogId,
}

impl Journal {
    /// Opens the one of a log, or makes it.
    pub(super) fn open(dir: &Path, identity: LogId) -> io::Result<Journal> {
        Ok(Journal { frames: Frames::open(dir)?, identity })
    }

    /// The events that follow a revision.
    ///
    /// # Errors
    /// If the file cannot be read, or a later version wrote it.
    pub(super) fn recover(&self, dir: &Path, head: Revision) -> Result<Vec<Event>, Error> {
        let bytes = self
            .frames
            .read()
            .map_err(|error| Error::Directory { dir: dir.to_owned(), reason: error.to_string() })?;
        let (mut rest, mut last, mut events) = (&bytes[..], head, Vec::new());
        while let Some((mut records, after)) = Frames::split(rest, self.seed(last.next())) {
            while !records.is_empty() {
                last = last.next();
                let length = record::record_length(records, last)?;
                let (record, more) = records.split_at_checked(length).unwrap_or((records, &[]));
                events.push(record::decode(record, last)?);
                records = more;
            }
            rest = after;
        }
        Ok(events)
    }

    fn seed(&self, first: Revision) -> u64 {
        // A record's own checksum is seeded with a revision, too: it must not pass for a frame's.
        xxh3_64_with_seed(&self.identity.0.to_be_bytes(), first.0)
    }

    /// Makes events durable, the first of which has this revision; false if there is no room for them.
    pub(super) fn append(&mut self, first: Revision, events: &[Prepared]) -> io::Result<bool> {
        let mut frame = Vec::new();
        let mut revision = first;
        for event in events {
            frame.extend(event.record(revision));
            revision = revision.next();
        }
        self.frames.append(&frame, self.seed(first))
    }

    /// Sled has all of it.
    pub(super) fn rewind(&mut self) {
        self.frames.rewind();
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::FileExt;

    use proto::{Event, Revision};

    use super::Journal;
    use crate::{LogId, contract::upsert, frames::HEADER, record::Prepared};

    fn prepared(events: &[Event]) -> Vec<Prepared> {
        events.iter().map(|event| Prepared::new(event).unwrap()).collect()
    }

    fn events(names: &[&str]) -> Vec<Event> {
        names.iter().map(|name| upsert(name, 1, "1")).collect()
    }

    #[test]
    fn what_was_appended_is_recovered_and_nothing_of_an_earlier_round() {
        let dir = tempfile::tempdir().unwrap();
        let open = |identity| Journal::open(dir.path(), LogId(identity)).unwrap();
        let recovered = |identity, head| open(identity).recover(dir.path(), Revision(head)).unwrap();
        let mut journal = open(7);
        assert!(journal.append(Revision(1), &prepared(&events(&["a", "b"]))).unwrap());
        assert!(journal.append(Revision(3), &prepared(&events(&["c"]))).unwrap());
        assert_eq!(recovered(7, 0), events(&["a", "b", "c"]));
        assert_eq!(recovered(7, 3), [], "sled has them");
        assert_eq!(recovered(8, 0), [], "another log's");
        journal.rewind();
        assert!(journal.append(Revision(4), &prepared(&events(&["d"]))).unwrap());
        assert_eq!(recovered(7, 3), events(&["d"]));
        assert_eq!(recovered(7, 0), []);
    }

    #[test]
    fn half_a_frame_is_none() {
        let dir = tempfile::tempdir().unwrap();
        let mut journal = Journal::open(dir.path(), LogId(7)).unwrap();
        journal.append(Revision(1), &prepared(&events(&["a"]))).unwrap();
        let end = journal.frames.at;
        journal.append(Revision(2), &prepared(&events(&["b", "c"]))).unwrap();
        let whole = events(&["a", "b", "c"]);
        assert_eq!(journal.recover(dir.path(), Revision::NONE).unwrap(), whole);
        for at in [end, end + 8, end + HEADER, journal.frames.at - 1] {
            let mut byte = [0];
            journal.frames.file.read_exact_at(&mut byte, at as u64).unwrap();
            journal.frames.file.write_all_at(&[byte[0] ^ 1], at as u64).unwrap();
            assert_eq!(journal.recover(dir.path(), Revision::NONE).unwrap(), whole[..1], "at {at}");
            journal.frames.file.write_all_at(&byte, at as u64).unwrap();
        }
    }

    #[test]
    fn a_full_one_takes_nothing() {
        let dir = tempfile::tempdir().unwrap();
        let mut journal = Journal::open(dir.path(), LogId(7)).unwrap();
        let large =
            Event { change: proto::Change::Upsert(vec![b'x'; 400 << 10].into()), ..upsert("a", 1, "1") };
        let large = prepared(&[large]);
        let taken: Vec<bool> = (1..4).map(|at| journal.append(Revision(at), &large).unwrap()).collect();
        assert_eq!(taken, [true, true, false]);
        assert_eq!(journal.recover(dir.path(), Revision::NONE).unwrap().len(), 2);
    }
}
