//! Things by small numbers, and the numbers by what names a thing. The name is kept once, in the thing itself: there are
//! several nodes and dependencies for each route of a fleet.

use std::hash::{BuildHasher, Hash};

use hashbrown::HashTable;
use rustc_hash::FxBuildHasher;

/// Something that has a name.
pub(crate) trait Named {
    type Name: Eq + Hash;

    fn name(&self) -> &Self::Name;
}

impl<K: Eq + Hash, V> Named for (K, V) {
    type Name = K;

    fn name(&self) -> &K {
        &self.0
    }
}

/// Numbers of what is gone are given anew.
#[derive(Debug)]
pub(crate) struct Slab<T> {
    things: Vec<Option<T>>,
    free: Vec<u32>,
    numbers: HashTable<u32>,
}

impl<T> Default for Slab<T> {
    fn default() -> Self {
        Slab { things: Vec::new(), free: Vec::new(), numbers: HashTable::new() }
    }
}

impl<T: Named> Slab<T> {
    /// The number of the thing with a name.
    pub(crate) fn find(&self, name: &T::Name) -> Option<u32> {
        let is_it = |number: &u32| self.get(*number).is_some_and(|thing| thing.name() == name);
        self.numbers.find(FxBuildHasher.hash_one(name), is_it).copied()
    }

    /// The thing with a name.
    pub(crate) fn named(&self, name: &T::Name) -> Option<&T> {
        self.get(self.find(name)?)
    }

    /// The name of the thing must stay as it is.
    pub(crate) fn named_mut(&mut self, name: &T::Name) -> Option<&mut T> {
        self.get_mut(self.find(name)?)
    }

    pub(crate) fn get(&self, number: u32) -> Option<&T> {
        self.things.get(number as usize)?.as_ref()
    }

    /// The name of the thing must stay as it is.
    pub(crate) fn get_mut(&mut self, number: u32) -> Option<&mut T> {
        self.things.get_mut(number as usize)?.as_mut()
    }

    /// Takes a thing in; there must be none of its name.
    pub(crate) fn add(&mut self, thing: T) -> u32 {
        let hash = FxBuildHasher.hash_one(thing.name());
        let number = match self.free.pop() {
            Some(number) => {
                self.things[number as usize] = Some(thing);
                number
            }
            None => {
                // A list that doubles leaves up to half of its room unused.
                if self.things.len() == self.things.capacity() {
                    self.things.reserve_exact(self.things.len() / 8 + 16);
                }
                self.things.push(Some(thing));
                u32::try_from(self.things.len() - 1).expect("invariant: fewer than 2^32 things")
            }
        };
        let things = &self.things;
        let rehash = |number: &u32| {
            things[*number as usize].as_ref().map_or(0, |thing| FxBuildHasher.hash_one(thing.name()))
        };
        self.numbers.insert_unique(hash, number, rehash);
        number
    }

    pub(crate) fn remove(&mut self, number: u32) -> Option<T> {
        let thing = self.things.get_mut(number as usize)?.take()?;
        let hash = FxBuildHasher.hash_one(thing.name());
        if let Ok(entry) = self.numbers.find_entry(hash, |other| *other == number) {
            entry.remove();
        }
        self.free.push(number);
        Some(thing)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &T> {
        self.things.iter().flatten()
    }
}

#[cfg(test)]
mod tests {
    use super::{Named, Slab};

    impl Named for String {
        type Name = String;

        fn name(&self) -> &String {
            self
        }
    }

    #[test]
    fn things_are_found_by_name_and_number() {
        let mut slab = Slab::default();
        let names: Vec<String> = (0..100).map(|number| format!("n{number}")).collect();
        let numbers: Vec<u32> = names.iter().map(|name| slab.add(name.clone())).collect();
        for (name, number) in names.iter().zip(&numbers).step_by(2) {
            assert_eq!(slab.remove(*number).as_ref(), Some(name));
        }
        for (place, (name, number)) in names.iter().zip(&numbers).enumerate() {
            let there = !place.is_multiple_of(2);
            assert_eq!(slab.find(name), there.then_some(*number));
            assert_eq!(slab.get(*number), there.then_some(name));
        }
        assert_eq!(slab.remove(numbers[0]), None);
        let last = numbers[98];
        assert_eq!(slab.add("new".to_owned()), last, "a number that is free is given anew");
        assert_eq!(slab.iter().count(), 51);
    }
}
