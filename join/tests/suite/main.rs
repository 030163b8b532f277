//! Joining, with a real NATS in operator mode and real connections.

#![allow(clippy::unwrap_used)] // helpers of tests, which clippy does not know as such

mod hub;
mod members;
mod nats;
mod replies;
mod tokens;
