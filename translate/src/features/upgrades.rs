//! WebSockets on or off for a route. Envoy decides that by the first route that it finds, which in small tables may be
//! one that only leads on. So a filter refuses them once more, where the route is known.

use envoy_types::pb::envoy::config::route::v3::Route;
use envoy_types::pb::envoy::config::route::v3::route::Action;
use envoy_types::pb::envoy::config::route::v3::route_action::UpgradeConfig;
use envoy_types::pb::envoy::extensions::filters::http::fault::v3::HttpFault;
use envoy_types::util::pack_any;

use super::faults::{abort, no_fault};
use super::values::{ALL, header, like};
use super::{ChainFilter, EmitAt, Feature, Stage};
use crate::envoy::boolean;
use crate::ir::Context;
use crate::model::Options;
use crate::model::options::shared::Upgrade;
use crate::resolve::RuleCx;

const NAME: &str = "fleetgate.dev/no-upgrade";

pub(crate) struct WebSockets;

impl Feature for WebSockets {
    /// True if they are allowed.
    type Ir = bool;

    const IN_CHAIN: Option<ChainFilter> =
        Some(ChainFilter { stage: Stage::Guard, name: NAME, config: || pack_any(no_fault()) });

    fn of_options(_: &mut RuleCx<'_, '_>, _: &str, options: &Options) -> Option<bool> {
        Upgrade::websockets(options.upgrades.as_ref()?)
    }

    fn needs_filter(allowed: &bool, _: Context) -> bool {
        !allowed
    }

    fn on_route(allowed: &bool, route: &mut Route, _: &EmitAt<'_>) {
        let Some(Action::Route(action)) = &mut route.action else { return };
        let (upgrade_type, enabled) = ("websocket".to_owned(), boolean(Some(*allowed)));
        action.upgrade_configs = vec![UpgradeConfig { upgrade_type, enabled, connect_config: None }];
        if !allowed {
            let headers = vec![header("upgrade", like(".+"))];
            let refusal = HttpFault { abort: Some(abort(ALL, 403)), headers, ..no_fault() };
            route.typed_per_filter_config.insert(NAME.to_owned(), pack_any(refusal));
        }
    }
}
