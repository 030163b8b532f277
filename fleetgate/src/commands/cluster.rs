//! `fleetgate cluster join`, `list` and `remove`.

use identity::Credentials;
use join::{Cluster, Operator};

use super::{print, table};
use crate::args::{ClusterCommand, HubAccess};

pub(super) async fn run(command: ClusterCommand) -> anyhow::Result<()> {
    match command {
        ClusterCommand::Join { name, ttl, access } => {
            print(&format!("{}\n", operator(&access)?.invite(&name, ttl).await?))
        }
        ClusterCommand::List(access) => {
            let mut rows = vec![["NAME", "STATE", "SINCE"].map(str::to_owned).to_vec()];
            rows.extend(operator(&access)?.list().await?.iter().map(row));
            print(&table::align(&rows))
        }
        ClusterCommand::Remove { name, access } => {
            operator(&access)?.remove(&name).await?;
            print(&format!("cluster {name} is removed: distributors refuse it now, NATS within an hour\n"))
        }
    }
}

fn operator(access: &HubAccess) -> anyhow::Result<Operator> {
    Ok(Operator::new(&access.hub, &Credentials::open(&access.credentials)?))
}

fn row(cluster: &Cluster) -> Vec<String> {
    let since = agent::time::rfc3339(cluster.since.cast_signed().saturating_mul(1_000_000_000));
    vec![cluster.name.clone(), format!("{:?}", cluster.standing()), since]
}
