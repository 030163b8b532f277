//! Brings the hub's log to what the local log has, and keeps it there. Only the replica that leads publishes.
//!
//! Nothing is queued while NATS is away: the local log has the newest of each object, and what differs is published
//! afterwards, as a new epoch.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use link::{Settings, Standing};
use proto::{Change, Epoch, Event, KINDS, ResourceKey, Revision};
use shard::{Batch, History, Told};
use store::EventLog;
use store::jetstream::ClusterLog;
use tokio::sync::{broadcast, watch};
use tokio::time::{Instant, sleep, sleep_until};

use crate::Hub;

const FIRST_RETRY: Duration = Duration::from_millis(100);
const LONGEST_RETRY: Duration = Duration::from_secs(2);
/// How often the stream is looked at; also how far the hub may be behind before its log is compared again.
const CHECK: Duration = Duration::from_secs(3);
/// A hub that stays behind may be overloaded: its log is compared less and less often, down to this.
const LONGEST_DOUBT: Duration = Duration::from_secs(60);

/// What publishing needs.
pub(crate) struct Publisher {
    pub(crate) hub: Hub,
    pub(crate) log: Arc<dyn EventLog>,
    pub(crate) settings: Settings,
    pub(crate) told: Arc<dyn Told>,
    /// Each is sent after `standing` has its revision.
    pub(crate) batches: broadcast::Sender<Arc<Batch>>,
    pub(crate) standing: watch::Receiver<Standing>,
}

impl Publisher {
    /// Runs until it is dropped.
    pub(crate) async fn run(mut self) {
        let mut leads = self.hub.leads.clone();
        while self.standing.wait_for(|standing| standing.listed).await.is_ok()
            && leads.wait_for(|leads| *leads).await.is_ok()
        {
            tokio::select! {
                () = self.lead() => {}
                true = async { leads.wait_for(|leads| !leads).await.is_ok() } => {}
            }
        }
    }

    async fn lead(&self) {
        let Hub { nats, cluster, credentials, .. } = &self.hub;
        let remote = ClusterLog::new(nats.clone(), cluster.clone(), credentials.partitions());
        let (mut pause, mut doubt) = (FIRST_RETRY, CHECK);
        loop {
            let batches = self.batches.subscribe();
            let revision = Revision(self.standing.borrow().revision);
            let publishing = async {
                let epoch = self.reconcile(&remote, revision).await?;
                if std::mem::replace(&mut pause, FIRST_RETRY) > FIRST_RETRY {
                    tracing::info!("mended: events reach the hub again");
                }
                self.follow(&remote, (epoch, revision), batches, &mut doubt).await
            };
            if let Err(error) = publishing.await {
                if pause == FIRST_RETRY {
                    tracing::warn!("events do not reach the hub, and wait in the local log: {error}");
                }
                sleep(pause).await;
                pause = (pause * 2).min(LONGEST_RETRY);
            }
        }
    }

    async fn reconcile(&self, remote: &ClusterLog, revision: Revision) -> Result<Epoch, store::Error> {
        let there = remote.inventory().await?;
        let epoch =
            Epoch(there.iter().map(|event| event.epoch.0).max().unwrap_or_default().saturating_add(1));
        let mut here = self.log.state(revision).await?;
        let observed_unix_nanos = here.last().map_or(0, |event| event.observed_unix_nanos);
        here.push(Event { observed_unix_nanos, ..self.settings.event(self.hub.cluster.clone()) });
        let here = here.iter().filter_map(|event| self.outgoing(event, epoch));
        self.publish(remote, difference(there, here, epoch)).await?;
        Ok(epoch)
    }

    /// Publishes what comes after a revision, until the two logs may differ.
    async fn follow(
        &self,
        remote: &ClusterLog,
        (epoch, after): (Epoch, Revision),
        mut batches: broadcast::Receiver<Arc<Batch>>,
        doubt: &mut Duration,
    ) -> Result<(), store::Error> {
        let begun = Instant::now();
        let mut check = begun + CHECK;
        loop {
            let mut taken = tokio::select! {
                batch = batches.recv() => vec![batch.ok()],
                () = sleep_until(check) => {
                    check = Instant::now() + CHECK;
                    if self.is_in_doubt(begun.elapsed(), doubt) || remote.is_replaced().await? {
                        return Ok(());
                    }
                    continue;
                }
            };
            taken.extend((0..batches.len()).map(|_| batches.try_recv().ok()));
            let Some(taken) = taken.into_iter().collect::<Option<Vec<_>>>() else { return Ok(()) };
            let events = taken.iter().filter(|batch| batch.revision > after).flat_map(|batch| &batch.events);
            let events: Vec<Event> = events.filter_map(|event| self.outgoing(event, epoch)).collect();
            let observed = events.first().map_or(0, |event| event.observed_unix_nanos);
            self.publish(remote, events).await?;
            shard::hop("published", observed);
        }
    }

