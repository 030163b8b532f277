//! The admin endpoint: plain HTTP on the loopback interface.

mod answer;
mod bounds;
mod connections;
pub(crate) mod events;
mod hints;
pub(crate) mod resources;
mod tail;

use std::borrow::Cow;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use agent::{Peers, Statuses};
use anyhow::Context;
use http::{Method, Request, Response, StatusCode};
use hyper::body::Incoming;
use metrics_exporter_prometheus::PrometheusHandle;
use proto::Revision;
use store::EventLog;
use tokio::net::TcpListener;

use answer::{Body, json, text};
pub(crate) use bounds::Bounds;
use bounds::held;
pub(crate) use connections::Aside;
pub(crate) use tail::Tail;

/// What the endpoint shows.
pub(crate) struct Admin {
    /// Statuses and readiness.
    pub(crate) statuses: Arc<Statuses>,
    /// Events, and older states.
    pub(crate) log: Arc<dyn EventLog>,
    /// To translate older states.
    pub(crate) env: translate::Env,
    /// Metrics.
    pub(crate) prometheus: PrometheusHandle,
    /// The other replicas, where there can be some.
    pub(crate) peers: Option<Arc<Peers>>,
    /// Directory of the log, for its size.
    pub(crate) log_dir: PathBuf,
    /// Answers under way.
    pub(crate) bounds: Bounds,
    /// For those who follow the log.
    pub(crate) tail: Tail,
}

/// Binds the endpoint.
///
/// # Errors
/// If the address is in use or not ours.
pub(crate) async fn bind(address: SocketAddr) -> anyhow::Result<TcpListener> {
    TcpListener::bind(address).await.with_context(|| {
        format!("cannot serve the admin endpoint at {address}: free it or choose another with --admin")
    })
}

/// Serves all of it until it is dropped. `listener` may belong to another runtime.
pub(crate) async fn serve(listener: std::net::TcpListener, admin: Arc<Admin>) {
    tokio::spawn(admin.tail.clone().run(Arc::clone(&admin.log)));
    connections::accept(listener, move |request| {
        let admin = Arc::clone(&admin);
        async move { route(&admin, &request).await }
    })
    .await;
}

/// Serves what probes and scrapers may know, from whatever host they ask, until it is dropped.
/// `missing` says what keeps the process from being ready.
pub(crate) async fn serve_health(
    listener: std::net::TcpListener,
    prometheus: PrometheusHandle,
    log_dir: PathBuf,
    missing: impl Fn() -> Vec<String> + Send + Sync + 'static,
) {
    let shared = Arc::new((prometheus, log_dir, missing, Bounds::default()));
    connections::accept(listener, move |request| {
        let shared = Arc::clone(&shared);
        async move {
            let (prometheus, log_dir, missing, bounds) = &*shared;
            match request.uri().path() {
                _ if !is_get(&request) => text(StatusCode::METHOD_NOT_ALLOWED, ONLY_GET),
                "/livez" => text(StatusCode::OK, "ok\n"),
                "/readyz" => ready(&missing()),
                "/metrics" => match bounds.large().await {
                    Ok(place) => held(metrics(prometheus, log_dir), place),
                    Err(refused) => refused,
                },
                path => text(
                    StatusCode::NOT_FOUND,
                    format!("no {path} here: ask for /livez, /readyz or /metrics\n"),
                ),
            }
        }
    })
    .await;
}

async fn route(admin: &Admin, request: &Request<Incoming>) -> Response<Body> {
    if !is_local(request) {
        return text(StatusCode::FORBIDDEN, "ask for localhost or a loopback address\n");
    }
    if !is_get(request) {
        return text(StatusCode::METHOD_NOT_ALLOWED, ONLY_GET);
    }
    let query = Query(request.uri().query().unwrap_or_default());
    match request.uri().path() {
        "/" => text(StatusCode::OK, INDEX),
        "/livez" => text(StatusCode::OK, "ok\n"),
        "/readyz" => ready(&admin.statuses.missing()),
        "/log" => events::answer(admin, &query).await,
        "/metrics" | "/status" | "/hints" | "/deltas" | "/resources" => match admin.bounds.large().await {
            Ok(place) => held(large(admin, request.uri().path(), &query).await, place),
            Err(refused) => refused,
        },
        path => text(StatusCode::NOT_FOUND, format!("no {path} here\n{INDEX}")),
    }
}

