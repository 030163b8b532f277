//! The way to one distributor.

use std::error::Error;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use futures_util::{FutureExt, Stream};
use http::uri::PathAndQuery;
use hyper_util::rt::TokioIo;
use identity::{Credentials, Fleet};
use rustls::pki_types::ServerName;
use rustls::{CertificateError, ClientConfig};
use tokio::net::TcpStream;
use tokio_rustls::{TlsConnector, client::TlsStream};
use tonic::client::Grpc;
use tonic::transport::Endpoint;
use tonic::{Request, Response, Status, Streaming};
use tonic_prost::ProstCodec;

use crate::Message;
use crate::limits::{KEEPALIVE, KEEPALIVE_PATIENCE, Limits};

/// For the name, TCP and TLS together.
const CONNECT: Duration = Duration::from_secs(5);

/// The server is somebody else.
#[derive(Debug, thiserror::Error)]
#[error(
    "it is no distributor of fleet {0} ({1}): give the address of that fleet's hub, or a token or credentials of this one"
)]
struct Stranger(Arc<str>, CertificateError);

/// One connection, made by the first call and again by the first after it broke. Clones share it.
///
/// A call fails with `Unavailable` if the connection does, and with `Unauthenticated` if the server is no distributor
/// of the fleet. Calls have no deadline; a dead link ends them in about five seconds.
#[derive(Clone, Debug)]
pub struct Channel {
    address: Arc<str>,
    grpc: Grpc<tonic::transport::Channel>,
}

impl Channel {
    /// To `host:port` or `https://host:port`. Needs a Tokio runtime.
    pub fn new(address: &str, credentials: &Credentials) -> Channel {
        let newest = credentials.clone();
        Channel::with(address, credentials.fleet(), move || newest.client_tls())
    }

    /// The same for one who has no credentials yet, and trusts as `tls` does.
    pub fn anonymous(address: &str, fleet: &str, mut tls: ClientConfig) -> Channel {
        tls.alpn_protocols = vec![b"h2".to_vec()];
        let tls = Arc::new(tls);
        Channel::with(address, fleet, move || Arc::clone(&tls))
    }

    fn with(address: &str, fleet: &str, tls: impl Fn() -> Arc<ClientConfig> + Send + 'static) -> Channel {
        let address: Arc<str> = address.trim_start_matches("https://").trim_end_matches('/').into();
        let (to, fleet): (_, Arc<str>) = (Arc::clone(&address), fleet.into());
        let connector =
            tower::service_fn(move |_| connect(Arc::clone(&to), Arc::clone(&fleet), tls()).boxed());
        // TLS is the connector's; tonic is to add none.
        let channel = Endpoint::from_static("http://distributor")
            .connect_timeout(CONNECT)
            .initial_stream_window_size(Limits::HUB.window)
            .initial_connection_window_size(Limits::HUB.connection_window())
            .http2_keep_alive_interval(KEEPALIVE)
            .keep_alive_timeout(KEEPALIVE_PATIENCE)
            .keep_alive_while_idle(true)
            .connect_with_connector_lazy(connector);
        Channel { address, grpc: Grpc::new(channel).max_decoding_message_size(Limits::HUB.message) }
    }

    /// `host:port`.
    pub fn address(&self) -> &str {
        &self.address
    }

    /// Calls a method with one request and one answer.
    ///
    /// # Errors
    /// The server's, or those of the [`Channel`].
    pub async fn unary<Req: Message, Resp: Message>(
        &self,
        path: &'static str,
        request: Req,
    ) -> Result<Resp, Status> {
        let (mut grpc, path) = (self.ready().await?, PathAndQuery::from_static(path));
        self.explained(grpc.unary(Request::new(request), path, ProstCodec::default()).await)
    }

    /// Calls a method with a stream each way; resolves when the server's handler has given its stream.
    ///
    /// # Errors
    /// The server's, or those of the [`Channel`].
    pub fn streaming<Req: Message, Resp: Message>(
        &self,
        path: &'static str,
        requests: impl Stream<Item = Req> + Send + 'static,
    ) -> BoxFuture<'static, Result<Streaming<Resp>, Status>> {
        // Boxed here, so that callers need not prove a future `Send` that has the closures of their stream in it.
        let channel = self.clone();
        Box::pin(async move {
            let (mut grpc, path) = (channel.ready().await?, PathAndQuery::from_static(path));
            channel.explained(grpc.streaming(Request::new(requests), path, ProstCodec::default()).await)
        })
    }

    async fn ready(&self) -> Result<Grpc<tonic::transport::Channel>, Status> {
        let mut grpc = self.grpc.clone();
        grpc.ready().await.map_err(|error| self.failure(&error))?;
        Ok(grpc)
    }

    /// A status with a source was made on this side, of a failure of the connection.
    fn explained<T>(&self, answer: Result<Response<T>, Status>) -> Result<T, Status> {
        answer
            .map(Response::into_inner)
            .map_err(|status| status.source().map(|error| self.failure(error)).unwrap_or(status))
    }

    fn failure(&self, mut error: &(dyn Error + 'static)) -> Status {
        while let Some(cause) = error.source() {
            error = cause;
        }
        let sentence = format!("cannot speak to {}: {error}", self.address);
        if error.is::<Stranger>() { Status::unauthenticated(sentence) } else { Status::unavailable(sentence) }
    }
}

async fn connect(
    address: Arc<str>,
    fleet: Arc<str>,
    tls: Arc<ClientConfig>,
) -> Result<TokioIo<TlsStream<TcpStream>>, Box<dyn Error + Send + Sync>> {
    let name = ServerName::try_from(Fleet::distributor_name(&fleet))?;
    let stream = TcpStream::connect(&*address).await?;
    stream.set_nodelay(true)?;
    let error = match TlsConnector::from(tls).connect(name, stream).await {
        Ok(stream) => return Ok(TokioIo::new(stream)),
        Err(error) => error,
    };
    match error.get_ref().and_then(|error| error.downcast_ref()) {
        // What depends on a clock may pass.
        Some(rustls::Error::InvalidCertificate(why))
            if !matches!(
                why,
                CertificateError::ExpiredContext { .. } | CertificateError::NotValidYetContext { .. }
            ) =>
        {
            Err(Stranger(fleet, why.clone()).into())
        }
        _ => Err(error.into()),
    }
}
