//! CORS (GEP-1767).

mod origin;
mod preflight;
mod union;

use envoy_types::pb::envoy::config::core::v3::header_value_option::HeaderAppendAction;
use envoy_types::pb::envoy::config::core::v3::{HeaderValueOption, RuntimeFractionalPercent};
use envoy_types::pb::envoy::config::route::v3::{Route, VirtualHost};
use envoy_types::pb::envoy::extensions::filters::http::cors::v3::{Cors as CorsFilter, CorsPolicy as Policy};
use envoy_types::pb::envoy::r#type::v3::FractionalPercent;
use envoy_types::pb::google::protobuf::BoolValue;
use envoy_types::util::pack_any;
use proto::ArcStr;

use self::origin::Origin;
pub(crate) use self::union::ExposedHeaders;
use super::values::check_line;
use super::{At, ChainFilter, EmitAt, Feature, FilterType, Stage, headers, is_token};
use crate::ir::Limits;
use crate::model::options::shared::CorsOptions;
use crate::model::options::virtual_host::VirtualHostOptions;
use crate::model::{Cors, Match, Options};
use crate::resolve::{RuleCx, check_regex};

const NAME: &str = "envoy.filters.http.cors";
const FILTER: FilterType = FilterType::new("CORS", "cors", |filter| filter.cors.is_some());

pub(crate) struct CorsPolicy;

/// What pages of other origins may do. One policy is taken whole: origins of one level must not get the credentials
/// of another.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Ir {
    /// True if there is no CORS here, whatever there is around it.
    off: bool,
    origins: Vec<Origin>,
    methods: Vec<ArcStr>,
    headers: Vec<ArcStr>,
    exposed: Vec<ArcStr>,
    /// Seconds.
    max_age: Option<ArcStr>,
    credentials: Option<bool>,
}

impl Feature for CorsPolicy {
    type Ir = Ir;

    const FILTER: Option<FilterType> = Some(FILTER);
    const IN_CHAIN: Option<ChainFilter> =
        Some(ChainFilter { stage: Stage::Cors, name: NAME, config: || pack_any(CorsFilter {}) });

    fn of_rule(cx: &mut RuleCx<'_, '_>, at: &At<'_>) -> Option<Ir> {
        let (field, cors) = at.all(&FILTER, |filter| filter.cors.as_ref()).next()?;
        let mut origins = Vec::new();
        for (index, origin) in cors.allow_origins.iter().enumerate() {
            match origin::parse(origin) {
                Some(origin) => origins.push(origin),
                None => cx.refuse(
                    format!("{field}.allowOrigins[{index}]"),
                    format!("{origin:?} is not an origin"),
                    "write * or scheme://host[:port], the host if wanted with *. in front",
                ),
            }
        }
        let Cors { allow_methods, allow_headers, expose_headers, max_age, allow_credentials, .. } = cors;
        check_lists(cx, &field, [allow_methods, allow_headers, expose_headers]);
        let credentials = allow_credentials.filter(|allowed| *allowed);
        let max_age = max_age.map_or(proto::literal!("5"), |seconds| seconds.to_string().into());
        Some(Ir {
            off: false,
            origins,
            methods: allow_methods.clone(),
            headers: allow_headers.clone(),
            exposed: expose_headers.clone(),
            max_age: Some(max_age),
            credentials,
        })
    }

    fn of_options(cx: &mut RuleCx<'_, '_>, field: &str, options: &Options) -> Option<Ir> {
        let cors = options.cors.as_deref()?;
        let field = format!("{field}.cors");
        let CorsOptions { allow_origin, allow_origin_regex, .. } = cors;
        if allow_origin.is_empty() && allow_origin_regex.is_empty() && !cors.disable_for_route {
            cx.refuse(&field, "allows no origin", "set allowOrigin or allowOriginRegex");
        }
        for (index, regex) in allow_origin_regex.iter().enumerate() {
            check_regex(cx, format!("{field}.allowOriginRegex[{index}]"), regex);
        }
        let [methods, headers, exposed] =
            [&cors.allow_methods, &cors.allow_headers, &cors.expose_headers].map(|list| names(list));
        check_lists(cx, &field, [&methods, &headers, &exposed]);
        check_line(cx, format!("{field}.maxAge"), cors.max_age.as_deref().unwrap_or_default());
        let exactly = allow_origin.iter().map(ArcStr::from).map(|origin| match origin.as_str() {
            "*" => Origin::Like(proto::literal!(".*")),
            _ => Origin::Exactly(origin),
        });
        Some(Ir {
            off: cors.disable_for_route,
            origins: exactly.chain(allow_origin_regex.iter().map(ArcStr::from).map(Origin::Like)).collect(),
            methods,
            headers,
            exposed,
            max_age: cors.max_age.as_ref().map(ArcStr::from),
            credentials: cors.allow_credentials,
        })
    }

