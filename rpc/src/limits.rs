//! What a peer may cost, by who it is (`docs/adr/0016-limits-before-trust.md`).

use std::time::Duration;

use identity::Principal;

/// Silence before a ping, and how long its answer may take.
pub(crate) const KEEPALIVE: Duration = Duration::from_secs(2);
pub(crate) const KEEPALIVE_PATIENCE: Duration = Duration::from_secs(3);
/// Connections that have shown no certificate: how many, and for how long.
pub(crate) const UNKNOWN: usize = 1024;
pub(crate) const UNKNOWN_PATIENCE: Duration = Duration::from_secs(30);
/// Bytes of the headers of a call.
pub(crate) const HEADERS: u32 = 8 << 10;

/// Of what one connection sends.
pub(crate) struct Limits {
    /// Bytes of a message.
    pub(crate) message: usize,
    /// Bytes of a call that are not read yet.
    pub(crate) window: u32,
    /// Calls at a time.
    pub(crate) calls: u32,
}

impl Limits {
    pub(crate) const HUB: Limits = Limits { message: 64 << 20, window: 4 << 20, calls: 4096 };
    const AGENT: Limits = Limits { message: 16 << 20, window: 1 << 20, calls: 32 };
    const ANONYMOUS: Limits = Limits { message: 4 << 10, window: 64 << 10, calls: 2 };

    pub(crate) fn of(principal: Option<&Principal>) -> Limits {
        match principal {
            None => Limits::ANONYMOUS,
            Some(Principal::Agent(_)) => Limits::AGENT,
            Some(_) => Limits::HUB,
        }
    }

    /// Room for many calls that nobody reads, so that they do not hold up the others.
    pub(crate) fn connection_window(&self) -> u32 {
        self.window * self.calls.min(64)
    }
}