async fn large(admin: &Admin, path: &str, query: &Query<'_>) -> Response<Body> {
    match path {
        "/metrics" => metrics(&admin.prometheus, &admin.log_dir),
        "/status" => match &admin.peers {
            Some(peers) => json(&peers.all(&admin.statuses).await),
            None => json(&admin.statuses.to_json()),
        },
        "/hints" => hints::answer(admin).await,
        "/deltas" => match query.revision("since") {
            Ok(since) => json(&admin.statuses.recent(since.unwrap_or(Revision::NONE))),
            Err(problem) => text(StatusCode::BAD_REQUEST, problem),
        },
        _ => resources::answer(admin, query).await,
    }
}

fn metrics(prometheus: &PrometheusHandle, log_dir: &Path) -> Response<Body> {
    crate::metrics::sample(log_dir);
    text(StatusCode::OK, prometheus.render())
}

fn is_get(request: &Request<Incoming>) -> bool {
    request.method() == Method::GET || request.method() == Method::HEAD
}

const ONLY_GET: &str = "only GET is known here\n";
const INDEX: &str = "/readyz     200 once all is live
/livez      200
/metrics    Prometheus
/status     objects with their conditions, proxies, faults
/hints      what no condition says: parents that are not there, Services without endpoints, shadowed rules
/deltas     ?since=REV: summaries of the last deltas
/log        ?since=REV&follow=1: events as JSON lines
/resources  ?gateway=NS/NAME&revision=REV: xDS resources
";

/// A page in a browser must not read this by giving its own name our address.
fn is_local(request: &Request<Incoming>) -> bool {
    let host = request.headers().get(http::header::HOST).and_then(|host| host.to_str().ok());
    let Some(host) = host else { return true };
    let name = match host.parse::<http::uri::Authority>() {
        Ok(authority) => authority.host().trim_matches(['[', ']']).to_owned(),
        Err(_) => return false,
    };
    name == "localhost" || name.parse::<std::net::IpAddr>().is_ok_and(|ip| ip.is_loopback())
}

fn ready(missing: &[String]) -> Response<Body> {
    if missing.is_empty() {
        return text(StatusCode::OK, "ready\n");
    }
    text(StatusCode::SERVICE_UNAVAILABLE, missing.join("\n") + "\n")
}

/// The part of an address after `?`.
struct Query<'a>(&'a str);

impl<'a> Query<'a> {
    fn get(&self, name: &str) -> Option<Cow<'a, str>> {
        form_urlencoded::parse(self.0.as_bytes()).find(|(key, _)| key == name).map(|(_, value)| value)
    }

    fn revision(&self, name: &str) -> Result<Option<Revision>, String> {
        let number = |text: Cow<'a, str>| {
            text.parse()
                .map(Revision)
                .map_err(|_| format!("{name}={text} is not a revision: write a number\n"))
        };
        self.get(name).map(number).transpose()
    }
}

#[cfg(test)]
mod tests {
    use proto::Revision;

    use super::Query;

    #[test]
    fn a_query_has_values_by_name() {
        let query = Query("since=12&follow=1&x&gateway=a%2Fb");
        assert_eq!(query.revision("since"), Ok(Some(Revision(12))));
        assert_eq!(query.get("follow").as_deref(), Some("1"));
        assert_eq!(query.get("gateway").as_deref(), Some("a/b"));
        assert_eq!(query.revision("until"), Ok(None));
        assert!(Query("since=x").revision("since").unwrap_err().contains("number"));
    }
}
