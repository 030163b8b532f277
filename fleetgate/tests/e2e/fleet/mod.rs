//! A fleet of real processes: NATS, translators, distributors, agents, Envoys.

mod cable;
mod chaos;
mod direct;
mod in_kubernetes;
mod scene;
mod serving;
