//! Serves a cluster's Envoys: deltas come in, from wherever they are made, and feedback goes out.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use distribute::{Distributor, Options, PrivateKeys};
use ingest::KeyStore;
use proto::{Blame, Delta, Feedback, PrivateKeyRef, ResourceKey};
use tokio::sync::mpsc;

use crate::held::Held;
use crate::proxies::HANDOVER;
use crate::status::Statuses;

/// The xDS server of a cluster with the private keys that it joins in, and the statuses.
pub struct Relay {
    /// Serves the Envoys.
    pub distributor: Distributor,
    /// What a source of `ingest` fills.
    pub keys: Arc<KeyStore>,
    /// The status of every object and proxy.
    pub statuses: Arc<Statuses>,
    /// How long proxies keep what they have of a Gateway that moved to another controller.
    pub hold: Duration,
    held: Arc<Mutex<Held>>,
}

/// The source's private keys for the xDS server.
struct Keys(Arc<KeyStore>);

impl PrivateKeys for Keys {
    fn private_key(&self, key: &PrivateKeyRef) -> Option<Bytes> {
        self.0.private_key(key)
    }

    fn are_all_read(&self) -> bool {
        self.0.is_listed()
    }
}

impl Relay {
    /// `feedback` gets what the Envoys say. `hands_over`: a Gateway may move to a controller whose proxies take a while to
    /// be there, as in a cluster; until then ours serve on.
    pub fn new(
        options: Options,
        statuses: Statuses,
        feedback: mpsc::UnboundedSender<Feedback>,
        hands_over: bool,
    ) -> Relay {
        let keys = Arc::new(KeyStore::new());
        Relay {
            distributor: Distributor::new(options, Arc::new(Keys(Arc::clone(&keys))), feedback),
            keys,
            statuses: Arc::new(statuses),
            hold: if hands_over { HANDOVER * 2 } else { Duration::ZERO },
            held: Arc::default(),
        }
    }

    /// Takes a delta, in the order of revisions. `moved`: Gateways that are there, and not ours any more.
    pub fn publish(&self, delta: &Delta, moved: &[ResourceKey]) {
        // The proxies first: they are what people wait for.
        self.distribute(delta, moved);
        self.statuses.published(delta);
    }

    fn distribute(&self, delta: &Delta, moved: &[ResourceKey]) {
        let moved = if self.hold.is_zero() { &[] } else { moved };
        let mut held = self.held.lock().unwrap_or_else(PoisonError::into_inner);
        self.distributor.publish(&held.pass(delta, moved));
        for gateway in moved {
            let (held, distributor) = (Arc::clone(&self.held), self.distributor.clone());
            let (gateway, hold, since) = (gateway.clone(), self.hold, delta.revision);
            tokio::spawn(async move {
                tokio::time::sleep(hold).await;
                let mut held = held.lock().unwrap_or_else(PoisonError::into_inner);
                if let Some(delta) = held.release(&gateway, since) {
                    distributor.publish(&delta);
                }
            });
        }
    }

    /// Takes back what an Envoy said, with the objects that the translator blames for it.
    pub fn feedback(&self, feedback: &Feedback, blamed: &[Blame]) {
        self.statuses.feedback(feedback, blamed);
    }
}
