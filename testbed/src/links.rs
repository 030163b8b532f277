//! Links between the clusters of a bed: each reaches the pods and the node of each other.

use std::process::Command;

use anyhow::{Context, ensure};

use crate::bed::ClusterDir;

/// Makes those that are missing. In each cluster, the link to cluster K is `toK`.
///
/// # Errors
/// If a cluster does not run, or `ip` fails.
pub(crate) fn connect(clusters: &[ClusterDir]) -> anyhow::Result<()> {
    for (place, one) in clusters.iter().enumerate() {
        clusters[..place].iter().try_for_each(|other| link(one, other))?;
    }
    Ok(())
}

fn link(one: &ClusterDir, other: &ClusterDir) -> anyhow::Result<()> {
    let (there, back) = (format!("to{}", other.plan()?.number), format!("to{}", one.plan()?.number));
    let ends = [(one, &there, other), (other, &back, one)];
    if ends.iter().all(|(near, name, _)| ip(near, &format!("link show {name}")).is_ok()) {
        return Ok(());
    }
    for (near, name, _) in ends {
        // That of a cluster which has ended lingers for a moment.
        let _ = ip(near, &format!("link delete {name}"));
    }
    ip(one, &format!("link add {there} type veth peer name {back} netns {}", other.running()?.init.pid))?;
    for (near, name, far) in ends {
        let (source, pods, node) =
            (near.plan()?.node_address(), far.plan()?.pod_cidr(), far.plan()?.node_address());
        ip(near, &format!("address add {source}/32 dev {name}"))?;
        ip(near, &format!("link set {name} up"))?;
        ip(near, &format!("route add {pods} via {node} dev {name} onlink"))?;
    }
    Ok(())
}

fn ip(cluster: &ClusterDir, line: &str) -> anyhow::Result<()> {
    let target = format!("--target={}", cluster.running()?.init.pid);
    let output = Command::new("nsenter").args([&target, "--net", "ip"]).args(line.split(' ')).output();
    let output = output.context("cannot run nsenter (of util-linux)")?;
    ensure!(output.status.success(), "`ip {line}` failed: {}", String::from_utf8_lossy(&output.stderr));
    Ok(())
}
