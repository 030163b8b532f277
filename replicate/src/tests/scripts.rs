//! The scripts in `testdata/`. `REWRITE=1` writes what they expect.

use std::mem::take;

use super::world::{GROUPS, Host, World};

#[test]
fn scripts() {
    datadriven::walk(concat!(env!("CARGO_MANIFEST_DIR"), "/testdata"), |file| {
        let mut world = World::default();
        file.run(|case| {
            for line in case.input.lines() {
                command(&mut world, &line.split_whitespace().collect::<Vec<_>>());
                world.deliver(usize::MAX);
            }
            let hosts = world.hosts.iter().map(|(name, host)| format!("{name}: {}", describe(host)));
            take(&mut world.events).into_iter().chain(hosts).map(|line| line + "\n").collect::<String>()
        });
    });
}

fn command(world: &mut World, words: &[&str]) {
    match *words {
        ["form", ref names @ ..] => *world = World::form(names),
        ["tick", ticks] => world.tick(ticks.parse().unwrap(), usize::MAX),
        // An entry a letter, in each group.
        ["propose", at, letters] => {
            for (letter, group) in letters.chars().flat_map(|l| (0..GROUPS).map(move |group| (l, group))) {
                if let Err(error) = world.propose(at, group, &letter.to_string()) {
                    world.events.insert(format!("{at}: {error}"));
                }
            }
        }
        ["cut", a, b] => world.cut(a, b),
        ["drop", from, to] => _ = world.dropped.insert((from.into(), to.into())),
        ["isolate", name] => world.isolate(name),
        ["recover"] => world.dropped.clear(),
        ["kill", name] => world.host(name).node = None,
        ["restart", ref names @ ..] => names.iter().for_each(|name| world.restart(name)),
        ["add" | "wipe", name] => world.add(name),
        ["truncate", name] => _ = world.host(name).records.pop(),
        ["remove", name, "at", at] => world.host(at).node.as_mut().unwrap().remove(name),
        ["leave", name] => world.host(name).node.as_mut().unwrap().groups.iter_mut().for_each(|g| g.leave()),
        ["flushes"] => {
            let flushes: Vec<_> = world.hosts.values_mut().map(|host| take(&mut host.flushes)).collect();
            world.events.insert(format!("flushes {flushes:?}"));
        }
        _ => panic!("unknown command {words:?}"),
    }
}

/// One description for the groups that agree. A learner has a `?`.
fn describe(host: &Host) -> String {
    let Some(node) = &host.node else { return "down".into() };
    if node.is_removed() {
        return "removed".into();
    }
    let mut groups = Vec::new();
    for (group, state) in node.groups.iter().zip(&host.states) {
        let (view, members) = (group.view(), group.roster.members.iter());
        let members: Vec<_> =
            members.map(|m| format!("{}{}{}", m.address, m.id, if m.voter { "" } else { "?" })).collect();
        let current = if view.current_from.is_some_and(|at| at <= view.commit) { "current" } else { "stale" };
        let leader = view.leader.as_deref().unwrap_or("none");
        groups.push(format!(
            "term {} leader {leader} {current} [{}] {state:?}",
            view.term,
            members.join(" ")
        ));
    }
    groups.dedup();
    groups.join(" | ")
}
