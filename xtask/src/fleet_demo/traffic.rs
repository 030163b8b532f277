//! Requests through a cluster's Gateway.

use std::time::Duration;

use serde_json::Value;

use super::Cluster;
use crate::Outcome;

/// The address of the Gateway.
pub(super) fn address(cluster: &Cluster) -> Outcome<String> {
    let address =
        cluster.shell("kubectl get gateway quickstart -o jsonpath='{.status.addresses[0].value}'")?;
    if address.is_empty() { Err("the Gateway has no address".to_owned()) } else { Ok(address) }
}

/// What the backend saw of one request.
pub(super) fn get(cluster: &Cluster, address: &str) -> Outcome<Value> {
    let body =
        cluster.shell(&format!("curl -sS --fail --noproxy '*' --max-time 60 http://{address}/hello"))?;
    serde_json::from_str(&body).map_err(|_| format!("the answer is not the backend's: {body}"))
}

/// Sends requests for as long as the work takes; how many. One that fails is an error.
pub(super) fn during(cluster: &Cluster, work: impl FnOnce() -> Outcome + Send) -> Outcome<usize> {
    // The backends have no probe, so one may be an endpoint before it listens.
    cluster.until("both backends", || {
        let pods = cluster
            .shell("kubectl get pods -l app=quickstart-echo -o jsonpath='{.items[*].status.podIP}'")?;
        let (one, other) = pods.split_once(' ').ok_or("there are not two")?;
        get(cluster, &format!("{one}:3000")).and_then(|_| get(cluster, &format!("{other}:3000")))
    })?;
    let address = address(cluster)?;
    let (mut count, mut failures) = (0, Vec::new());
    std::thread::scope(|scope| {
        let work = scope.spawn(work);
        while !work.is_finished() {
            count += 1;
            failures.extend(get(cluster, &address).err());
            std::thread::sleep(Duration::from_millis(20));
        }
        work.join().map_err(|_| "the demo has a bug")?
    })?;
    failures
        .first()
        .map_or(Ok(count), |first| Err(format!("{} of {count} requests failed; {first}", failures.len())))
}
