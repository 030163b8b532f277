//! Content with its checksum behind it.

use std::{
    fs::{self, File},
    io::{self, Write},
    path::Path,
};

use bytes::Bytes;
use xxhash_rust::xxh3::xxh3_64;

pub(super) fn seal(content: &[u8]) -> Vec<u8> {
    [content, &xxh3_64(content).to_be_bytes()].concat()
}

/// The content; `path` says where it is from.
pub(super) fn unseal<'a>(sealed: &'a [u8], path: &Path) -> io::Result<&'a [u8]> {
    match sealed.split_last_chunk() {
        Some((content, checksum)) if *checksum == xxh3_64(content).to_be_bytes() => Ok(content),
        _ => Err(io::Error::new(io::ErrorKind::InvalidData, format!("{}: wrong checksum", path.display()))),
    }
}

pub(super) fn read(path: &Path) -> io::Result<Bytes> {
    let named = |error: io::Error| io::Error::new(error.kind(), format!("{}: {error}", path.display()));
    let sealed = Bytes::from(fs::read(path).map_err(named)?);
    Ok(sealed.slice_ref(unseal(&sealed, path)?))
}

/// A crash leaves the old file or the new.
pub(super) fn write(path: &Path, content: &[u8]) -> io::Result<()> {
    let dir = path.parent().unwrap_or(path);
    let mut file = tempfile::Builder::new().prefix("partial-").tempfile_in(dir)?;
    file.write_all(content)?;
    file.write_all(&xxh3_64(content).to_be_bytes())?;
    file.as_file().sync_all()?;
    file.persist(path)?;
    File::open(dir)?.sync_all()
}
