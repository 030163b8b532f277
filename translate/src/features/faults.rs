//! Fault injection: a share of the requests is delayed, or answered with an error.

use envoy_types::pb::envoy::config::route::v3::Route;
use envoy_types::pb::envoy::extensions::filters::common::fault::v3::FaultDelay;
use envoy_types::pb::envoy::extensions::filters::common::fault::v3::fault_delay::FaultDelaySecifier;
use envoy_types::pb::envoy::extensions::filters::http::fault::v3::fault_abort::ErrorType;
use envoy_types::pb::envoy::extensions::filters::http::fault::v3::{FaultAbort, HttpFault};
use envoy_types::util::pack_any;

use super::values::percent;
use super::{ChainFilter, EmitAt, Feature, Stage};
use crate::envoy::duration;
use crate::model::options::route::Faults;
use crate::model::{Options, Percent};
use crate::resolve::RuleCx;

const NAME: &str = "envoy.filters.http.fault";

pub(crate) struct FaultInjection;

impl Feature for FaultInjection {
    type Ir = Faults;

    const IN_CHAIN: Option<ChainFilter> =
        Some(ChainFilter { stage: Stage::Fault, name: NAME, config: || pack_any(no_fault()) });

    fn of_options(cx: &mut RuleCx<'_, '_>, field: &str, options: &Options) -> Option<Faults> {
        let faults = options.faults.as_deref()?;
        if faults.delay.as_ref().is_some_and(|delay| delay.fixed_delay.0.as_millis() == 0) {
            cx.refuse(format!("{field}.faults.delay.fixedDelay"), "is less than 1ms", "make it longer");
        }
        Some(faults.clone())
    }

    fn on_route(faults: &Faults, route: &mut Route, _: &EmitAt<'_>) {
        let delay = faults.delay.as_ref().map(|delay| FaultDelay {
            percentage: Some(percent(delay.percentage)),
            fault_delay_secifier: Some(FaultDelaySecifier::FixedDelay(duration(delay.fixed_delay.0))),
        });
        let abort = faults.abort.as_ref().map(|one| abort(one.percentage, one.http_status.0));
        route
            .typed_per_filter_config
            .insert(NAME.to_owned(), pack_any(HttpFault { delay, abort, ..no_fault() }));
    }
}

/// Without statistics by a header of the client's, of which there could be any number.
pub(super) fn no_fault() -> HttpFault {
    HttpFault { disable_downstream_cluster_stats: true, ..HttpFault::default() }
}

pub(super) fn abort(share: Percent, status: u32) -> FaultAbort {
    let error_type = Some(ErrorType::HttpStatus(status));
    FaultAbort { percentage: Some(percent(share)), error_type, ..FaultAbort::default() }
}
