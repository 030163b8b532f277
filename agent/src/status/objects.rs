//! The statuses of objects: as they come with deltas, and as what else is known changes them.

use std::collections::BTreeSet;

use proto::{Delta, Kind, ObjectStatus, Report, ResourceKey, Revision, XdsKey};

use super::compare::{differs_in_routes_only, is_accepted};
use super::gateway::Gateway;
use super::join::{Programming, RefusedListeners, effective};
use super::recent::Recent;
use super::transitions::Transitions;
use super::{Entry, Inner};
use crate::time::now;

impl Inner {
    pub(super) fn missing(&self) -> Vec<String> {
        let mut missing: Vec<String> = Vec::new();
        if !self.listed {
            missing.push("the source has not been read yet".to_owned());
        }
        missing.extend(self.state_directory.clone());
        missing.extend(self.log_error.iter().map(|error| format!("the event log fails: {error}")));
        missing
    }

    /// The log is another one, and its revisions are: they say nothing of each other.
    pub(super) fn begin_anew(&mut self, revision: Revision) {
        self.recent = Recent::default();
        self.gateways.values_mut().for_each(Gateway::begin_anew);
        self.objects.values_mut().for_each(|entry| entry.needs = revision);
    }

    pub(super) fn touch(&mut self, delta: &Delta) {
        let keys = delta.puts.iter().map(|put| &put.key).chain(&delta.removes);
        let mut last: Option<&ResourceKey> = None;
        for key in keys.filter(|key| key.scope.kind == Kind::GATEWAY) {
            if last != Some(&key.scope) {
                self.gateways.entry(key.scope.clone()).or_default().touched = delta.revision;
                last = Some(&key.scope);
            }
        }
    }

    /// What a delta on nothing has no report on is gone.
    pub(super) fn forget_others(&mut self, delta: &Delta) {
        let reported: BTreeSet<&ResourceKey> = delta.reports.iter().map(|report| &report.key).collect();
        let gone = self.objects.keys().filter(|key| !reported.contains(key)).cloned();
        for key in gone.collect::<Vec<_>>() {
            self.report(&Report { key, status: None }, delta.revision);
        }
    }

    pub(super) fn report(&mut self, report: &Report, revision: Revision) {
        let key = &report.key;
        let Some(status) = &report.status else {
            self.note(key);
            self.belong(key, None);
            if let Some(entry) = self.objects.remove(key) {
                self.pool.release(entry.status);
            }
            self.accepted.remove(key);
            self.programmed_changed |= self.refusals.remove(key).is_some();
            self.note_programmed(key);
            if self.gateways.get(key).is_some_and(Gateway::is_unused) {
                self.gateways.remove(key);
            }
            self.faults.translated(key, &[]);
            return;
        };
        if key.kind == Kind::GATEWAY && is_accepted(status) {
            self.accepted.insert(key.clone());
        } else {
            self.accepted.remove(key);
        }
        let touched = match key.kind == Kind::GATEWAY {
            // One without any resources is served from its first report on.
            true => {
                self.gateways.entry(key.clone()).or_insert_with(|| Gateway::served_from(revision)).touched
            }
            // Its resources are its Gateway's.
            false => {
                let gateway = status.gateway.as_ref().and_then(|gateway| self.gateways.get(gateway));
                gateway.map_or(revision, |gateway| gateway.touched)
            }
        };
        self.belong(key, status.gateway.as_ref());
        let status = self.pool.share(status);
        let mut sets_too = false;
        match self.objects.get_mut(key) {
            Some(entry) => {
                if !differs_in_routes_only(&entry.status, &status) {
                    entry.needs = touched;
                    sets_too = true;
                }
                self.pool.release(std::mem::replace(&mut entry.status, status));
            }
            None => {
                let entry = Entry { status, times: Transitions::default(), needs: touched };
                self.objects.insert(key.clone(), entry);
                sets_too = true;
            }
        }
        // A count of routes says nothing to ListenerSets.
        if sets_too { self.refresh_with_sets(key) } else { self.refresh(key) }
    }

    /// Notes which Gateway a ListenerSet belongs to.
    fn belong(&mut self, key: &ResourceKey, gateway: Option<&ResourceKey>) {
        if key.kind != Kind::LISTENER_SET {
            return;
        }
        let before = self.objects.get(key).and_then(|entry| entry.status.gateway.clone());
        if let Some(before) = before.filter(|before| Some(before) != gateway)
            && let Some(sets) = self.sets.get_mut(&before)
        {
            sets.remove(key);
            if sets.is_empty() {
                self.sets.remove(&before);
            }
        }
        if let Some(gateway) = gateway {
            self.sets.entry(gateway.clone()).or_default().insert(key.clone());
        }
    }

    /// Brings a Gateway up to date and its ListenerSets.
    pub(super) fn refresh_with_sets(&mut self, gateway: &ResourceKey) {
        self.refresh(gateway);
        for set in self.sets.get(gateway).cloned().unwrap_or_default() {
            self.refresh(&set);
        }
    }

    fn note(&mut self, key: &ResourceKey) {
        if let Some(changed) = &mut self.changed {
            changed.insert(key.clone());
        }
    }

    pub(super) fn heal(&mut self, keys: &[XdsKey]) {
        let mut healed = Vec::new();
        for (object, refusals) in &mut self.refusals {
            let before = refusals.len();
            refusals.retain(|piece, _| !keys.contains(piece));
            if refusals.len() < before {
                healed.push(object.clone());
            }
        }
        self.refusals.retain(|_, refusals| !refusals.is_empty());
        self.programmed_changed |= !healed.is_empty();
        for object in healed {
            self.refresh(&object);
        }
    }

    /// Brings transition times and the fault log up to date with an object's status.
    pub(super) fn refresh(&mut self, key: &ResourceKey) {
        self.note_programmed(key);
        let Some(entry) = self.objects.get(key) else {
            let (refusals, none) = (self.refusals_of(key), RefusedListeners::new());
            let status = effective(key, &ObjectStatus::default(), &Programming::Done, &none, Some(&refusals));
            self.faults.translated(key, &status.faults);
            return;
        };
        let status = self.effective(key, entry);
        self.faults.translated(key, &status.faults);
        self.note(key);
        if let Some(entry) = self.objects.get_mut(key) {
            entry.times.update(&status, now());
        }
    }
}
