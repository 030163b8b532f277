//! The examples in `examples/rows/`, each with an Envoy of its own. The README there has the format.

mod expect;
mod step;

use std::collections::BTreeMap;
use std::fs;
use std::panic::AssertUnwindSafe;
use std::path::{Path, PathBuf};

use futures_util::FutureExt;
use loadtest::backend::{Backend, Options};
use serde::Deserialize;
use serde_json::json;

use self::step::Step;
use crate::harness::{Instance, free_port, until};

#[derive(Deserialize)]
struct Checks {
    steps: Vec<Step>,
    #[serde(default)]
    faults: Vec<String>,
    #[serde(default)]
    arguments: Vec<String>,
}

/// An example that runs.
struct Row {
    instance: Instance,
    backends: BTreeMap<&'static str, Backend>,
}

#[tokio::test]
async fn each_example_does_what_its_checks_say() {
    let only = std::env::var("ROWS").ok();
    let mut rows = entries(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../examples/rows"));
    rows.retain(|row| {
        row.is_dir() && only.as_ref().is_none_or(|only| only.split(',').any(|name| row.ends_with(name)))
    });
    assert!(!rows.is_empty(), "there is no such row");
    let mut failed = Vec::new();
    for row in &rows {
        match AssertUnwindSafe(Box::pin(run(row))).catch_unwind().await {
            Ok(Some(())) => {}
            Ok(None) => return,
            Err(_) => failed.extend(row.file_name()),
        }
    }
    assert!(failed.is_empty(), "rows that failed: {failed:?}");
}

/// `None` without an Envoy.
async fn run(folder: &Path) -> Option<()> {
    let mut ports: BTreeMap<u16, u16> = (10080..10090).chain([18089]).map(|at| (at, free_port())).collect();
    let mut backends = BTreeMap::new();
    for (port, name) in (18081..).zip(["blue", "green", "red"]) {
        let backend = Backend::start(Options::named(name)).await.unwrap();
        ports.insert(port, backend.addr.port());
        backends.insert(name, backend);
    }
    let files = tempfile::tempdir().unwrap();
    let read = |file: &PathBuf| {
        let text = with_ports(&fs::read_to_string(file).unwrap(), &ports);
        text.replace("/tmp/", &format!("{}/", files.path().display()))
    };
    let checks = ingest::yaml::compose(&read(&folder.join("checks")), &ingest::Limits::default()).unwrap();
    let checks: Checks = serde_json::from_value(checks).unwrap();
    let is_yaml = |file: &&PathBuf| file.extension().is_some_and(|end| end == "yaml");
    let objects: Vec<String> = entries(folder).iter().filter(is_yaml).map(read).collect();
    let arguments: Vec<&str> = checks.arguments.iter().map(String::as_str).collect();
    let mut instance = Instance::spawn_of("standalone", &objects.join("\n---\n"), ports[&10080], &arguments)?;
    instance.ready().await;
    let name = folder.file_name().unwrap().display();
    until(&format!("{name} is served"), async || is_served(&instance, &checks.faults).await).await;
    let row = Row { instance, backends };
    for (number, step) in checks.steps.iter().enumerate() {
        step.run(&format!("{name}, step {}", number + 1), &row).await;
    }
    let faults = row.instance.status().await["faults"].to_string();
    assert!(checks.faults.iter().all(|text| faults.contains(text)), "{name} has only the faults {faults}");
    until(&format!("{name} is still served"), async || is_served(&row.instance, &checks.faults).await).await;
    Some(())
}

/// Envoy has taken all, and there is no fault but those that are expected.
async fn is_served(instance: &Instance, expected: &[String]) -> Result<(), String> {
    let status = instance.status().await;
    for fault in status["faults"].as_array().unwrap().iter().map(ToString::to_string) {
        if !expected.iter().any(|text| fault.contains(text)) {
            return Err(format!("unexpected: {fault}"));
        }
    }
    let programmed = json!({"conditions": [{"type": "Programmed", "status": "True"}]});
    expect::compare(&json!([{"kind": "Gateway", "status": programmed}]), &status["objects"])?;
    let started = instance.envoy_text(step::GATEWAY, "/stats?filter=workers_started").await;
    expect::compare(&json!({"has": ": 1"}), &String::from_utf8_lossy(&started).into())
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    let mut entries: Vec<PathBuf> =
        fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    entries.sort();
    entries
}

/// In one pass: a new port may be among the old ones.
fn with_ports(text: &str, ports: &BTreeMap<u16, u16>) -> String {
    let runs = text.as_bytes().chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit());
    let replaced = |run: &str| {
        run.parse().ok().and_then(|port| ports.get(&port)).map_or_else(|| run.to_owned(), u16::to_string)
    };
    runs.map(|run| replaced(str::from_utf8(run).unwrap())).collect()
}
