//! The file of a journal: `checksum (8)  length (4)  content`, again and again.

use std::{fs::File, io, os::unix::fs::FileExt, path::Path};

use xxhash_rust::xxh3::xxh3_64_with_seed;

/// Size of the file, all of it written once: then a sync need not wait for the file system's own journal.
const BYTES: usize = 1 << 20;
pub(crate) const HEADER: usize = 12;

/// A file of 1 MiB, written in place. Each frame needs a seed of its own, which tells it from what an earlier
/// round left.
#[derive(Debug)]
pub struct Frames {
    pub(crate) file: File,
    /// Where the next frame begins.
    pub(crate) at: usize,
}

impl Frames {
    /// Opens the file `journal` of a directory, or makes it. The next frame is written at its start.
    pub fn open(dir: &Path) -> io::Result<Frames> {
        let file =
            File::options().create(true).truncate(false).read(true).write(true).open(dir.join("journal"))?;
        if file.metadata()?.len() != BYTES as u64 {
            file.write_all_at(&vec![0; BYTES], 0)?;
            file.set_len(BYTES as u64)?;
            file.sync_all()?;
            File::open(dir)?.sync_all()?;
        }
        Ok(Frames { file, at: 0 })
    }

    /// The whole file, for [`Frames::split`].
    pub fn read(&self) -> io::Result<Vec<u8>> {
        let mut bytes = vec![0; BYTES];
        self.file.read_exact_at(&mut bytes, 0)?;
        Ok(bytes)
    }

    /// The content of the frame that these bytes begin with, and what follows it.
    pub fn split(bytes: &[u8], seed: u64) -> Option<(&[u8], &[u8])> {
        let (header, rest) = bytes.split_at_checked(HEADER)?;
        let checksum = u64::from_be_bytes(header[..8].try_into().ok()?);
        let length = u32::from_be_bytes(header[8..].try_into().ok()?) as usize;
        let (content, rest) = rest.split_at_checked(length)?;
        (length > 0 && checksum == xxh3_64_with_seed(content, seed)).then_some((content, rest))
    }

    /// Makes a frame durable by one write and one fdatasync; false if there is no room for it.
    pub fn append(&mut self, content: &[u8], seed: u64) -> io::Result<bool> {
        if self.at + HEADER + content.len() > BYTES {
            return Ok(false);
        }
        let checksum = xxh3_64_with_seed(content, seed).to_be_bytes();
        let frame = [&checksum[..], &(content.len() as u32).to_be_bytes(), content].concat();
        self.file.write_all_at(&frame, self.at as u64)?;
        self.file.sync_data()?;
        self.at += frame.len();
        Ok(true)
    }

    /// Begins a new round at the start of the file.
    pub fn rewind(&mut self) {
        self.at = 0;
    }
}
