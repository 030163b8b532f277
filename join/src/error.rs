//! Failures, by whether waiting helps.

use rpc::{Code, Status};

/// A sentence for the user.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The hub, NATS or the API server is away: try again.
    #[error("{0}")]
    Passing(String),
    /// Somebody has to do what the sentence says.
    #[error("{0}")]
    Final(String),
}

impl Error {
    /// True if the same may work later.
    pub fn may_pass(&self) -> bool {
        matches!(self, Error::Passing(_))
    }
}

impl From<identity::Error> for Error {
    fn from(error: identity::Error) -> Error {
        Error::Final(error.to_string())
    }
}

impl From<Status> for Error {
    fn from(status: Status) -> Error {
        let sentence = status.message().to_owned();
        match status.code() {
            Code::FailedPrecondition | Code::PermissionDenied | Code::Unauthenticated => {
                Error::Final(sentence)
            }
            _ => Error::Passing(sentence),
        }
    }
}

impl From<Error> for Status {
    fn from(error: Error) -> Status {
        match error {
            Error::Passing(sentence) => Status::unavailable(sentence),
            Error::Final(sentence) => Status::failed_precondition(sentence),
        }
    }
}
