//! Making a fleet, and letting clusters in.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use identity::{cluster_name, dns_label};
use proto::ClusterId;

use super::HubAccess;

#[derive(Debug, Subcommand)]
pub(crate) enum HubCommand {
    /// Make the credentials of a hub; run again, it adds what is missing and renews what is due
    Init(Init),
    /// Take a distributor out of the Raft groups
    RemoveReplica {
        /// Its address, as `fleetgate status` shows it
        address: String,
        #[command(flatten)]
        access: HubAccess,
    },
}

#[derive(Args, Debug)]
#[command(after_help = "Examples:
  fleetgate hub init --dir ./hub
  fleetgate hub init --secrets fleetgate-hub --namespace fleetgate-hub")]
pub(crate) struct Init {
    /// Write DIR/distributor, DIR/translator, DIR/operator and DIR/nats
    #[arg(long, value_name = "DIR", required_unless_present = "secrets", conflicts_with = "secrets")]
    pub(crate) dir: Option<PathBuf>,
    /// Write the Secrets PREFIX-distributor and so on, in the cluster of $KUBECONFIG or of this pod
    #[arg(long, value_name = "PREFIX")]
    pub(crate) secrets: Option<String>,
    /// The namespace of the Secrets [default: that of the context, or of this pod]
    #[arg(long, value_name = "NS", conflicts_with = "dir")]
    pub(crate) namespace: Option<String>,
    /// How many partitions clusters are spread over; it cannot be changed later [default: 16]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=256))]
    pub(crate) partitions: Option<u16>,
    /// The fleet's id, which is part of its certificates [default: a random one]
    #[arg(long, value_name = "ID", value_parser = dns_label)]
    pub(crate) fleet: Option<String>,
    /// The certificate of an authority of your own, PEM
    #[arg(long, value_name = "FILE", requires = "ca_key")]
    pub(crate) ca_cert: Option<PathBuf>,
    /// Its private key, PKCS#8 PEM
    #[arg(long, value_name = "FILE", requires = "ca_cert")]
    pub(crate) ca_key: Option<PathBuf>,
    /// Names by which NATS servers call each other, for the certificate of their routes
    #[arg(long, value_name = "NAME", value_delimiter = ',')]
    pub(crate) nats_names: Vec<String>,
}

#[derive(Debug, Subcommand)]
pub(crate) enum ClusterCommand {
    /// Print a token by which one cluster can join, once
    Join {
        /// The cluster's name, a DNS label
        #[arg(value_parser = cluster_name)]
        name: ClusterId,
        /// How long the token works: a number with s, m, h or d
        #[arg(long, value_name = "TIME", default_value = "1h", value_parser = life)]
        ttl: Duration,
        #[command(flatten)]
        access: HubAccess,
    },
    /// Show the clusters that are invited, have joined or were removed
    List(HubAccess),
    /// Refuse a cluster from now on, and free its name
    Remove {
        /// The cluster's name
        #[arg(value_parser = cluster_name)]
        name: ClusterId,
        #[command(flatten)]
        access: HubAccess,
    },
}

fn life(text: &str) -> Result<Duration, &'static str> {
    let life = super::fleet::time(text).ok();
    life.filter(|life| (1..=30 * 86_400).contains(&life.as_secs()))
        .ok_or("write a time from 1s to 30d, e.g. 15m")
}
