//! The call to one distributor.

use std::convert::Infallible;
use std::fmt::Display;
use std::time::Duration;

use futures_util::stream;
use link::direct::{DELEGATE, Offer, Order, Said, Terms, encode, server_name};
use rpc::{Channel, Status, Streaming};
use tokio::sync::mpsc;
use tokio::time::{interval, timeout};

use super::roster::Server;
use super::{Delegator, Heard};

const OPENING: Duration = Duration::from_secs(5);
/// An authority that has changed counts at the distributors after this.
const RENEWAL: Duration = Duration::from_secs(30);
/// Of the certificate of a distributor.
const VALID: Duration = Duration::from_secs(24 * 60 * 60);

/// A call that the distributor has answered. It serves nothing yet.
pub(super) struct Call {
    pub(super) offer: Offer,
    orders: mpsc::Sender<Vec<u8>>,
    answers: Streaming<Vec<u8>>,
}

/// Says that a server is lost, however its call ends.
struct Farewell<'a>(Server, &'a mpsc::UnboundedSender<Heard>);

impl Drop for Farewell<'_> {
    fn drop(&mut self) {
        let _ = self.1.send(Heard::Lost(self.0));
    }
}

impl Call {
    pub(super) async fn open(channel: Channel) -> Result<Call, Status> {
        let (orders, mut unsent) = mpsc::channel(16);
        let calling = channel.streaming(DELEGATE, stream::poll_fn(move |cx| unsent.poll_recv(cx)));
        let opening = async {
            let mut answers = calling.await?;
            let offer = serde_json::from_slice(&next(&mut answers).await?).map_err(ended)?;
            Ok(Call { offer, orders, answers })
        };
        timeout(OPENING, opening)
            .await
            .map_err(|_| ended(format!("{} does not answer", channel.address())))?
    }

    /// Has the distributor serve, and says why that has ended.
    pub(super) async fn delegate(mut self, by: &Delegator, server: Server) -> Result<Infallible, Status> {
        let followed = by.approvals.follow().filter(|_| by.may_delegate());
        let (newest, mut approvals) = followed.ok_or_else(|| ended("the relay serves alone for now"))?;
        let (mut first, mut renewal, _farewell) =
            (Some(newest), interval(RENEWAL), Farewell(server, &by.heard));
        renewal.reset();
        let mut order = terms(by, &self.offer)?;
        loop {
            self.orders.send(encode(&order)).await.map_err(ended)?;
            order = loop {
                if let Some(first) = first.take() {
                    break Order::Approval(first);
                }
                tokio::select! {
                    _ = renewal.tick() => break terms(by, &self.offer)?,
                    approval = approvals.recv() => break Order::Approval(approval.map_err(ended)?),
                    json = next(&mut self.answers) => {
                        let Said(feedback) = serde_json::from_slice(&json?).map_err(ended)?;
                        by.heard.send(Heard::Said(server, feedback)).map_err(ended)?;
                    }
                }
            };
        }
    }
}

fn terms(by: &Delegator, offer: &Offer) -> Result<Order, Status> {
    let authority = (by.direct.authority)();
    Ok(Order::Terms(Terms {
        chain: authority.vouch(&server_name(&by.hub.cluster), &offer.public_key, VALID).map_err(ended)?,
        authorities: authority.trusted().to_owned(),
        route_table_size: by.direct.route_table_size,
    }))
}

async fn next(answers: &mut Streaming<Vec<u8>>) -> Result<Vec<u8>, Status> {
    answers.message().await?.ok_or_else(|| ended("the distributor has ended the call"))
}

fn ended(why: impl Display) -> Status {
    Status::unavailable(why.to_string())
}
