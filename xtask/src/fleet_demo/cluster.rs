//! Commands in one cluster of the demo.

use std::time::{Duration, Instant};

use crate::Outcome;
use crate::demo::interrupt::Interrupt;
use crate::testbed::Bed;

/// For what never comes.
const PATIENCE: Duration = Duration::from_secs(600);
const PAUSE: Duration = Duration::from_millis(500);

const EVIDENCE: &str = r#"exec 2>&1; set +e
kubectl get pods,services,gateways -A -o wide
kubectl get events -A --field-selector type=Warning | tail -n 30
kubectl get pods -A --no-headers -l app!=quickstart-echo | while read -r namespace pod rest; do
  echo "-- log of $namespace/$pod"
  kubectl logs -n "$namespace" "$pod" --tail=10 --previous 2>/dev/null
  kubectl logs -n "$namespace" "$pod" --tail=40
done; true"#;

pub(super) struct Cluster<'a> {
    pub(super) name: &'static str,
    pub(super) bed: Bed,
    pub(super) interrupt: &'a Interrupt,
}

impl Cluster<'_> {
    /// What a command line prints.
    pub(super) fn shell(&self, line: &str) -> Outcome<String> {
        self.interrupt.check()?;
        self.bed.output(&["sh", "-ec", line]).map_err(|problem| format!("{}: {problem}", self.name))
    }

    /// Prints a command line, and runs it.
    pub(super) fn show(&self, line: &str) -> Outcome {
        println!("{}$ {line}", self.name);
        self.shell(line).map(drop)
    }

    /// The same for helm, which waits until all is ready; what it prints.
    pub(super) fn helm(&self, line: &str) -> Outcome<String> {
        println!("{}$ helm {line}", self.name);
        self.shell(&format!("helm {line} --wait --timeout {PATIENCE:?}"))
    }

    /// One where only hardened pods may run.
    pub(super) fn make_namespace(&self, name: &str) -> Outcome {
        let label = "pod-security.kubernetes.io/enforce=restricted";
        self.shell(&format!("kubectl create namespace {name}; kubectl label namespace {name} {label}"))
            .map(drop)
    }

    /// Tries until it works; the error has the last problem.
    pub(super) fn until<T>(&self, what: &str, attempt: impl Fn() -> Outcome<T>) -> Outcome<T> {
        let begun = Instant::now();
        loop {
            match attempt() {
                Err(_) if begun.elapsed() < PATIENCE => self.interrupt.pause(PAUSE)?,
                last => {
                    return last
                        .map_err(|problem| format!("{}: waited in vain for {what}: {problem}", self.name));
                }
            }
        }
    }

    pub(super) fn print_evidence(&self) {
        eprintln!(
            "\n== what there is in {}\n{}",
            self.name,
            self.shell(EVIDENCE).unwrap_or_else(|problem| problem)
        );
    }
}
