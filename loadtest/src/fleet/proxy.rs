//! A light proxy: one connection with one delta ADS stream, which ACKs all that comes.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context, bail};
use bytes::{Buf, BufMut, Bytes, BytesMut};
use envoy_types::pb::envoy::config::core::v3::Node;
use envoy_types::pb::envoy::service::discovery::v3::DeltaDiscoveryRequest as Request;
use h2::client::SendRequest;
use prost::Message;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::sync::watch;
use tokio_rustls::TlsConnector;

use super::subscriptions::{Response, Subscriptions};
use super::tally::{Owed, Shared, Tally, lock, millis_since, settle, unix_nanos};

const ADS: &str = "http://xds/envoy.service.discovery.v3.AggregatedDiscoveryService/DeltaAggregatedResources";
/// Envoy's default.
const WINDOW: u32 = 16 << 20;
/// Of a gRPC message: a flag and the length.
const PREFIX: usize = 5;

/// Where the proxies of a Gateway connect.
#[derive(Clone)]
pub(super) struct Server {
    pub(super) address: SocketAddr,
    pub(super) tls: Option<(TlsConnector, ServerName<'static>)>,
}

pub(super) struct Proxy {
    pub(super) id: String,
    pub(super) gateway: String,
    pub(super) server: Server,
    /// Those of its Gateway, until it has had them all.
    pub(super) lacks_routes: Option<usize>,
    pub(super) subscriptions: Subscriptions,
    pub(super) owed: Shared<Vec<Owed>>,
    pub(super) tally: Shared<Tally>,
}

impl Proxy {
    /// Is connected while `online` is true.
    pub(super) async fn run(mut self, mut online: watch::Receiver<bool>) {
        let mut failures = 0;
        while online.wait_for(|online| *online).await.is_ok() {
            tokio::select! {
                _ = online.changed() => failures = 0,
                Err(error) = Box::pin(self.connect()) => {
                    lock(&self.tally).retry("xDS", &error);
                    // As Envoy backs off: at random, up to twice as long each time.
                    let limit = 500 << failures.min(6);
                    failures += 1;
                    tokio::time::sleep(Duration::from_millis(unix_nanos() as u64 % limit)).await;
                }
            }
        }
    }

    async fn connect(&mut self) -> anyhow::Result<Infallible> {
        let stream = TcpStream::connect(self.server.address).await?;
        stream.set_nodelay(true)?;
        match self.server.tls.clone() {
            Some((tls, name)) => Box::pin(self.drive(tls.connect(name, stream).await?)).await,
            None => self.drive(stream).await,
        }
    }

    async fn drive(&mut self, stream: impl AsyncRead + AsyncWrite + Unpin) -> anyhow::Result<Infallible> {
        let mut builder = h2::client::Builder::new();
        builder.initial_window_size(WINDOW).initial_connection_window_size(WINDOW);
        let (client, connection) = builder.handshake(stream).await?;
        tokio::select! {
            biased;
            ended = connection => ended?,
            ended = self.talk(client) => return ended,
        }
        bail!("the connection was closed")
    }

    async fn talk(&mut self, client: SendRequest<Bytes>) -> anyhow::Result<Infallible> {
        let head = http::Request::post(ADS).header("content-type", "application/grpc");
        let head = head.header("authorization", format!("Bearer {}", self.gateway)).body(())?;
        let (answer, mut requests) = client.ready().await?.send_request(head, false)?;
        let mut opening = self.subscriptions.opening();
        opening[0].node = Some(Node { id: self.id.clone(), ..Node::default() });
        requests.send_data(framed(&opening), false)?;
        let (head, mut body) = answer.await?.into_parts();
        if let Some(message) = head.headers.get("grpc-message") {
            bail!("{}", message.to_str()?.replace("%20", " "));
        }
        let mut buffer = BytesMut::new();
        loop {
            let data = body.data().await.context("the stream ended")??;
            body.flow_control().release_capacity(data.len())?;
            buffer.extend_from_slice(&data);
            while let Some(message) = unframed(&mut buffer) {
                let (answers, resent) = self.subscriptions.take(Response::decode(message.clone())?)?;
                requests.send_data(framed(&answers), false)?;
                self.count(&message, resent);
            }
        }
    }

    fn count(&mut self, response: &[u8], resent: usize) {
        let settled = settle(&mut lock(&self.owed), response);
        let mut tally = lock(&self.tally);
        tally.loaded +=
            usize::from(self.lacks_routes.take_if(|routes| self.subscriptions.has_all(*routes)).is_some());
        tally.owed -= settled.len();
        tally.counts.acked.extend(settled.into_iter().map(millis_since));
        tally.counts.responses += 1;
        tally.counts.xds_bytes += response.len();
        tally.counts.resent_bytes += resent;
    }
}

fn framed(requests: &[Request]) -> Bytes {
    let mut bytes = Vec::new();
    for message in requests.iter().map(Message::encode_to_vec) {
        bytes.put_u8(0);
        bytes.put_u32(message.len() as u32);
        bytes.extend(message);
    }
    bytes.into()
}

fn unframed(buffer: &mut BytesMut) -> Option<Bytes> {
    let end = PREFIX + buffer.get(1..PREFIX)?.get_u32() as usize;
    (buffer.len() >= end).then(|| buffer.split_to(end).freeze().slice(PREFIX..))
}
