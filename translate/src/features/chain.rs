//! HTTP filters that features bring along.

use envoy_types::pb::google::protobuf::Any;

/// Place of a filter in the chain, the one order for all; within a stage, filters sort by name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Stage {
    /// Changes answers last, also those of other filters.
    Answers,
    /// Fails requests on purpose, as a network would.
    Fault,
    /// Answers preflights before anything else may refuse them.
    Cors,
    /// Counts requests, also those that are refused later.
    RateLimit,
    /// Refuses what a route must not get.
    Guard,
    /// Reads the bodies of those that may pass.
    Buffer,
    /// Makes gRPC of a request.
    Grpc,
    /// Makes a request ready to be answered with a redirect.
    Redirect,
    /// Says to which endpoint a request goes.
    Session,
}

/// A filter that does nothing but for routes that configure it. A port has it while a route there uses it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ChainFilter {
    pub(crate) stage: Stage,
    /// By which routes configure it.
    pub(crate) name: &'static str,
    /// Its configuration, unless the port's options give one.
    pub(crate) config: fn() -> Any,
}

/// A filter by its place and name, with its configuration.
pub(crate) type Configured = ((Stage, &'static str), Any);
