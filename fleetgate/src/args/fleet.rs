//! The processes of a fleet, and the look at it.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use agent::bootstrap::Distributors;
use clap::Args;
use clap::builder::Resettable::Reset;
use proto::ClusterId;

use super::{Form, HubAccess, LogLevel, Standalone};

#[derive(Args, Debug)]
#[command(after_help = "Examples:
  fleetgate agent --cluster-name east --hub hub.example.com:18100 --join-token \"$TOKEN\"
  fleetgate agent --config ./gateways --cluster-name lab --hub 127.0.0.1:18100 --island-after 3s")]
// Without --config it watches Kubernetes.
#[command(mut_arg("config", |arg| arg.required_unless_present(Reset)))]
#[command(mut_arg("kubeconfig", |arg| arg.requires(Reset).conflicts_with("config")))]
#[command(mut_arg("context", |arg| arg.requires(Reset).conflicts_with("config")))]
pub(crate) struct Agent {
    #[command(flatten)]
    pub(crate) member: Member,
    #[command(flatten)]
    pub(crate) standalone: Standalone,
}

/// What an agent has beyond `standalone`.
#[derive(Args, Debug)]
pub(crate) struct Member {
    /// The cluster's name in the fleet, a DNS label
    #[arg(long, value_name = "NAME", env = "FLEETGATE_CLUSTER_NAME", value_parser = identity::cluster_name)]
    pub(crate) cluster_name: ClusterId,
    /// Distributors, or a load balancer before them: HOST:PORT each
    #[arg(long, value_name = "ADDR", env = "FLEETGATE_HUB", value_delimiter = ',', required = true)]
    pub(crate) hub: Vec<String>,
    /// What `fleetgate cluster join NAME` printed; needed until the cluster has joined
    #[arg(long, value_name = "TOKEN", env = "FLEETGATE_JOIN_TOKEN", hide_env_values = true)]
    pub(crate) join_token: Option<String>,
    /// NATS servers [default: those that the hub names]
    #[arg(long, value_name = "URL", env = "FLEETGATE_NATS", value_delimiter = ',')]
    pub(crate) nats: Vec<String>,
    /// How long the hub may be away or behind before the agent translates its cluster itself
    #[arg(long, value_name = "TIME", env = "FLEETGATE_ISLAND_AFTER", default_value = "10s", value_parser = time)]
    pub(crate) island_after: Duration,
    /// Managed proxies take their configuration from the distributors, and only certificates from the agent
    #[arg(long, env = "FLEETGATE_DIRECT")]
    pub(crate) direct: bool,
    /// Where proxies reach the distributors with --direct, HOST:PORT each [default: as --hub]
    #[arg(long, value_name = "ADDR", env = "FLEETGATE_HUB_XDS", value_delimiter = ',', requires = "direct")]
    pub(crate) hub_xds: Vec<String>,
}

impl Member {
    /// Where proxies ask beside the agent; `None` without `--direct`.
    pub(crate) fn distributors(&self) -> Option<anyhow::Result<Distributors>> {
        let (flag, given) =
            if self.hub_xds.is_empty() { ("--hub", &self.hub) } else { ("--hub-xds", &self.hub_xds) };
        let address = |given: &String| {
            let parts = given.trim_start_matches("https://").trim_end_matches('/').rsplit_once(':');
            let parts = parts.and_then(|(host, port)| {
                Some((host.trim_matches(['[', ']']).to_owned(), port.parse().ok()?))
            });
            parts
                .filter(|(host, _)| !host.is_empty())
                .ok_or_else(|| anyhow::anyhow!("{flag} {given}: write HOST:PORT"))
        };
        let addresses: anyhow::Result<_> = given.iter().map(address).collect();
        let server_name = link::direct::server_name(&self.cluster_name);
        self.direct.then(|| Ok(Distributors { addresses: addresses?, server_name }))
    }
}

/// What translators and distributors have in common.
#[derive(Args, Debug)]
pub(crate) struct InHub {
    /// The credentials of its role, as `fleetgate hub init` made them
    #[arg(long, value_name = "DIR", env = "FLEETGATE_CREDENTIALS")]
    pub(crate) credentials: PathBuf,
    /// NATS servers
    #[arg(long, value_name = "URL", env = "FLEETGATE_NATS", value_delimiter = ',', required = true)]
    pub(crate) nats: Vec<String>,
    /// NATS servers that hold each stream
    #[arg(long, value_name = "N", env = "FLEETGATE_NATS_REPLICAS", default_value_t = 3,
          value_parser = clap::value_parser!(u8).range(1..=5))]
    pub(crate) nats_replicas: u8,
    /// Size of one partition's stream at which it refuses events; NATS reserves it
    #[arg(long, value_name = "MIB", env = "FLEETGATE_STREAM_SIZE", default_value_t = 512,
          value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) stream_size: u32,
    /// Take NATS without `sync_interval: always`: a power cut may then lose acknowledged events
    #[arg(long, env = "FLEETGATE_ALLOW_UNSAFE_SYNC")]
    pub(crate) allow_unsafe_sync: bool,
    /// Where /livez, /readyz and /metrics are served for everybody
    #[arg(long, value_name = "IP:PORT", env = "FLEETGATE_HEALTH", default_value = "0.0.0.0:8081")]
    pub(crate) health: SocketAddr,
    /// Least severe messages to log
    #[arg(long, value_name = "LEVEL", env = "FLEETGATE_LOG", default_value = "info")]
    pub(crate) log: LogLevel,
}

