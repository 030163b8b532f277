//! Methods by path, each with who may call it.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;

use futures_util::future::{BoxFuture, ready};
use futures_util::{FutureExt, Stream, TryFutureExt};
use hyper::body::Incoming;
use identity::{KeyId, Principal};
use tokio::net::TcpStream;
use tokio_rustls::StartHandshake;
use tonic::server::Grpc;
use tonic::{Request, Response, Status, Streaming};
use tonic_prost::ProstCodec;
use tower::service_fn;

use crate::Message;
use crate::limits::Limits;

type Call = http::Request<Incoming>;
type Answer = BoxFuture<'static, http::Response<tonic::body::Body>>;
type Admission = BoxFuture<'static, std::io::Result<()>>;
type Host = Arc<dyn Fn(StartHandshake<TcpStream>) -> Admission + Send + Sync>;
type Method = Arc<dyn Fn(Option<&Caller>, Call) -> Answer + Send + Sync>;

/// Who calls, by the verified certificate of the connection.
#[derive(Clone, Debug)]
pub struct Caller {
    /// Who the certificate is for.
    pub principal: Principal,
    /// Its key.
    pub key: KeyId,
    /// Where the connection comes from.
    pub address: SocketAddr,
}

/// The methods of a server. Who may call one is checked before a byte of the request is read.
#[derive(Clone, Default)]
pub struct Router {
    methods: HashMap<&'static str, Method>,
    guests: Option<(&'static str, Host)>,
}

impl Router {
    /// One without methods.
    pub fn new() -> Router {
        Router::default()
    }

    /// Adds a method with one request and one answer, for those who `may`.
    #[must_use]
    pub fn unary<Req: Message, Resp: Message, F>(
        self,
        path: &'static str,
        may: fn(&Principal) -> bool,
        handler: impl Fn(Caller, Req) -> F + Send + Sync + 'static,
    ) -> Router
    where
        F: Future<Output = Result<Resp, Status>> + Send + 'static,
    {
        let handler = Arc::new(handler);
        self.guarded(path, may, move |caller, call| {
            let (handler, mut grpc) = (Arc::clone(&handler), grpc::<Req, Resp>(Some(&caller.principal)));
            let service = service_fn(move |request: Request<Req>| {
                handler(caller.clone(), request.into_inner()).map_ok(Response::new).boxed()
            });
            async move { grpc.unary(service, call).await }.boxed()
        })
    }

    /// Adds a method with a stream each way, for those who `may`.
    #[must_use]
    pub fn streaming<Req: Message, Resp: Message, F, S>(
        self,
        path: &'static str,
        may: fn(&Principal) -> bool,
        handler: impl Fn(Caller, Streaming<Req>) -> F + Send + Sync + 'static,
    ) -> Router
    where
        F: Future<Output = Result<S, Status>> + Send + 'static,
        S: Stream<Item = Result<Resp, Status>> + Send + 'static,
    {
        let handler = Arc::new(handler);
        self.guarded(path, may, move |caller, call| {
            let (handler, mut grpc) = (Arc::clone(&handler), grpc::<Req, Resp>(Some(&caller.principal)));
            let service = service_fn(move |request: Request<Streaming<Req>>| {
                handler(caller.clone(), request.into_inner()).map_ok(Response::new).boxed()
            });
            async move { grpc.streaming(service, call).await }.boxed()
        })
    }

    /// Adds a unary method that needs no certificate. Its request has 4 KiB at most.
    #[must_use]
    pub fn anonymous<Req: Message, Resp: Message, F>(
        mut self,
        path: &'static str,
        handler: impl Fn(Req) -> F + Send + Sync + 'static,
    ) -> Router
    where
        F: Future<Output = Result<Resp, Status>> + Send + 'static,
    {
        let handler = Arc::new(handler);
        let method = move |_: Option<&Caller>, call: Call| {
            let handler = Arc::clone(&handler);
            let service = service_fn(move |request: Request<Req>| {
                handler(request.into_inner()).map_ok(Response::new).boxed()
            });
            async move { grpc::<Req, Resp>(None).unary(service, call).await }.boxed()
        };
        self.methods.insert(path, Arc::new(method));
        self
    }

    /// Leaves connections whose TLS server name ends with `domain` to `host`, before the handshake. They reach no
    /// method, and count as unknown until `host` is done.
    #[must_use]
    pub fn guests(
        self,
        domain: &'static str,
        host: impl Fn(StartHandshake<TcpStream>) -> Admission + Send + Sync + 'static,
    ) -> Router {
        Router { guests: Some((domain, Arc::new(host))), ..self }
    }

    pub(crate) fn host_of(&self, hello: &StartHandshake<TcpStream>) -> Option<&Host> {
        let (domain, host) = self.guests.as_ref()?;
        hello.client_hello().server_name()?.ends_with(domain).then_some(host)
    }

    fn guarded(
        mut self,
        path: &'static str,
        may: fn(&Principal) -> bool,
        method: impl Fn(Caller, Call) -> Answer + Send + Sync + 'static,
    ) -> Router {
        let method = move |caller: Option<&Caller>, call| match caller {
            Some(caller) if may(&caller.principal) => method(caller.clone(), call),
            Some(Caller { principal, .. }) => refuse(Status::permission_denied(format!(
                "{principal} may not call {path}: give --credentials of the role that does"
            ))),
            None => refuse(Status::unauthenticated(format!("{path} needs a certificate of this fleet"))),
        };
        self.methods.insert(path, Arc::new(method));
        self
    }

    pub(crate) fn answer(&self, caller: Option<&Caller>, call: Call) -> Answer {
        match self.methods.get(call.uri().path()) {
            Some(method) => method(caller, call),
            None => {
                refuse(Status::unimplemented("this distributor has no such method: upgrade the hub first"))
            }
        }
    }
}

fn grpc<Req: Message, Resp: Message>(principal: Option<&Principal>) -> Grpc<ProstCodec<Resp, Req>> {
    Grpc::new(ProstCodec::default())
        .max_decoding_message_size(Limits::of(principal).message)
        .max_encoding_message_size(Limits::HUB.message)
}

fn refuse(status: Status) -> Answer {
    ready(status.into_http()).boxed()
}