    fn of_virtual_host(cx: &mut RuleCx<'_, '_>, field: &str, options: &VirtualHostOptions) -> Option<Ir> {
        let mut ir = Self::of_options(cx, field, &options.shared())?;
        if ir.off {
            cx.refuse(format!("{field}.cors.disableForRoute"), "is for routes only", "remove it");
        }
        if options.unites_exposed_headers() {
            ir.exposed.clear();
        }
        Some(ir)
    }

    fn on_virtual_host(ir: &Ir, host: &mut VirtualHost, _: Limits) {
        host.typed_per_filter_config.insert(NAME.to_owned(), pack_any(ir.policy(true)));
        host.response_headers_to_add.push(vary());
    }

    fn also_matched(ir: &Ir, matched: &Match) -> Vec<Match> {
        if ir.off { Vec::new() } else { preflight::preflights(matched, ir.echoes_headers()) }
    }

    fn on_route(ir: &Ir, route: &mut Route, at: &EmitAt<'_>) {
        // Envoy would answer with a header without value (`allowHeaders`: "must omit").
        let echoes_nothing = ir.echoes_headers() && !preflight::names_headers(at.matched);
        let policy = if ir.off { off() } else { ir.policy(!echoes_nothing) };
        route.typed_per_filter_config.insert(NAME.to_owned(), pack_any(policy));
        if !ir.off {
            route.response_headers_to_add.push(vary());
        }
    }
}

/// The names in a list of an option. k8sgateway joins its items with commas, so each may be a list itself.
fn names(list: &[String]) -> Vec<ArcStr> {
    let all = list.iter().flat_map(|item| item.split(',')).map(str::trim);
    all.filter(|name| !name.is_empty()).map(ArcStr::from).collect()
}

/// The answer has the request's own origin, or none: caches must not take one for the other.
fn vary() -> HeaderValueOption {
    headers::option("vary", "Origin", HeaderAppendAction::AppendIfExistsOrAdd)
}

impl Ir {
    /// True if Envoy answers with the headers that the preflight names: `*` beside credentials.
    fn echoes_headers(&self) -> bool {
        self.headers.iter().map(ArcStr::as_str).eq(["*"]) && self.credentials == Some(true)
    }

    fn policy(&self, with_headers: bool) -> Policy {
        let join = |list: &[ArcStr]| list.iter().map(ArcStr::as_str).collect::<Vec<_>>().join(",");
        // Beside credentials `*` would be the name of a header, and stands for none (`exposeHeaders`).
        let mut exposed = self.exposed.clone();
        exposed.retain(|name| self.credentials != Some(true) || name != "*");
        Policy {
            allow_origin_string_match: self.origins.iter().map(Origin::matcher).collect(),
            allow_methods: join(&self.methods),
            allow_headers: if with_headers { join(&self.headers) } else { String::new() },
            expose_headers: join(&exposed),
            max_age: self.max_age.as_deref().unwrap_or_default().to_owned(),
            // Always said: Envoy would take it from the virtual host, whose origins are others.
            allow_credentials: Some(BoolValue { value: self.credentials == Some(true) }),
            // A preflight must never reach the backend.
            forward_not_matching_preflights: Some(BoolValue { value: false }),
            ..Policy::default()
        }
    }
}

/// Envoy's way to say that there is no CORS.
fn off() -> Policy {
    let none = RuntimeFractionalPercent {
        default_value: Some(FractionalPercent::default()),
        ..RuntimeFractionalPercent::default()
    };
    Policy { filter_enabled: Some(none), ..Policy::default() }
}

/// The API server lets header names and methods be anything; they stand in headers of the answer.
fn check_lists(cx: &mut RuleCx<'_, '_>, field: &str, lists: [&Vec<ArcStr>; 3]) {
    for (name, list) in ["allowMethods", "allowHeaders", "exposeHeaders"].into_iter().zip(lists) {
        for (index, item) in list.iter().enumerate().filter(|(_, item)| !is_token(item)) {
            let problem = format!("{item:?} is not a name of a header or method");
            cx.refuse(format!("{field}.{name}[{index}]"), problem, "use letters, digits and '-', or * alone");
        }
    }
}
