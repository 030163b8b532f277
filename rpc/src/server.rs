//! Connections: accepted, asked who they are, served.

use std::convert::Infallible;
use std::io;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use distribute::{Gate, Seat, origin};
use futures_util::FutureExt;
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use identity::{Credentials, KeyId, Principal};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio_rustls::LazyConfigAcceptor;

use crate::limits::{HEADERS, KEEPALIVE, KEEPALIVE_PATIENCE, Limits, UNKNOWN, UNKNOWN_PATIENCE};
use crate::{Caller, Router};

/// After the kernel had no descriptor for another connection.
const PAUSE: Duration = Duration::from_millis(250);

/// Serves until `shutdown`, then closes all connections: callers go to another replica.
pub async fn serve(
    listener: TcpListener,
    credentials: Credentials,
    router: Router,
    shutdown: impl Future<Output = ()>,
) {
    let (gate, router) = (Gate::new(UNKNOWN, "fleetgate_rpc_unknown_connections"), Arc::new(router));
    let (mut connections, mut shutdown) = (JoinSet::new(), pin!(shutdown));
    loop {
        let accepted = tokio::select! {
            () = &mut shutdown => return connections.shutdown().await,
            Some(_) = connections.join_next() => continue,
            accepted = listener.accept() => accepted,
        };
        match accepted {
            Ok((stream, address)) => {
                let (seat, credentials, router) =
                    (gate.enter(origin(address)), credentials.clone(), Arc::clone(&router));
                connections.spawn(async move {
                    let ended = tokio::select! {
                        ended = exchange(stream, &seat, &credentials, router) => ended,
                        why = seat.unwelcome(UNKNOWN_PATIENCE) => Err(io::Error::other(format!("{why:?}"))),
                    };
                    seat.leave();
                    if let Err(error) = ended {
                        tracing::debug!("the connection of {address} ended: {error}");
                    }
                });
            }
            Err(error) if error.kind() == io::ErrorKind::ConnectionAborted => {}
            Err(error) => {
                tracing::warn!("connections cannot be accepted: {error}; raise the limit of open files");
                gate.make_room();
                tokio::time::sleep(PAUSE).await;
            }
        }
    }
}

async fn exchange(
    stream: TcpStream,
    seat: &Arc<Seat>,
    credentials: &Credentials,
    router: Arc<Router>,
) -> io::Result<()> {
    stream.set_nodelay(true)?;
    let address = stream.peer_addr()?;
    let hello = LazyConfigAcceptor::new(rustls::server::Acceptor::default(), stream).await?;
    if let Some(host) = router.host_of(&hello) {
        return host(hello).await;
    }
    let stream = hello.into_stream(credentials.server_tls()).await?;
    let caller = stream.get_ref().1.peer_certificates().and_then(<[_]>::first).and_then(|leaf| {
        Some(Caller {
            principal: Principal::of(leaf, credentials.fleet())?,
            key: KeyId::of_certificate(leaf)?,
            address,
        })
    });
    let _known = caller.is_some().then(|| seat.known());
    let limits = Limits::of(caller.as_ref().map(|caller| &caller.principal));
    let service =
        service_fn(move |call| router.answer(caller.as_ref(), call).map(Ok::<_, Infallible>).boxed());
    let connection = hyper::server::conn::http2::Builder::new(TokioExecutor::new())
        .timer(TokioTimer::new())
        .max_concurrent_streams(limits.calls)
        .initial_stream_window_size(limits.window)
        .initial_connection_window_size(limits.connection_window())
        .max_header_list_size(HEADERS)
        .max_pending_accept_reset_streams(limits.calls as usize)
        .keep_alive_interval(KEEPALIVE)
        .keep_alive_timeout(KEEPALIVE_PATIENCE)
        .serve_connection(TokioIo::new(stream), service);
    connection.await.map_err(io::Error::other)
}
