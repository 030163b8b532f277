//! Equal values, kept once.

use std::collections::HashSet;
use std::hash::Hash;
use std::sync::Arc;

/// Interns values that many owners have in common. Most routes of a Gateway have the same status.
#[derive(Debug, Default)]
pub struct Pool<T>(HashSet<Arc<T>>);

impl<T: Clone + Eq + Hash> Pool<T> {
    /// The one copy of a value. It stays here until all its owners have called [`Pool::release`].
    pub fn share(&mut self, value: &T) -> Arc<T> {
        self.0.get(value).cloned().unwrap_or_else(|| {
            let shared = Arc::new(value.clone());
            self.0.insert(Arc::clone(&shared));
            shared
        })
    }

    /// Takes back what [`Pool::share`] gave.
    pub fn release(&mut self, shared: Arc<T>) {
        // The pool is the other owner.
        if Arc::strong_count(&shared) == 2 {
            self.0.remove(&shared);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::Pool;

    #[test]
    fn a_value_is_kept_once_and_goes_with_its_last_owner() {
        let mut pool = Pool::default();
        let (first, second, other) = (pool.share(&1), pool.share(&1), pool.share(&2));
        assert!(Arc::ptr_eq(&first, &second));
        pool.release(first);
        pool.release(other);
        assert!(pool.0.iter().eq([&second]));
        pool.release(second);
        assert!(pool.0.is_empty());
    }
}
