//! Copies of requests for other backends: RequestMirror, several on a rule, each for a share of the requests;
//! `shadowing`.

use envoy_types::pb::envoy::config::core::v3::RuntimeFractionalPercent;
use envoy_types::pb::envoy::config::route::v3::Route;
use envoy_types::pb::envoy::config::route::v3::route::Action;
use envoy_types::pb::envoy::config::route::v3::route_action::RequestMirrorPolicy;
use envoy_types::pb::envoy::r#type::v3::FractionalPercent;
use envoy_types::pb::envoy::r#type::v3::fractional_percent::DenominatorType;
use proto::ArcStr;

use super::{At, EmitAt, Feature, FilterType};
use crate::model::{Fraction, Mirror, Options};
use crate::resolve::RuleCx;

const FILTER: FilterType =
    FilterType::new("RequestMirror", "requestMirror", |filter| filter.request_mirror.is_some())
        .for_grpc()
        .repeats();
/// All requests.
const ALL: u32 = 1_000_000;

pub(crate) struct RequestMirror;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Copies {
    cluster: ArcStr,
    /// Millionths of the requests; `None` for all of them.
    share: Option<u32>,
    /// True if `-shadow` is added to their host.
    marked: bool,
}

impl Feature for RequestMirror {
    type Ir = Vec<Copies>;

    const FILTER: Option<FilterType> = Some(FILTER);

    fn of_rule(cx: &mut RuleCx<'_, '_>, at: &At<'_>) -> Option<Vec<Copies>> {
        let mut copies = Vec::new();
        for (field, mirror) in at.all(&FILTER, |filter| filter.request_mirror.as_ref()) {
            let share = share(cx, &field, mirror);
            // An unresolved mirror changes nothing for the request itself.
            let cluster = cx.cluster_of(&mirror.backend_ref, &format!("{field}.backendRef"));
            copies.extend(cluster.map(|cluster| Copies { cluster, share, marked: false }));
        }
        (!copies.is_empty()).then_some(copies)
    }

    fn of_options(cx: &mut RuleCx<'_, '_>, field: &str, options: &Options) -> Option<Vec<Copies>> {
        let shadowing = options.shadowing.as_ref()?;
        let field = format!("{field}.shadowing");
        let (share, upstream) = (Some(shadowing.percentage.millionths), shadowing.upstream.reference());
        let cluster = cx.cluster_of(&upstream, &format!("{field}.upstream"))?;
        Some(vec![Copies { cluster, share, marked: true }])
    }

    fn on_route(copies: &Vec<Copies>, route: &mut Route, _: &EmitAt<'_>) {
        if let Some(Action::Route(action)) = &mut route.action {
            action.request_mirror_policies.extend(copies.iter().map(Copies::policy));
        }
    }
}

impl Copies {
    fn policy(&self) -> RequestMirrorPolicy {
        let share = |numerator| RuntimeFractionalPercent {
            default_value: Some(FractionalPercent {
                numerator,
                denominator: DenominatorType::Million.into(),
            }),
            ..Default::default()
        };
        RequestMirrorPolicy {
            cluster: self.cluster.to_string(),
            runtime_fraction: self.share.map(share),
            disable_shadow_host_suffix_append: !self.marked,
            ..Default::default()
        }
    }
}

/// The share in millionths; `None` for all requests.
fn share(cx: &mut RuleCx<'_, '_>, field: &str, mirror: &Mirror) -> Option<u32> {
    let millionths = match (mirror.percent, &mirror.fraction) {
        (None, None) => return None,
        (Some(_), Some(_)) => {
            cx.refuse(field, "has both percent and fraction", "remove one of them");
            return None;
        }
        (Some(percent), None) => u64::from(percent) * 10_000,
        (None, Some(Fraction { numerator, denominator })) => {
            let denominator = denominator.unwrap_or(100);
            if denominator == 0 {
                cx.refuse(format!("{field}.fraction.denominator"), "is 0", "use a positive number");
                return None;
            }
            u64::from(*numerator) * u64::from(ALL) / u64::from(denominator)
        }
    };
    let share = u32::try_from(millionths).ok().filter(|share| *share <= ALL);
    if share.is_none() {
        cx.refuse(field, "mirrors more than all requests", "use a share of at most 100 percent");
    }
    share
}
