//! Translation against goldens, by scripts, and against itself from scratch.

// Helpers of tests, which clippy does not know as such; tests may see their environment.
#![allow(clippy::unwrap_used, clippy::disallowed_methods)]

mod delegation;
mod equivalence;
mod extensions;
mod golden;
mod options;
mod scripts;
mod yaml;
