use std::time::Duration;

use proto::{ContentHash, Revision};

use super::Island;
use super::Step::{self, Follow, Keep, Translate, Wait};

/// An island with a clock; digests are letters.
struct Scene {
    island: Island,
    now: Duration,
    revision: Revision,
}

impl Scene {
    fn fresh() -> Scene {
        Scene { island: Island::new(Duration::from_secs(10)), now: Duration::ZERO, revision: Revision::NONE }
    }

    /// State `a` is served, by the hub.
    fn level() -> Scene {
        let mut scene = Scene::fresh();
        assert_eq!([scene.reach(true), scene.log('a'), scene.hub('a')], [Wait, Wait, Follow(Revision(1))]);
        scene
    }

    fn log(&mut self, state: char) -> Step {
        self.revision = self.revision.next();
        self.island.logged(self.revision, ContentHash(state.into()), self.now);
        self.pass(0)
    }

    fn hub(&mut self, state: char) -> Step {
        self.island.heard(Some(ContentHash(state.into())));
        self.pass(0)
    }

    fn reach(&mut self, is_reachable: bool) -> Step {
        self.island.reachable(is_reachable, self.now);
        self.pass(0)
    }

    fn pass(&mut self, millis: u64) -> Step {
        self.now += Duration::from_millis(millis);
        self.island.step(self.now)
    }
}

#[test]
fn the_hub_is_followed_state_by_state_and_never_back() {
    let mut scene = Scene::level();
    scene.log('b');
    scene.log('c');
    assert_eq!(
        [scene.hub('b'), scene.hub('a'), scene.hub('c')],
        [Follow(Revision(2)), Wait, Follow(Revision(3))]
    );
    assert_eq!((scene.island.deadline(), scene.island.behind_since()), (None, None));
}

#[test]
fn what_the_log_never_had_is_not_served_until_it_has() {
    let mut scene = Scene::level();
    assert_eq!([scene.hub('x'), scene.pass(60_000)], [Wait, Wait]);
    assert!(scene.island.behind_since().is_some(), "the publisher is to look into it");
    assert_eq!(scene.log('x'), Follow(Revision(2)));
}

#[test]
fn a_hub_that_is_away_or_behind_makes_an_island() {
    let troubles: [fn(&mut Scene) -> Step; 2] = [|scene| scene.reach(false), |scene| scene.log('b')];
    for trouble in troubles {
        let mut scene = Scene::level();
        scene.pass(5000);
        trouble(&mut scene);
        assert_eq!(
            [scene.pass(9999), scene.pass(1), scene.log('c')],
            [Follow(Revision(1)), Translate, Translate]
        );
    }
}

#[test]
fn nothing_is_translated_before_the_listing_and_proxies_wait_little_after_it() {
    let mut scene = Scene::fresh();
    assert_eq!([scene.pass(60_000), scene.log('a')], [Wait, Translate]);
    let mut scene = Scene::fresh();
    assert_eq!([scene.reach(true), scene.log('a'), scene.pass(1000)], [Wait, Wait, Translate]);
}

#[test]
fn an_agent_that_restarts_without_the_hub_serves_its_listing_soon() {
    for (listing, steps) in [('a', [Keep(Revision(2)), Wait]), ('b', [Wait, Translate])] {
        let mut scene = Scene::fresh();
        scene.log('a');
        scene.island.restored();
        assert_eq!(scene.pass(3000), Wait);
        assert_eq!([scene.log(listing), scene.pass(1000)], steps);
    }
}

#[test]
fn an_island_ends_under_steady_changes_without_going_back() {
    let mut scene = Scene::level();
    scene.log('b');
    assert_eq!([scene.pass(10_000), scene.log('c'), scene.pass(1000), scene.log('d')], [Translate; 4]);
    assert_eq!(scene.hub('b'), Translate, "far behind");
    assert_eq!([scene.hub('c'), scene.log('e'), scene.hub('d')], [Wait, Wait, Follow(Revision(4))]);
}

#[test]
fn a_silent_hub_does_not_take_over_because_a_change_was_undone() {
    let mut scene = Scene::level();
    scene.log('b');
    assert_eq!(
        [scene.pass(10_000), scene.log('a'), scene.hub('a')],
        [Translate, Translate, Follow(Revision(3))]
    );
}

#[test]
fn an_island_without_changes_ends_when_the_hub_is_back() {
    let mut scene = Scene::level();
    scene.reach(false);
    assert_eq!(
        [scene.pass(10_000), scene.hub('a'), scene.reach(true)],
        [Translate, Translate, Follow(Revision(1))]
    );
}
