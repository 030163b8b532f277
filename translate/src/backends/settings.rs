//! The Settings of the installation: defaults for all backends of a cluster's Gateways.

use std::sync::Arc;

use proto::{Kind, ResourceKey, literal};

use crate::cx::Cx;
use crate::model::Settings;

/// The one object that counts in the cluster of `near`. Anybody may write one elsewhere.
pub(super) fn key(near: &ResourceKey, cx: &Cx<'_>) -> ResourceKey {
    near.sibling(Kind::SETTINGS, cx.env().namespace.clone(), literal!("default"))
}

/// Those for a Gateway; they say nothing if there are none.
pub(crate) fn of(gateway: &ResourceKey, cx: &mut Cx<'_>) -> Arc<Settings> {
    cx.object(&key(gateway, cx)).unwrap_or_default()
}
