//! `fleetgate hub init`.

use std::path::PathBuf;

use anyhow::{Context, ensure};
use identity::{Files, Fleet, Hub, PARTS};
use join::Location;

use crate::args::Init;

pub(super) async fn run(args: Init) -> anyhow::Result<()> {
    let read = |path: PathBuf| {
        std::fs::read_to_string(&path).with_context(|| format!("cannot read {}", path.display()))
    };
    let authority = args.ca_cert.map(read).transpose()?.zip(args.ca_key.map(read).transpose()?);
    let hub = Hub {
        fleet: args.fleet,
        partitions: args.partitions,
        authority,
        nats_names: args.nats_names,
        ..Hub::default()
    };
    let (Fleet { id, partitions, .. }, place) = match (args.dir, args.secrets.unwrap_or_default()) {
        (Some(dir), _) => (hub.init(&dir)?, format!("{}/", dir.display())),
        (None, prefix) => (secrets(&hub, args.namespace, &prefix).await?, format!("Secrets {prefix}-")),
    };
    super::print(&format!("fleet {id}, {partitions} partitions: {place}{{{}}}\n", PARTS.join(",")))
}

async fn secrets(hub: &Hub, namespace: Option<String>, prefix: &str) -> anyhow::Result<Fleet> {
    let client = kube::Client::try_from(crate::kubernetes::configuration(None, None).await?)?;
    let namespace = namespace.unwrap_or_else(|| client.default_namespace().to_owned());
    let locations =
        PARTS.map(|part| Location::secret(client.clone(), &namespace, &format!("{prefix}-{part}")));
    let mut old: [Files; 4] = Default::default();
    for (files, location) in old.iter_mut().zip(&locations) {
        *files = location.read().await?;
    }
    let new = hub.complete(old.clone())?;
    for ((location, old), new) in locations.iter().zip(&old).zip(&new) {
        if old.0.is_empty() {
            ensure!(
                location.create(new).await?,
                "somebody else made {location}: run this again, or delete it if it is empty"
            );
        } else if old != new {
            location.write(new).await?;
        }
    }
    Ok(Fleet::of(&new[0])?)
}
