//! Who translates the log: this process, or the hub of a fleet.

use std::sync::Arc;

use agent::Statuses;
use futures_util::future::{BoxFuture, FutureExt};
use link::{Heartbeat, Settings};
use proto::{Event, Feedback};
use shard::{Batch, Translator};
use store::{EventLog, FileSnapshots};
use tokio::sync::mpsc;
use uplink::{Hub, Uplink};

use super::outputs::Wired;
use crate::args::Member;
use crate::state_dir::StateDir;

/// Takes batches of the log, and gives the relay deltas and blame.
pub(super) enum Translating {
    /// `standalone`
    Here(Box<Translator>),
    /// `agent`, with the state that its log had at the start.
    InHub(Box<Uplink>, Vec<Event>),
}

impl Translating {
    /// Brings the relay to where the log ends.
    pub(super) async fn restore(
        member: Option<&Member>,
        (state, log): (&StateDir, Arc<dyn EventLog>),
        env: translate::Env,
        options: shard::Options,
        outputs: Arc<Wired>,
    ) -> Result<Translating, store::Error> {
        let Some(member) = member else {
            let snapshots = Arc::new(FileSnapshots::open(&state.join("snapshot"))?);
            return Ok(Translating::Here(Box::new(
                Translator::restore(log, snapshots, env, options, outputs).await?,
            )));
        };
        uplink::describe_metrics();
        let (settings, last_good) = (Settings { env }, state.join("last-good"));
        let options =
            uplink::Options { settings, island_after: member.island_after, last_good, log: options };
        let (uplink, objects) = Uplink::restore(log, options, outputs).await?;
        Ok(Translating::InHub(Box::new(uplink), objects))
    }

    /// Events that fold to the restored state.
    pub(super) fn objects(&self) -> Box<dyn Iterator<Item = &Event> + '_> {
        match self {
            Translating::Here(translator) => Box::new(translator.objects()),
            Translating::InHub(_, objects) => Box::new(objects.iter()),
        }
    }

    /// Runs until nobody sends batches any more.
    pub(super) fn run(
        self,
        joined: Option<BoxFuture<'static, Hub>>,
        direct: Option<uplink::Direct>,
        statuses: Arc<Statuses>,
        batches: mpsc::Receiver<Batch>,
        mut feedback: mpsc::UnboundedReceiver<Feedback>,
    ) -> BoxFuture<'static, ()> {
        match self {
            Translating::Here(translator) => Box::pin(translator.run(batches, feedback)),
            Translating::InHub(mut uplink, _) => {
                let joined = joined.unwrap_or_else(|| Box::pin(std::future::pending())).shared();
                if let Some(direct) = direct {
                    feedback = uplink.delegate(direct, joined.clone(), feedback);
                }
                let seen = move || Heartbeat {
                    proxies: statuses.proxies(),
                    gateways: statuses.gateways(),
                    ..Heartbeat::default()
                };
                Box::pin(uplink.run(joined, seen, batches, feedback))
            }
        }
    }
}
