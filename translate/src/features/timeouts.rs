//! Timeouts: of a rule (GEP-1742), and `timeout`, `idleTimeout`, `maxStreamDuration`.

use std::time::Duration;

use envoy_types::pb::envoy::config::route::v3::route::Action;
use envoy_types::pb::envoy::config::route::v3::route_action::MaxStreamDuration;
use envoy_types::pb::envoy::config::route::v3::{HedgePolicy, RetryPolicy, Route};

use super::{At, EmitAt, Feature};
use crate::envoy::{duration, go_duration};
use crate::model::Options;
use crate::model::options::route::StreamDuration;
use crate::resolve::RuleCx;

/// Envoy's base of the pauses between tries.
const ENVOYS_BACK_OFF: Duration = Duration::from_millis(25);

pub(crate) struct RouteTimeouts;

/// Zero is no limit.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Ir {
    /// Of the whole request.
    request: Option<Duration>,
    /// Of one try.
    backend: Option<Duration>,
    /// Of silence; `None` leaves it to the listener.
    idle: Option<Duration>,
    stream: Option<Box<StreamDuration>>,
}

impl Feature for RouteTimeouts {
    type Ir = Ir;

    fn of_rule(cx: &mut RuleCx<'_, '_>, at: &At<'_>) -> Option<Ir> {
        let timeouts = Some(&at.rule.timeouts).filter(|_| !at.backend)?;
        let request = timeouts.request.map(|timeout| timeout.0);
        let backend = timeouts.backend_request.map(|timeout| timeout.0);
        if let (Some(request), Some(backend)) = (request, backend)
            && !request.is_zero()
            && backend > request
        {
            let problem = "is longer than timeouts.request";
            cx.refuse(format!("{}.timeouts.backendRequest", at.field), problem, "make it at most as long");
        }
        // What the rule says holds, and no limit on silence beside it.
        let ir = Ir { request, backend, idle: Some(Duration::ZERO), stream: None };
        (request.is_some() || backend.is_some()).then_some(ir)
    }

    fn of_options(_: &mut RuleCx<'_, '_>, _: &str, options: &Options) -> Option<Ir> {
        let (request, idle) = (options.timeout.map(Into::into), options.idle_timeout.map(Into::into));
        let ir = Ir { request, backend: None, idle, stream: options.max_stream_duration.clone() };
        (ir != Ir::default()).then_some(ir)
    }

    fn merge(specific: &mut Ir, general: &Ir) {
        specific.request = specific.request.or(general.request);
        specific.backend = specific.backend.or(general.backend);
        specific.idle = specific.idle.or(general.idle);
        specific.stream = specific.stream.take().or_else(|| general.stream.clone());
    }

    /// Runs after retries: with them a backend's timeout is one of each try, without it bounds the whole.
    fn on_route(ir: &Ir, route: &mut Route, _: &EmitAt<'_>) {
        let Some(Action::Route(action)) = &mut route.action else { return };
        let limit = |timeout: Option<Duration>| timeout.filter(|timeout| !timeout.is_zero());
        let (request, backend) = (limit(ir.request), limit(ir.backend));
        action.idle_timeout = ir.idle.map(duration);
        action.max_stream_duration = ir.stream.as_ref().map(|stream| MaxStreamDuration {
            max_stream_duration: go_duration(stream.max_stream_duration),
            grpc_timeout_header_max: go_duration(stream.grpc_timeout_header_max),
            grpc_timeout_header_offset: go_duration(stream.grpc_timeout_header_offset),
        });
        let retry = action.retry_policy.as_mut().filter(|retry| retries(retry) > 0);
        let tries = match (retry, backend) {
            (Some(retry), Some(backend)) => {
                retry.per_try_timeout = Some(duration(backend));
                // The next try is scheduled without what Envoy couples with it otherwise: trying again what was
                // reset after it had been sent. The try that ran out goes on beside it.
                action.hedge_policy =
                    Some(HedgePolicy { hedge_on_per_try_timeout: true, ..HedgePolicy::default() });
                Some(all_tries(retry, backend))
            }
            (_, backend) => backend,
        };
        if let Some(whole) = [request, tries].into_iter().flatten().min() {
            action.timeout = Some(duration(whole));
        }
    }
}

fn retries(policy: &RetryPolicy) -> u32 {
    policy.num_retries.as_ref().map_or(1, |retries| retries.value)
}

/// The time that all tries of a policy take at the longest, each as long as it may, with the pauses between them:
/// Envoy doubles them from a base, up to ten times the base.
fn all_tries(policy: &RetryPolicy, one: Duration) -> Duration {
    let base = policy.retry_back_off.as_ref().and_then(|back_off| back_off.base_interval.as_ref());
    let written = |base: &envoy_types::pb::google::protobuf::Duration| {
        Duration::new(u64::try_from(base.seconds).unwrap_or(0), u32::try_from(base.nanos).unwrap_or(0))
    };
    let base = base.map_or(ENVOYS_BACK_OFF, written);
    let retries = retries(policy);
    let pauses: Duration =
        (1..=retries.min(64)).map(|n| base.saturating_mul(2_u32.pow(n.min(4)).min(10))).sum();
    one.saturating_mul(retries.saturating_add(1)).saturating_add(pauses)
}
