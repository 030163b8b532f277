//! Credentials at rest: the files of a directory, or the keys of a Secret. Those for TLS have cert-manager's names.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use crate::error::{Error, invalid};

/// The certificate, then those that lead to the authority.
pub const CERTIFICATE: &str = "tls.crt";
/// Its private key.
pub const KEY: &str = "tls.key";
/// The authorities to trust.
pub const AUTHORITIES: &str = "ca.crt";
/// A [`crate::Fleet`].
pub const FLEET: &str = "fleet.json";
/// The user in NATS.
pub const NATS_JWT: &str = "nats.jwt";
/// The seed of its nkey.
pub const NATS_SEED: &str = "nats.nk";
pub(crate) const SYSTEM_JWT: &str = "nats-system.jwt";
pub(crate) const ISSUER_CERTIFICATE: &str = "issuer.crt";
pub(crate) const ISSUER_KEY: &str = "issuer.key";
pub(crate) const ACCOUNT_SEED: &str = "account.nk";
pub(crate) const SYSTEM_ACCOUNT_SEED: &str = "system-account.nk";

/// Bytes of a file; a larger one is none of ours.
const LARGEST: u64 = 1 << 20;

/// Texts by name. Some are private keys, so there is no `Debug`.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Files(pub BTreeMap<String, String>);

impl Files {
    /// The text of one.
    ///
    /// # Errors
    /// If it is missing.
    pub fn get(&self, name: &str) -> Result<&str, Error> {
        let missing =
            || invalid(format!("{name} is missing: give credentials that `fleetgate hub init` made"));
        self.0.get(name).map(String::as_str).ok_or_else(missing)
    }

    /// True if there is one of this name.
    pub fn has(&self, name: &str) -> bool {
        self.0.contains_key(name)
    }

    /// Adds or replaces one.
    pub fn set(&mut self, name: &str, text: impl Into<String>) {
        self.0.insert(name.to_owned(), text.into());
    }

    /// The texts of a directory, without hidden ones; nothing if it is not there.
    ///
    /// # Errors
    /// If it or one of its files cannot be read.
    pub fn read(dir: &Path) -> Result<Files, Error> {
        let mut files = Files::default();
        let entries = match fs::read_dir(dir) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(files),
            entries => entries.map_err(at(dir))?,
        };
        for entry in entries {
            let entry = entry.map_err(at(dir))?;
            let (name, path) = (entry.file_name().to_string_lossy().into_owned(), entry.path());
            if !name.starts_with('.')
                && path.metadata().is_ok_and(|file| file.is_file() && file.len() <= LARGEST)
                && let Ok(text) = String::from_utf8(fs::read(&path).map_err(at(&path))?)
            {
                files.0.insert(name, text);
            }
        }
        Ok(files)
    }

    /// Makes a directory with all of them, or nothing; false if there is one already that is not empty.
    ///
    /// # Errors
    /// If it cannot be written.
    pub fn create(&self, dir: &Path) -> Result<bool, Error> {
        let parent = dir.parent().filter(|parent| *parent != Path::new("")).unwrap_or_else(|| Path::new("."));
        fs::create_dir_all(parent).map_err(at(parent))?;
        let private = fs::Permissions::from_mode(0o700);
        let new = tempfile::Builder::new().permissions(private).tempdir_in(parent).map_err(at(parent))?;
        self.write(new.path())?;
        match fs::rename(new.path(), dir) {
            Err(error) if error.kind() == io::ErrorKind::DirectoryNotEmpty => Ok(false),
            renamed => renamed.and_then(|()| File::open(parent)?.sync_all()).map(|()| true).map_err(at(dir)),
        }
    }

    /// Writes them into a directory in the order of their names: each whole, durable, and for its owner alone.
    ///
    /// # Errors
    /// If one cannot be written.
    pub fn write(&self, dir: &Path) -> Result<(), Error> {
        let write = || {
            for (name, text) in &self.0 {
                let mut file = tempfile::NamedTempFile::new_in(dir)?;
                file.write_all(text.as_bytes())?;
                file.as_file().sync_all()?;
                file.persist(dir.join(name))?;
            }
            File::open(dir)?.sync_all()
        };
        write().map_err(at(dir))
    }
}

fn at(path: &Path) -> impl Fn(io::Error) -> Error {
    move |error| Error::Io(path.to_owned(), error)
}
