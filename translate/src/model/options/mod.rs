//! The four kinds of options of k8sgateway 1.18 (`gateway.solo.io/v1`). A field that is not there says nothing.

pub(crate) mod access_log;
pub(crate) mod connection_manager;
pub(crate) mod http_listener;
pub(crate) mod listener;
pub(crate) mod route;
pub(crate) mod shared;
pub(crate) mod virtual_host;

use std::collections::BTreeMap;

use proto::{Fault, ResourceKey};
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::Value;

use super::{Block, Fields, Meta, TargetRef};

pub(crate) type RouteOption = WithOptions<route::Options>;
pub(crate) type VirtualHostOption = WithOptions<virtual_host::VirtualHostOptions>;
pub(crate) type ListenerOption = WithOptions<listener::ListenerOptions>;
pub(crate) type HttpListenerOption = WithOptions<http_listener::HttpListenerOptions>;

/// Where the block stands.
pub(crate) const FIELD: &str = "spec.options";

const ENTERPRISE: &str = "only the enterprise edition of k8sgateway has it";
const PLUGINS: &str = "it is for plugins of k8sgateway";
const TRANSFORMATIONS: &str = "there are no transformations yet";
const SECRETS: &str = "data of Secrets must not enter the log or routes, where others could read them";
const CONNECT: &str = "no HTTPRoute matches a CONNECT request";

#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(bound = "T: Fields")]
pub(crate) struct WithOptions<T> {
    #[serde(default)]
    pub(crate) metadata: Meta,
    #[serde(default)]
    pub(crate) spec: OptionsSpec<T>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default, bound = "T: Fields")]
#[schemars(bound = "T: Fields")]
pub(crate) struct OptionsSpec<T> {
    /// What the options are for, in the same namespace.
    pub(crate) target_refs: Vec<TargetRef>,
    pub(crate) options: Block<T>,
    #[serde(flatten)]
    #[schemars(skip)]
    others: BTreeMap<String, Value>,
}

impl<T: Fields> WithOptions<T> {
    /// The options that could be read.
    pub(crate) fn options(&self) -> &T {
        &self.spec.options.known
    }

    /// Fields that do not decode, or that nothing reads.
    pub(crate) fn faults(&self, key: &ResourceKey) -> Vec<Fault> {
        // k8sgateway's tools leave a copy of the status there.
        let others = self.spec.others.keys().filter(|name| *name != "namespacedStatuses");
        let others = others.take(8).map(|name| Fault {
            object: key.clone(),
            field: format!("spec.{name}"),
            problem: "there is no such field".to_owned(),
            remedy: "use targetRefs and options".to_owned(),
        });
        others.chain(self.spec.options.faults(key, FIELD)).collect()
    }
}
