//! DirectResponse of k8sgateway 1.18: an answer that the proxy gives by itself.

use serde::Deserialize;

use super::{Fields, api};

/// `gateway.gloo.solo.io/v1alpha1`. It has no status: the routes that refer to it tell what is wrong.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub(crate) struct DirectResponse {
    pub(crate) spec: DirectResponseSpec,
}

api! {
    struct DirectResponseSpec {
        /// The status of the answer.
        #[schemars(range(min = 200, max = 599))]
        status: u32,
        /// Its body, of 4096 bytes at most.
        #[serde(default)]
        #[schemars(length(max = 4096))]
        body: String,
    }
}

impl Fields for DirectResponseSpec {
    const UNSUPPORTED: &'static [(&'static str, &'static str)] = &[];
}
