//! Faults at random.

use proptest::prelude::{ProptestConfig, any, proptest};

use super::world::{GROUPS, World};

const NAMES: [&str; 3] = ["a", "b", "c"];

fn run(steps: Vec<(u8, usize, u8)>) {
    let mut world = World::form(&NAMES);
    world.tick(1, usize::MAX);
    let mut wiped = false;
    for (serial, (kind, who, amount)) in steps.into_iter().enumerate() {
        let (name, amount) = (NAMES[who], usize::from(amount));
        match kind {
            0 => world.isolate(name),
            1 => _ = world.dropped.insert((name.into(), NAMES[amount % 3].into())),
            2 | 3 => world.dropped.clear(),
            4 | 5 => world.restart(name),
            6 => world.host(name).doomed = true,
            7 => world.flying.extend(world.flying.clone().into_iter().rev().take(8)),
            8 if !std::mem::replace(&mut wiped, true) => world.add(name),
            8..=12 => world.tick(amount % 20, amount / 8),
            _ => NAMES
                .iter()
                .for_each(|name| _ = world.propose(name, who as u16 % GROUPS, &format!("{serial}{name} "))),
        }
        world.deliver(amount % 8);
    }
    world.dropped.clear();
    NAMES.iter().for_each(|name| world.restart(name));
    world.tick(100, usize::MAX);
    assert!(world.events.iter().all(|event| event.contains("a snapshot")), "{:?}", world.events);
    for host in world.hosts.values() {
        for ((group, _), state) in &world.history {
            assert!(host.states[usize::from(*group)].starts_with(state));
        }
        for group in &host.node.as_ref().unwrap().groups {
            assert!(group.view().current_from.is_some());
            assert_eq!(group.roster.members.iter().filter(|member| member.voter).count(), 3);
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, max_shrink_iters: 300, ..ProptestConfig::with_cases(48) })]

    #[test]
    fn replicas_agree_lose_nothing_and_recover(
        steps in proptest::collection::vec((0..20u8, 0..3usize, any::<u8>()), 0..120),
    ) {
        run(steps);
    }
}
