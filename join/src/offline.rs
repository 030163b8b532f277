//! Credentials for an agent without a token or a running hub.

use std::time::{Duration, SystemTime};

use identity::{Credentials, Files, PublicKeys, Subjects, cluster_name};
use proto::ClusterId;

use crate::Error;

const LIFE: Duration = Duration::from_secs(30 * 24 * 60 * 60);

/// An agent's credentials for 30 days, signed with those of a distributor: for load tests. [`Credentials::new`] takes
/// them, [`Files::create`] stores them. The registry learns of the cluster when it first renews.
///
/// # Errors
/// If the name is none, or the credentials are no distributor's.
pub fn issue(distributor: &Credentials, cluster: &ClusterId, nats_urls: &[String]) -> Result<Files, Error> {
    let (mut files, now) = (PublicKeys::generate()?, SystemTime::now());
    let applicant = PublicKeys::of(&files)?.verify(cluster_name(&cluster.0)?)?;
    let subjects = subjects(cluster, distributor.partitions());
    files.0.extend(distributor.issuer()?.grant(&applicant, &subjects, nats_urls, now..now + LIFE)?.0);
    Ok(files)
}

pub(crate) fn subjects(cluster: &ClusterId, partitions: u16) -> Subjects {
    let permissions = store::jetstream::permissions(cluster, partitions);
    Subjects { publish: permissions.publish, subscribe: permissions.subscribe }
}