    /// A hub that stays behind may have something else in its log: a late event of a deposed leader, a lost one.
    fn is_in_doubt(&self, since_compared: Duration, doubt: &mut Duration) -> bool {
        let behind = Duration::from_millis(self.standing.borrow().behind_millis.unwrap_or_default());
        if behind < CHECK {
            *doubt = CHECK;
        } else if since_compared >= *doubt {
            *doubt = (*doubt * 2).min(LONGEST_DOUBT);
            return true;
        }
        false
    }

    /// An event as the hub has it. The end of a listing is not published: deletes are exact.
    fn outgoing(&self, event: &Event, epoch: Epoch) -> Option<Event> {
        let key = event.key.in_cluster(self.hub.cluster.clone());
        matches!(event.change, Change::Upsert(_) | Change::Delete).then(|| Event {
            key,
            epoch,
            ..event.clone()
        })
    }

    async fn publish(&self, remote: &ClusterLog, mut events: Vec<Event>) -> Result<(), store::Error> {
        while !events.is_empty() {
            match remote.publish(&events).await {
                Ok(_) => break,
                Err(store::Error::Refused { key, reason })
                    if events.iter().any(|event| event.key == *key) =>
                {
                    self.told.refused(&key.in_cluster(proto::ClusterId::LOCAL), &reason);
                    events.retain(|event| event.key != *key);
                }
                Err(error) => return Err(error),
            }
        }
        metrics::counter!(crate::PUBLISHED).increment(events.len() as u64);
        Ok(())
    }
}

/// What makes the objects `there` those `here`: upserts, what is referred to first; deletes, the other way round; and
/// last the settings, which end a listing.
fn difference(there: Vec<Event>, here: impl Iterator<Item = Event>, epoch: Epoch) -> Vec<Event> {
    let mut there: BTreeMap<ResourceKey, Event> =
        there.into_iter().map(|event| (event.key.clone(), event)).collect();
    let differs =
        |event: &Event| there.remove(&event.key).as_ref().and_then(link::version) != link::version(event);
    let mut events: Vec<Event> = here.filter(differs).collect();
    events.extend(there.into_values().map(|event| Event { change: Change::Delete, epoch, ..event }));
    events.sort_by_cached_key(|event| {
        let rank = KINDS.iter().position(|row| row.kind == event.key.kind).unwrap_or(KINDS.len());
        (Settings::are_at(&event.key), if event.change == Change::Delete { usize::MAX - rank } else { rank })
    });
    events
}

#[cfg(test)]
mod tests {
    use link::Settings;
    use proto::{Change, ClusterId, Epoch, Event, Kind, ResourceKey};

    fn settings() -> Event {
        Settings::default().event(ClusterId::LOCAL)
    }

    fn object(kind: Kind, name: &str, content: &'static str) -> Event {
        Event {
            key: ResourceKey::local(kind, "a", name),
            change: Change::Upsert(content.into()),
            ..settings()
        }
    }

    fn published(there: &[Event], here: &[Event]) -> Vec<String> {
        let line =
            |event: Event| format!("{}{}", if event.change == Change::Delete { '-' } else { '+' }, event.key);
        super::difference(there.to_vec(), here.iter().cloned(), Epoch(2)).into_iter().map(line).collect()
    }

    #[test]
    fn a_fresh_agent_publishes_nothing_that_is_unchanged() {
        let there = [object(Kind::SERVICE, "s", "1"), settings()];
        let relisted = Event { resource_version: "99".into(), epoch: Epoch(2), ..there[0].clone() };
        assert_eq!(published(&there, &[relisted, settings()]), [""; 0]);
    }

    #[test]
    fn differences_are_made_before_anything_is_broken_and_the_settings_end_them() {
        let unreadable = Event { change: Change::Unknown("?".into()), ..object(Kind::SERVICE, "s", "") };
        let there = [object(Kind::SERVICE, "old", "1"), object(Kind::HTTP_ROUTE, "old", "1"), unreadable];
        let here = [settings(), object(Kind::HTTP_ROUTE, "r", "2"), object(Kind::SERVICE, "s", "1")];
        let expected =
            ["+Service a/s", "+HTTPRoute a/r", "-HTTPRoute a/old", "-Service a/old", "+Cluster settings"];
        assert_eq!(published(&there, &here), expected);
    }
}
