//! The data directory.
//!
//! ```text
//! lock
//! identity                        fleet, Raft id, founders
//! member-<id>/journal, sled, mark the log, see log.rs
//! member-<id>/snapshot-<group>-<index>
//! ```

mod log;
mod sealed;
mod snapshots;

use std::{
    fs::{self, File, TryLockError},
    io,
    path::{Path, PathBuf},
};

use prost::Message;

pub(crate) use self::{log::Log, snapshots::Snapshots};
use crate::{Config, Error, error::Fault, wire::Identity};

const FORMAT: u32 = 1;

/// Keeps other processes out of a directory.
pub(crate) struct Lock(File);

impl Lock {
    pub(crate) fn take(dir: &Path) -> Result<Lock, Error> {
        let take = || {
            fs::create_dir_all(dir)?;
            let file = File::create(dir.join("lock"))?;
            match file.try_lock() {
                Ok(()) => Ok(Lock(file)),
                Err(TryLockError::WouldBlock) => Err(io::Error::other("another replica uses it")),
                Err(TryLockError::Error(error)) => Err(error),
            }
        };
        take().map_err(|error| Error::Directory { dir: dir.to_owned(), reason: error.to_string() })
    }
}

/// A child process between fork and exec shares the file, so closing it is not enough.
impl Drop for Lock {
    fn drop(&mut self) {
        let _ = self.0.unlock();
    }
}

/// A number above 0 that JSON carries exactly.
pub(crate) fn random() -> Result<u64, Error> {
    let number = getrandom::u64().map_err(|error| Error::Start(format!("no random numbers: {error}")))?;
    Ok((number >> 12) + 1)
}

impl Identity {
    /// That of the directory, if it has one.
    pub(crate) fn load(config: &Config) -> Result<Option<Identity>, Fault> {
        let path = config.dir.join("identity");
        if !path.try_exists()? {
            return Ok(None);
        }
        let identity = Identity::decode(sealed::read(&path)?).map_err(Fault::damaged)?;
        if identity.format != FORMAT {
            return Err(Error::OtherFormat { dir: config.dir.clone(), found: identity.format }.into());
        }
        match identity.check(config, format!("data directory {}", config.dir.display())) {
            // It has no data yet: settings that the peers refused can be corrected.
            Err(_) if identity.lineage == 0 => Ok(None),
            checked => Ok(checked.map(|()| Some(identity))?),
        }
    }

    /// Discards what the directory has, and gives it a new id and an empty log.
    pub(crate) fn create(config: &Config) -> Result<Identity, Fault> {
        fs::create_dir_all(&config.dir)?;
        for entry in fs::read_dir(&config.dir)? {
            let entry = entry?;
            if entry.file_name().to_string_lossy().starts_with("member-") {
                fs::remove_dir_all(entry.path())?;
            }
        }
        let (fleet, groups) = (config.fleet.clone(), config.groups.into());
        let identity = Identity { format: FORMAT, fleet, groups, id: random()?, ..Identity::default() };
        Log::create(&identity.home(config))?;
        identity.save(config)?;
        Ok(identity)
    }

    pub(crate) fn save(&self, config: &Config) -> io::Result<()> {
        sealed::write(&config.dir.join("identity"), &self.encode_to_vec())
    }

    /// Where its log and its snapshots are.
    pub(crate) fn home(&self, config: &Config) -> PathBuf {
        config.dir.join(format!("member-{}", self.id))
    }

    /// Refuses one of another fleet or group count; `what` says whose it is.
    pub(crate) fn check(&self, config: &Config, what: String) -> Result<(), Error> {
        if self.fleet != config.fleet {
            return Err(Error::OtherFleet {
                what,
                found: self.fleet.clone(),
                expected: config.fleet.clone(),
            });
        }
        if self.groups != u32::from(config.groups) {
            return Err(Error::OtherGroups { what, found: self.groups, expected: config.groups });
        }
        Ok(())
    }
}
