//! The xDS server of one cluster, for as long as its agent's call lasts.

use std::convert::Infallible;
use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use distribute::{Listener, Options, PrivateKeys};
use identity::ServerKey;
use link::ClusterDelta;
use link::direct::{Offer, Order, Said, encode, server_name};
use proto::{Base, Delta, Feedback, PrivateKeyRef};
use rpc::{Caller, Status, Streaming};
use tokio::sync::{broadcast, mpsc, oneshot, watch};
use tokio::time::{Instant, sleep_until};

use super::pending::Pending;
use super::{Direct, Distributor, Door};

/// How long a replica may lack what is approved, or an agent not read, before proxies are sent elsewhere.
const PATIENCE: Duration = Duration::from_secs(3);
/// Deltas and approvals that wait for each other at most.
const PENDING: usize = 1024;
/// Bytes of an order.
const LARGEST: usize = 1 << 20;

type Answers = mpsc::Sender<Result<Vec<u8>, Status>>;

struct Delegation {
    server: distribute::Distributor,
    key: ServerKey,
    door: watch::Sender<Door>,
    pending: Pending,
    /// When it last served something, or owed nothing.
    level: Instant,
}

/// Proxies ask their agent for them.
struct NoKeys;

impl PrivateKeys for NoKeys {
    fn private_key(&self, _: &PrivateKeyRef) -> Option<Bytes> {
        None
    }
}

/// Serves the caller's proxies, and says why that has ended.
pub(super) async fn run(
    direct: &Direct,
    distributor: &Distributor,
    caller: &Caller,
    mut orders: Streaming<Vec<u8>>,
    answers: &Answers,
) -> Result<Infallible, Status> {
    let cluster = caller.principal.cluster().ok_or_else(|| unusable("the caller is no agent"))?;
    let (key, replicas) = (ServerKey::new().map_err(unusable)?, distributor.replica.status().members.len());
    answer(
        answers,
        encode(&Offer { replica: distributor.address.clone(), replicas, public_key: key.public() }),
    )
    .await?;
    let Order::Terms(terms) = next(&mut orders).await? else {
        return Err(unusable("it begins without terms"));
    };
    let tls = key.server(terms.chain, terms.authorities).map_err(unusable)?;
    let (tell, feedback) = mpsc::unbounded_channel();
    let options = Options { route_table_size: terms.route_table_size.max(1), ..Options::default() };
    let server = distribute::Distributor::new(options, Arc::new(NoKeys), tell);
    let ((connections, admitted), (_serving, ended)) = (mpsc::channel(16), oneshot::channel::<()>());
    let authenticator = Arc::clone(&direct.authenticator);
    tokio::spawn(
        server
            .clone()
            .serve(Listener::Admitted(admitted), authenticator, async { ended.await.unwrap_or(()) }),
    );
    let door = watch::Sender::new(Door { tls, connections, served: None, owed: None });
    direct.doors().insert(server_name(cluster), door.subscribe());
    let (whole, deltas) = distributor.state.lock(distributor.partition_of(cluster).0).watch(&cluster.0, &[]);
    let mut pending = Pending::default();
    whole.into_iter().for_each(|whole| pending.replicated(whole));
    let delegation = Delegation { server, key, door, pending, level: Instant::now() };
    tokio::select! {
        ended = delegation.follow(orders, deltas) => ended,
        ended = report(feedback, answers) => ended,
    }
}

impl Delegation {
    async fn follow(
        mut self,
        mut orders: Streaming<Vec<u8>>,
        mut deltas: broadcast::Receiver<Arc<ClusterDelta>>,
    ) -> Result<Infallible, Status> {
        let apart = || Status::unavailable("it does not have what the agent serves: see `fleetgate status`");
        while self.pending.len() < PENDING {
            let owes = self.pending.owed().is_some();
            tokio::select! {
                order = next(&mut orders) => match order? {
                    Order::Approval(approval) => self.pending.approved(approval),
                    Order::Terms(terms) => {
                        let tls = self.key.server(terms.chain, terms.authorities).map_err(unusable)?;
                        self.door.send_modify(|door| door.tls = tls);
                    }
                },
                delta = deltas.recv() => self.pending.replicated(Arc::unwrap_or_clone(delta.map_err(|_| apart())?)),
                () = self.door.closed() => return Err(Status::aborted("another replica of the agent delegates now")),
                () = sleep_until(self.level + PATIENCE), if owes => break,
            }
            if self.serve()? || !owes {
                self.level = Instant::now();
            }
            self.door.send_modify(|door| door.owed = self.pending.owed());
        }
        Err(apart())
    }

    /// True if there was something to serve. Revisions are the agent's, so those of the feedback are, too.
    fn serve(&mut self) -> Result<bool, Status> {
        let Some((delta, approval)) = self.pending.take() else { return Ok(false) };
        let base = if delta.replaces_all() { Base::Nothing } else { Base::default() };
        let Delta { observed_unix_nanos, puts, removes, reports, .. } = delta.decoded().map_err(unusable)?;
        let revision = approval.revision;
        let delta = Delta { revision, base, observed_unix_nanos, puts, removes, reports, ..Delta::default() };
        self.server.apply(&delta).map_err(unusable)?;
        approval.gateways.iter().for_each(|gateway| self.server.advance(gateway, revision));
        self.door.send_modify(|door| door.served = Some(revision));
        Ok(true)
    }
}

async fn report(
    mut feedback: mpsc::UnboundedReceiver<Feedback>,
    answers: &Answers,
) -> Result<Infallible, Status> {
    while let Some(feedback) = feedback.recv().await {
        answer(answers, encode(&Said(feedback))).await?;
    }
    Err(Status::unavailable("its xDS server has ended"))
}

async fn answer(answers: &Answers, json: Vec<u8>) -> Result<(), Status> {
    answers.send_timeout(Ok(json), PATIENCE).await.map_err(|_| Status::cancelled("the agent does not read"))
}

async fn next(orders: &mut Streaming<Vec<u8>>) -> Result<Order, Status> {
    let json = orders.message().await?.ok_or_else(|| Status::cancelled("the agent has ended the call"))?;
    if json.len() > LARGEST {
        return Err(Status::resource_exhausted(format!(
            "an order has more than {LARGEST} bytes: delegate anew"
        )));
    }
    serde_json::from_slice(&json).map_err(unusable)
}

fn unusable(error: impl Display) -> Status {
    Status::invalid_argument(format!(
        "the delegation cannot be used: {error}; run one version in hub and agent"
    ))
}
