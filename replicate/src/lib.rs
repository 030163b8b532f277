//! Raft groups over a shared transport and a shared disk.
