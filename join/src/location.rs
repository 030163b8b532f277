//! Where credentials are kept.

use std::fmt;
use std::path::PathBuf;

use identity::Files;
use k8s_openapi::ByteString;
use k8s_openapi::api::core::v1::Secret;
use kube::api::{Api, ObjectMeta, Patch, PatchParams, PostParams};

use crate::Error;

/// The source leaves Secrets of this type alone, so no Gateway can ask for their keys.
const TYPE: &str = "fleetgate.dev/xds-identity";

/// A place for one set of credentials.
#[derive(Clone)]
pub enum Location {
    /// A directory that has nothing else; it is made if it is missing.
    Directory(PathBuf),
    /// The Secret of this name; it takes the rights to get, create and patch.
    Secret(Api<Secret>, String),
}

impl Location {
    /// A Secret in a namespace.
    pub fn secret(client: kube::Client, namespace: &str, name: &str) -> Location {
        Location::Secret(Api::namespaced(client, namespace), name.to_owned())
    }

    /// What is there; nothing if it is missing.
    ///
    /// # Errors
    /// If it cannot be read.
    pub async fn read(&self) -> Result<Files, Error> {
        match self {
            Location::Directory(dir) => Ok(Files::read(dir)?),
            Location::Secret(secrets, name) => {
                let secret = secrets.get_opt(name).await.map_err(|error| self.failure("get", &error))?;
                let data = secret.and_then(|secret| secret.data).unwrap_or_default().into_iter();
                Ok(Files(
                    data.filter_map(|(name, bytes)| Some((name, String::from_utf8(bytes.0).ok()?))).collect(),
                ))
            }
        }
    }

    /// Makes it with these files; false if somebody else was first.
    ///
    /// # Errors
    /// If it cannot be written.
    pub async fn create(&self, files: &Files) -> Result<bool, Error> {
        match self {
            Location::Directory(dir) => Ok(files.create(dir)?),
            Location::Secret(secrets, name) => {
                let metadata = ObjectMeta { name: Some(name.clone()), ..ObjectMeta::default() };
                let secret = Secret { metadata, type_: Some(TYPE.to_owned()), ..with(files) };
                match secrets.create(&PostParams::default(), &secret).await {
                    Err(kube::Error::Api(status)) if status.code == 409 => Ok(false),
                    made => made.map(|_| true).map_err(|error| self.failure("create", &error)),
                }
            }
        }
    }

    /// Adds or replaces these files.
    ///
    /// # Errors
    /// If it is missing, or cannot be written.
    pub async fn write(&self, files: &Files) -> Result<(), Error> {
        match self {
            Location::Directory(dir) => Ok(files.write(dir)?),
            Location::Secret(secrets, name) => {
                let patched = secrets.patch(name, &PatchParams::default(), &Patch::Merge(with(files))).await;
                patched.map(drop).map_err(|error| self.failure("patch", &error))
            }
        }
    }

    /// A right that is missing may pass, too: a new Role takes a moment to count.
    fn failure(&self, verb: &str, error: &kube::Error) -> Error {
        Error::Passing(format!(
            "cannot {verb} {self}: is the API server there, and may this account do so? {error}"
        ))
    }
}

fn with(files: &Files) -> Secret {
    let data = files.0.iter().map(|(name, text)| (name.clone(), ByteString(text.clone().into_bytes())));
    Secret { data: Some(data.collect()), ..Secret::default() }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Location::Directory(dir) => write!(f, "directory {}", dir.display()),
            Location::Secret(_, name) => write!(f, "Secret {name}"),
        }
    }
}
