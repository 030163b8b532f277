//! The Gateway API's rules: what attaches where, what may refer to what, and what to say about it.

mod addresses;
mod backend_tls;
pub(crate) mod class;
mod conflicts;
pub(crate) mod delegation;
mod frontend_tls;
pub(crate) mod gateway;
pub(crate) mod gateway_status;
pub(crate) mod grpc;
pub(crate) mod health;
pub(crate) mod l4_route;
mod listener;
mod listener_filters;
mod listener_set;
pub(crate) mod listener_set_status;
mod parameters;
pub(crate) mod parent;
pub(crate) mod placement;
mod proxies;
pub(crate) mod rule;
pub(crate) mod rules;
pub(crate) mod supported;
pub(crate) mod views;

use crate::resolve::{
    Problem, RuleCx, backend_ref, ca, check_regex, fault, grant, installed, namespaces, path, sentence,
};
