//! The core in a simulated world, and the whole with real threads and disks.

mod fleet;
mod property;
mod replicas;
mod scripts;
mod world;
