//! Retries: of a rule (GEP-1731), of an options block, and of all routes without.

use std::time::Duration;

use envoy_types::pb::envoy::config::route::v3::retry_policy::{
    RetryBackOff, RetryHostPredicate, RetryPriority, retry_host_predicate, retry_priority,
};
use envoy_types::pb::envoy::config::route::v3::route::Action;
use envoy_types::pb::envoy::config::route::v3::{RetryPolicy as Policy, Route, VirtualHost};
use envoy_types::pb::envoy::extensions::retry::host::previous_hosts::v3::PreviousHostsPredicate;
use envoy_types::pb::envoy::extensions::retry::priority::previous_priorities::v3::PreviousPrioritiesConfig;
use envoy_types::pb::google::protobuf::UInt32Value;
use envoy_types::util::pack_any;
use proto::ArcStr;

use super::{At, EmitAt, Feature};
use crate::envoy::duration;
use crate::ir::Limits;
use crate::model::Options;
use crate::resolve::RuleCx;

/// What no backend has seen anything of, so that any method may be tried again: no connection, a connection that was
/// lost before the request went out, a stream that the backend refused.
const NOTHING_SENT: &str = "connect-failure,refused-stream,reset-before-request";
/// Those of `x-envoy-retry-on` and `x-envoy-retry-grpc-on`. Envoy passes over others in silence.
const CONDITIONS: &str = "5xx, gateway-error, reset, reset-before-request, connect-failure, envoy-ratelimited, \
    retriable-4xx, refused-stream, retriable-status-codes, retriable-headers, http3-post-connect-failure, \
    cancelled, deadline-exceeded, internal, resource-exhausted, unavailable";
/// Envoy's shortest pause between two tries.
const SHORTEST: Duration = Duration::from_millis(1);

pub(crate) struct RetryPolicy;

/// One policy is taken whole: its parts mean little without each other.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Ir {
    /// Tries after the first.
    attempts: u32,
    /// After what, in Envoy's words.
    after: ArcStr,
    codes: Vec<u32>,
    /// The longest that one try may take.
    one_try: Option<Duration>,
    /// The first pause between tries, and the longest.
    pauses: Option<(Duration, Option<Duration>)>,
    /// Tries in one priority before the next gets some.
    in_a_priority: Option<u32>,
}

impl Feature for RetryPolicy {
    type Ir = Ir;

    fn of_rule(cx: &mut RuleCx<'_, '_>, at: &At<'_>) -> Option<Ir> {
        let retry = at.rule.retry.as_ref().filter(|_| !at.backend)?;
        for (index, code) in retry.codes.iter().enumerate() {
            if !(400..=599).contains(code) {
                let field = format!("{}.retry.codes[{index}]", at.field);
                cx.refuse(field, format!("{code} is no error"), "use codes from 400 to 599");
            }
        }
        let after = match retry.codes.is_empty() {
            true => proto::literal!(NOTHING_SENT),
            false => format!("{NOTHING_SENT},retriable-status-codes").into(),
        };
        let pauses = retry.backoff.map(|backoff| (backoff.0.max(SHORTEST), None));
        let (attempts, codes) =
            (retry.attempts.unwrap_or(1), retry.codes.iter().copied().map(u32::from).collect());
        Some(Ir { attempts, after, codes, pauses, ..Ir::default() })
    }

    fn of_options(cx: &mut RuleCx<'_, '_>, field: &str, options: &Options) -> Option<Ir> {
        let retries = options.retries.as_ref()?;
        let field = format!("{field}.retries");
        let conditions: Vec<&str> =
            retries.retry_on.split(',').map(str::trim).filter(|one| !one.is_empty()).collect();
        if let Some(unknown) =
            conditions.iter().find(|one| !CONDITIONS.split(", ").any(|known| known == **one))
        {
            let remedy = format!("use some of {CONDITIONS}");
            cx.refuse(format!("{field}.retryOn"), format!("{unknown:?} is no condition"), &remedy);
        }
        let pauses = retries.retry_back_off.as_ref().map(|pauses| {
            let (base, longest) = (pauses.base_interval.0, pauses.max_interval.map(|longest| longest.0));
            let field = format!("{field}.retryBackOff");
            if base < SHORTEST {
                cx.refuse(format!("{field}.baseInterval"), "is less than 1ms", "make it longer");
            }
            if longest.is_some_and(|longest| longest < base.max(SHORTEST)) {
                let problem = "is less than baseInterval";
                cx.refuse(format!("{field}.maxInterval"), problem, "make it longer, or remove it");
            }
            (base, longest)
        });
        Some(Ir {
            attempts: retries.num_retries.unwrap_or(1),
            after: conditions.join(",").into(),
            codes: retries.retriable_status_codes.iter().map(|code| code.0).collect(),
            in_a_priority: retries
                .previous_priorities
                .as_ref()
                .map(|one| one.update_frequency.map_or(1, u32::from)),
            one_try: retries.per_try_timeout.map(|timeout| timeout.0),
            pauses,
        })
    }

    fn on_virtual_host(ir: &Ir, host: &mut VirtualHost, _: Limits) {
        host.retry_policy = Some(ir.policy());
    }

    fn on_route(ir: &Ir, route: &mut Route, _: &EmitAt<'_>) {
        if let Some(Action::Route(action)) = &mut route.action {
            action.retry_policy = Some(ir.policy());
        }
    }
}

impl Ir {
    /// Retries of what no backend has seen anything of.
    pub(super) fn of_nothing_sent(attempts: u32) -> Ir {
        Ir { attempts, after: proto::literal!(NOTHING_SENT), ..Ir::default() }
    }

    fn policy(&self) -> Policy {
        let num_retries = Some(UInt32Value { value: self.attempts });
        if self.attempts == 0 {
            // A policy nevertheless: without one, that of the virtual host would count.
            return Policy { num_retries, ..Policy::default() };
        }
        Policy {
            retry_on: self.after.to_string(),
            num_retries,
            retriable_status_codes: self.codes.clone(),
            retry_priority: self.in_a_priority.map(other_priorities),
            per_try_timeout: self.one_try.map(duration),
            retry_back_off: self.pauses.map(|(base, longest)| RetryBackOff {
                base_interval: Some(duration(base)),
                max_interval: longest.map(duration),
            }),
            // Another try goes to another endpoint where there is one.
            retry_host_predicate: vec![RetryHostPredicate {
                name: "previous_hosts".to_owned(),
                config_type: Some(retry_host_predicate::ConfigType::TypedConfig(pack_any(
                    PreviousHostsPredicate {},
                ))),
            }],
            // Endpoints are chosen at random: with few choices it would be the same one again now and then.
            host_selection_retry_max_attempts: 30,
            ..Policy::default()
        }
    }
}

fn other_priorities(after: u32) -> RetryPriority {
    let config = pack_any(PreviousPrioritiesConfig { update_frequency: after.cast_signed() });
    RetryPriority {
        name: "envoy.retry_priorities.previous_priorities".to_owned(),
        config_type: Some(retry_priority::ConfigType::TypedConfig(config)),
    }
}
