//! How an empty replica finds the groups, or forms them.

use std::{
    sync::{Arc, mpsc},
    thread,
    time::{Duration, Instant},
};

use crate::{
    Config, Error, calls,
    shared::{Shared, TICK},
    wire::{Greeting, Identity, Member},
};

/// Replicas do not start at the same moment: waiting is no problem before this.
const GRACE: Duration = Duration::from_secs(2);

enum Verdict {
    Found(Greeting),
    Wait(String),
}

/// Asks the peers until there are groups; `None` if the replica stops first.
pub(crate) fn discover(shared: &Arc<Shared>, own: &Identity) -> Result<Option<Greeting>, Error> {
    let (config, start) = (&shared.config, Instant::now());
    while !shared.is_stopping() {
        let (sender, answers) = mpsc::channel();
        for peer in config.peers.iter().filter(|peer| **peer != config.address) {
            let (peer, sender, transport) = (peer.clone(), sender.clone(), shared.transport.clone());
            shared.runtime.spawn(async move {
                let answer = calls::greet(&*transport, &peer).await;
                let _ = sender.send((peer, answer));
            });
        }
        drop(sender);
        match judge(config, own, answers)? {
            Verdict::Found(greeting) => return Ok(Some(greeting)),
            Verdict::Wait(why) if start.elapsed() > GRACE => shared.report(format!("no groups yet: {why}")),
            Verdict::Wait(_) => {}
        }
        thread::sleep(TICK);
    }
    Ok(None)
}

/// Only the first of the peers forms groups, and only if all are empty and agree on who the peers are.
fn judge(
    config: &Config,
    own: &Identity,
    answers: impl IntoIterator<Item = (String, Result<Greeting, String>)>,
) -> Result<Verdict, Error> {
    let mut founders = vec![Member { id: own.id, address: config.address.clone(), voter: true }];
    let mut obstacles = Vec::new();
    for (address, answer) in answers {
        let greeting = match answer {
            Ok(greeting) => greeting,
            Err(error) => {
                obstacles.push(format!("peer {address} does not answer: {error}"));
                continue;
            }
        };
        let (id, checked) =
            (greeting.identity.id, greeting.identity.check(config, format!("peer {address}")));
        if greeting.identity.lineage != 0 {
            return checked.map(|()| Verdict::Found(greeting));
        } else if let Err(error) = checked {
            obstacles.push(error.to_string());
        } else if greeting.peers != config.peers {
            obstacles.push(format!("peer {address} has the peers {:?}; give all the same", greeting.peers));
        } else if founders.iter().any(|founder| founder.id == id) {
            obstacles.push(format!("peer {address} is a second name of a replica; name each by its address"));
        } else {
            founders.push(Member { id, address, voter: true });
        }
    }
    founders.sort_by(|a, b| a.address.cmp(&b.address));
    if founders.len() < config.peers.len() || founders[0].id != own.id {
        let first = || format!("peer {} is to form them", founders[0].address);
        return Ok(Verdict::Wait(obstacles.into_iter().min().unwrap_or_else(first)));
    }
    let identity = Identity { lineage: own.id, founders, ..own.clone() };
    Ok(Verdict::Found(Greeting { identity, ..Greeting::default() }))
}
