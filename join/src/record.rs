//! All that is known of one name, and the rules by which it changes. No I/O, no clock: times are Unix seconds.

use identity::{Applicant, KeyId};
use proto::ClusterId;
use serde::{Deserialize, Serialize};

use crate::{Cluster, Error, Standing, token};

/// Token and member are one value, so one write uses the token up and takes the name.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Record {
    /// Counts its changes, also across the loss of the bucket.
    pub(crate) version: u64,
    pub(crate) changed: u64,
    /// Keys of members that were removed.
    pub(crate) revoked: Vec<KeyId>,
    invitation: Option<Invitation>,
    member: Option<Member>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Invitation {
    hash: String,
    end: u64,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Member {
    key: KeyId,
    nkey: String,
}

impl Member {
    fn of(applicant: &Applicant) -> Member {
        Member { key: applicant.key.clone(), nkey: applicant.nkey.clone() }
    }
}

impl Record {
    /// A token takes the place of the one before.
    pub(crate) fn invite(&mut self, name: &ClusterId, hash: &str, end: u64) -> Result<(), Error> {
        if self.member.is_some() {
            return Err(taken(name));
        }
        self.invitation = Some(Invitation { hash: hash.to_owned(), end });
        Ok(())
    }

    /// The member needs no token: what it is granted is of use with its private keys alone.
    pub(crate) fn join(&mut self, applicant: &Applicant, secret: &[u8], now: u64) -> Result<(), Error> {
        if self.is_member(applicant) || self.revoked.contains(&applicant.key) {
            return self.admit(applicant);
        }
        let name = &applicant.cluster;
        let invitation = self.invitation.as_ref().filter(|invitation| invitation.hash == token::hash(secret));
        let problem = match (invitation, &self.member) {
            (Some(invitation), None) if now < invitation.end => return self.admit(applicant),
            (None, Some(_)) => return Err(taken(name)),
            (Some(_), Some(_)) => {
                format!(
                    "was used already, with other keys: if these are lost, run `fleetgate cluster remove {name}` and"
                )
            }
            (Some(_), None) => "has expired:".to_owned(),
            (None, None) => "is not known, or a newer one has taken its place:".to_owned(),
        };
        Err(Error::Final(format!(
            "the join token for cluster {name} {problem} make another with `fleetgate cluster join {name}`"
        )))
    }

    /// For one who has shown a token or a certificate for the name.
    pub(crate) fn admit(&mut self, applicant: &Applicant) -> Result<(), Error> {
        if self.revoked.contains(&applicant.key) {
            return Err(Error::Final(removed(&applicant.cluster)));
        }
        self.member.get_or_insert_with(|| Member::of(applicant));
        if self.is_member(applicant) { Ok(()) } else { Err(taken(&applicant.cluster)) }
    }

    pub(crate) fn remove(&mut self, name: &ClusterId) -> Result<(), Error> {
        if self.version == 0 {
            return Err(Error::Final(format!("there is no cluster {name}: see `fleetgate cluster list`")));
        }
        self.revoked.extend(self.member.take().map(|member| member.key));
        self.invitation = None;
        Ok(())
    }

    pub(crate) fn is_member(&self, applicant: &Applicant) -> bool {
        self.member == Some(Member::of(applicant))
    }

    pub(crate) fn shown(&self, name: &str, now: u64) -> Cluster {
        let (standing, since) = match (&self.member, &self.invitation) {
            (Some(_), _) => (Standing::Joined, self.changed),
            (None, Some(invitation)) if now < invitation.end => (Standing::Invited, self.changed),
            (None, Some(invitation)) => (Standing::Expired, invitation.end),
            (None, None) => (Standing::Removed, self.changed),
        };
        Cluster { name: name.to_owned(), standing: standing.into(), since }
    }
}

fn taken(name: &ClusterId) -> Error {
    Error::Final(format!(
        "the name {name} is taken by a cluster that has joined: choose another, or free it with `fleetgate cluster \
         remove {name}`"
    ))
}

pub(crate) fn removed(name: &ClusterId) -> String {
    format!(
        "cluster {name} was removed from the fleet: to join again, delete its agent's credentials, and start it with \
         a token of `fleetgate cluster join {name}`"
    )
}
