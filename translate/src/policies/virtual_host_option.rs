//! VirtualHostOption: options for all virtual hosts of a Gateway, or for those of one listener. All that apply are
//! merged, field by field.

use proto::{Fault, ResourceKey};

use super::listeners::{self, is_http};
use super::options::OptionsBlock;
use crate::cx::Cx;
use crate::features::{self, FeatureIr};
use crate::ir::ParentListener;
use crate::model::VirtualHostOption;
use crate::model::options::FIELD;
use crate::model::options::virtual_host::VirtualHostOptions;
use crate::resolve::RuleCx;

impl OptionsBlock for VirtualHostOptions {
    fn check(&self, cx: &mut RuleCx<'_, '_>) {
        features::of_virtual_host(cx, FIELD, self);
    }

    fn overruled(&self, key: &ResourceKey, gateway: &ResourceKey, cx: &mut Cx<'_>) -> Option<Fault> {
        if *self == Self::default() {
            return None;
        }
        listeners::overruled::<VirtualHostOption>(key, gateway, cx, |listener, _, cx| {
            if is_http(listener.scheme) { merged(gateway, listener, cx).1 } else { Vec::new() }
        })
    }
}

/// What they come to for a listener. What is wrong is told in their own statuses.
pub(crate) fn features(gateway: &ResourceKey, listener: &ParentListener, cx: &mut Cx<'_>) -> Vec<FeatureIr> {
    let (options, _) = merged(gateway, listener, cx);
    features::of_virtual_host(&mut RuleCx::new(cx, gateway), FIELD, &options)
}

/// The options of a listener, and the objects that gave some.
fn merged(
    gateway: &ResourceKey,
    listener: &ParentListener,
    cx: &mut Cx<'_>,
) -> (VirtualHostOptions, Vec<ResourceKey>) {
    let (mut options, mut givers) = (VirtualHostOptions::default(), Vec::new());
    let all = super::of::<VirtualHostOption>(gateway, cx);
    for aimed in all.into_iter().filter(|aimed| aimed.is_for(gateway, listener)) {
        let more = options.or(aimed.policy.options());
        if more != options {
            options = more;
            givers.push(aimed.key);
        }
    }
    (options, givers)
}
