use std::collections::BTreeMap;

use proptest::prelude::{Strategy, prop_assert, prop_assert_eq, proptest};
use proptest::{collection, option};
use proto::{
    Base, Change, ClusterId, ContentHash, Delta, Epoch, Event, Kind, ObjectStatus, Put, Report, ResourceKey,
    Revision, XdsKey, XdsKind,
};

use crate::{ClusterDelta, Configuration, Ledger, Settings};

/// What each of a few objects becomes; `None` if it goes.
type Edit = BTreeMap<u8, Option<u8>>;

fn edits() -> impl Strategy<Value = Vec<Edit>> {
    collection::vec(collection::btree_map(0..6_u8, option::of(0..3_u8), 0..5), 1..6)
}

fn key(number: u8) -> ResourceKey {
    // Some are long enough for a length of two bytes.
    ResourceKey::local(Kind::GATEWAY, "default", number.to_string().repeat(1 + 30 * usize::from(number)))
}

fn delta(edit: &Edit) -> Delta {
    let mut delta = Delta::default();
    for (&number, &value) in edit {
        let piece = XdsKey::new(key(number), XdsKind::Cluster, "c");
        match value {
            Some(value) => delta.puts.push(Put::new(piece, vec![value])),
            None => delta.removes.push(piece),
        }
        let status =
            value.map(|value| ObjectStatus { observed_generation: value.into(), ..Default::default() });
        delta.reports.push(Report { key: key(number), status });
    }
    delta
}

fn encoded(edit: &Edit) -> ClusterDelta {
    ClusterDelta::new(&ClusterId::LOCAL, Some(ContentHash(1)), &delta(edit))
}

fn fold(edits: &[Edit]) -> Configuration {
    let mut configuration = Configuration::default();
    edits.iter().for_each(|edit| configuration.apply(&encoded(edit)));
    configuration
}

fn state(edits: &[Edit]) -> Edit {
    let mut state: Edit = edits.iter().flatten().map(|(number, value)| (*number, *value)).collect();
    state.retain(|_, value| value.is_some());
    state
}

fn ledger(edits: &[Edit], cluster: &str) -> Ledger {
    let mut ledger = Ledger::default();
    for (place, (&number, value)) in edits.iter().flatten().enumerate() {
        let event = Event {
            key: key(number).in_cluster(ClusterId(cluster.into())),
            resource_version: place.to_string().into(),
            change: value.map_or(Change::Delete, |value| Change::Upsert(vec![value].into())),
            ..Settings::default().event(ClusterId::LOCAL)
        };
        ledger.take(Revision(place as u64), &event);
    }
    ledger
}

proptest! {
    #[test]
    fn encoded_deltas_fold_as_decoded_ones_do(edits in edits()) {
        let expected = Delta { base: Base::Nothing, ..delta(&state(&edits)) };
        prop_assert_eq!(fold(&edits).whole().decoded().unwrap(), expected);
    }

    #[test]
    fn a_difference_has_what_differs_and_nothing_else(from in edits(), to in edits()) {
        let (before, after) = (state(&from), state(&to));
        let differs = (0..6).filter(|number| before.get(number) != after.get(number));
        let expected = differs.map(|number| (number, after.get(&number).copied().flatten())).collect();
        prop_assert_eq!(fold(&from).difference(&fold(&to).whole()).decoded().unwrap(), delta(&expected));
        prop_assert_eq!(fold(&from).checksum() == fold(&to).checksum(), before == after);
    }

    #[test]
    fn merged_and_split_deltas_do_the_same(first in edits(), then in edits(), bytes in 1..2000_usize) {
        let expected = fold(&[first.clone(), then.clone()].concat());
        for delta in [ClusterDelta::merge(then.iter().map(encoded).collect()).unwrap(), expected.whole()] {
            let (mut configuration, parts) = (fold(&first), delta.split(bytes));
            parts.iter().for_each(|part| configuration.apply(part));
            prop_assert_eq!(configuration.checksum(), expected.checksum());
            prop_assert_eq!(configuration.head().digest(), Some(ContentHash(1)));
            prop_assert!(parts.iter().rev().skip(1).all(|part| part.digest().is_none()));
        }
    }

    #[test]
    fn a_digest_is_of_the_objects_and_not_of_their_history(one in edits(), other in edits()) {
        let digest = ledger(&one, "local").digest();
        prop_assert_eq!(digest, ledger(&[state(&one)], "east").digest());
        prop_assert_eq!(digest == ledger(&other, "local").digest(), state(&one) == state(&other));
    }
}

#[test]
fn a_sweep_takes_older_objects_of_its_kind_out_of_the_digest() {
    let mut ledger = ledger(&[Edit::from([(1, Some(1))])], "local");
    let sweep = |kind| Event::synced(ClusterId::LOCAL, kind, Epoch(1), Epoch(1), 0);
    ledger.take(Revision(2), &sweep(Kind::SERVICE));
    assert_ne!(ledger.digest(), ContentHash::default());
    ledger.take(Revision(3), &sweep(Kind::GATEWAY));
    assert_eq!(ledger.digest(), ContentHash::default());
}

#[test]
fn settings_survive_the_log() {
    let settings = Settings { env: translate::Env::pods() };
    assert_eq!(Settings::of(&settings.event(ClusterId::LOCAL)), Some(settings));
}