#[derive(Args, Debug)]
#[command(after_help = "Examples:
  fleetgate translator --credentials hub/translator --nats nats://nats:4222 \\
    --distributors d0:18100,d1:18100,d2:18100 --state-dir /var/lib/fleetgate --name t0")]
pub(crate) struct Translator {
    /// Its name among the translators
    #[arg(long, value_name = "NAME", env = "FLEETGATE_NAME")]
    pub(crate) name: String,
    /// Distributors, HOST:PORT each
    #[arg(long, value_name = "ADDR", env = "FLEETGATE_DISTRIBUTORS", value_delimiter = ',', required = true)]
    pub(crate) distributors: Vec<String>,
    /// Directory for snapshots; it may be lost
    #[arg(long, value_name = "DIR", env = "FLEETGATE_STATE_DIR")]
    pub(crate) state_dir: PathBuf,
    /// How long a translator may be silent before others take its partitions; the same for all
    #[arg(long, value_name = "TIME", env = "FLEETGATE_LEASE", default_value = "5s", value_parser = time)]
    pub(crate) lease: Duration,
    #[command(flatten)]
    pub(crate) hub: InHub,
}

#[derive(Args, Debug)]
#[command(after_help = "Examples:
  fleetgate distributor --credentials hub/distributor --nats nats://nats:4222 \\
    --advertise d0:18100 --peers d0:18100,d1:18100,d2:18100 --data-dir /var/lib/fleetgate")]
pub(crate) struct Distributor {
    /// Directory for the Raft log and snapshots
    #[arg(long, value_name = "DIR", env = "FLEETGATE_DATA_DIR")]
    pub(crate) data_dir: PathBuf,
    /// Where agents, translators, operators and other distributors are served, with mutual TLS
    #[arg(long, value_name = "IP:PORT", env = "FLEETGATE_LISTEN", default_value = "0.0.0.0:18100")]
    pub(crate) listen: SocketAddr,
    /// One more port, for the proxies of agents with --direct alone; they are served at --listen either way
    #[arg(long, value_name = "IP:PORT", env = "FLEETGATE_XDS_LISTEN")]
    pub(crate) xds_listen: Option<SocketAddr>,
    /// Where translators and other distributors reach this one, spelled as in their --peers
    #[arg(long, value_name = "HOST:PORT", env = "FLEETGATE_ADVERTISE")]
    pub(crate) advertise: String,
    /// The distributors that form the Raft groups, or that a new one joins [default: this one alone]
    #[arg(long, value_name = "ADDR", env = "FLEETGATE_PEERS", value_delimiter = ',')]
    pub(crate) peers: Vec<String>,
    /// Where agents reach NATS [default: as --nats]
    #[arg(long, value_name = "URL", env = "FLEETGATE_ADVERTISE_NATS", value_delimiter = ',')]
    pub(crate) advertise_nats: Vec<String>,
    #[command(flatten)]
    pub(crate) hub: InHub,
}

#[derive(Args, Debug)]
#[command(after_help = "Examples:
  fleetgate status --hub hub.example.com:18100 --credentials hub/operator
  fleetgate status --cluster east -o json")]
pub(crate) struct Status {
    /// Only this cluster and its proxies
    #[arg(long, value_name = "NAME", value_parser = identity::cluster_name)]
    pub(crate) cluster: Option<ClusterId>,
    /// Form of the output [default: tables]
    #[arg(short, long, value_enum)]
    pub(crate) output: Option<Form>,
    #[command(flatten)]
    pub(crate) access: HubAccess,
}

/// Reads a time above zero; a number alone is seconds.
pub(super) fn time(text: &str) -> Result<Duration, &'static str> {
    let read =
        |(unit, millis): (&str, u64)| text.strip_suffix(unit)?.parse::<u64>().ok()?.checked_mul(millis);
    let units = [("ms", 1), ("", 1000), ("s", 1000), ("m", 60_000), ("h", 3_600_000), ("d", 86_400_000)];
    let millis = units.into_iter().find_map(read).filter(|millis| *millis > 0);
    millis.map(Duration::from_millis).ok_or("write a whole number above zero with ms, s, m, h or d, e.g. 10s")
}
