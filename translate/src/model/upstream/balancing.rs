//! How an Upstream's hosts share its requests.

use serde_json::Number;

use super::Period;
use crate::model::{GoDuration, Int64, Percent, Within, api, at_most_one};

api! {
    #[serde(default)]
    #[schemars(transform = at_most_one(&["roundRobin", "leastRequest", "random", "ringHash", "maglev"]))]
    struct LoadBalancerConfig {
        /// With fewer healthy hosts than this percentage all hosts get requests; 50 by default.
        healthy_panic_threshold: Option<Percent>,
        /// Changes of health and weight within this time take effect together.
        update_merge_window: Option<GoDuration>,
        round_robin: Option<RoundRobin>,
        /// The default.
        least_request: Option<LeastRequest>,
        random: Option<Chosen>,
        /// By the hash that lbHash of a RouteOption makes.
        ring_hash: Option<RingHash>,
        /// By the hash that lbHash of a RouteOption makes.
        maglev: Option<Chosen>,
        /// Hosts with DNS names keep their place in the hash table when their addresses change.
        use_hostname_for_hashing: bool,
        close_connections_on_host_set_change: bool,
    }

    struct Chosen {}

    struct RoundRobin {
        slow_start_config: Option<SlowStart>,
    }

    struct LeastRequest {
        /// How many hosts are compared; 2 by default.
        choice_count: Option<Within<2, 1024>>,
        slow_start_config: Option<SlowStart>,
    }

    struct SlowStart {
        /// How long a new host gets less than its share.
        slow_start_window: Option<Period>,
        /// Above 0. With 1 the share grows evenly, with more it grows sooner.
        aggression: Option<Number>,
        min_weight_percent: Option<Percent>,
    }

    #[serde(default)]
    struct RingHash {
        ring_hash_config: RingSize,
    }

    struct RingSize {
        /// 1024 by default.
        minimum_ring_size: Option<Int64>,
        /// 8388608 by default, and at most.
        maximum_ring_size: Option<Int64>,
    }
}
