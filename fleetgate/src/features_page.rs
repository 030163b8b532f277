//! `docs/features.md`, made from the code; `UPDATE_GOLDEN=1` writes it.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::path::Path;

use serde_json::Value;

const HEAD: &str = "\
# Supported features

Made from the code by a test (`UPDATE_GOLDEN=1 cargo test -p fleetgate features_page`); do not edit. The names are those
of the Gateway API's `GatewayClass.status.supportedFeatures`, v1.7.0. `cargo xtask conformance` shows that they hold; its
report is in `conformance/reports/`.

| feature | level | where |
|---|---|---|
";

/// The Gateway API calls these core; all others are extended.
const CORE: [&str; 7] =
    ["GRPCRoute", "Gateway", "HTTPRoute", "ReferenceGrant", "TCPRoute", "TLSRoute", "UDPRoute"];

const UNTESTED: &str = "Of those of the experimental channel the suite has no tests so far; ours are in \
    `fleetgate/tests/e2e/`: `experimental.rs`, `trust_bundles.rs`, `listener_filters.rs`.";

fn page() -> String {
    let mut page = HEAD.to_owned();
    let of_both = translate::EXPERIMENTAL_POD_FEATURES;
    let in_pods: BTreeSet<&str> = translate::POD_FEATURES.into_iter().chain(of_both).collect();
    let experimental: BTreeSet<&str> =
        translate::EXPERIMENTAL_FEATURES.iter().copied().chain(of_both).collect();
    let mut all: BTreeSet<&str> = in_pods.union(&experimental).copied().collect();
    all.extend(translate::FEATURES);
    for feature in &all {
        let level = if CORE.contains(feature) { "core" } else { "extended" };
        let place = match (in_pods.contains(feature), experimental.contains(feature)) {
            (true, true) => "in a cluster with the experimental channel",
            (true, false) => "in a cluster",
            (_, true) => "with the experimental channel",
            _ => "everywhere",
        };
        writeln!(page, "| {feature} | {level} | {place} |").unwrap();
    }
    writeln!(page, "\n{} features: of profiles GATEWAY-HTTP, GATEWAY-GRPC, GATEWAY-TLS, GATEWAY-TCP and GATEWAY-UDP all that there are. {UNTESTED}", all.len())
        .unwrap();
    page.push_str("\n## Kinds that are read\n\n| kind | group | status is written |\n|---|---|---|\n");
    for kind in proto::KINDS {
        let group = if kind.kind.group().is_empty() { "core" } else { kind.kind.group() };
        let status = if kind.status.is_some() { "yes" } else { "" };
        writeln!(page, "| {} | {group} | {status} |", kind.kind.kind()).unwrap();
    }
    rows(&mut page);
    translate::crds().iter().for_each(|crd| fields(&mut page, crd));
    page
}

fn rows(page: &mut String) {
    page.push_str("\n## Rows of the extension API\n\nEach links to [an example that is a test](../examples/rows/README.md).\n\n");
    page.push_str("| row | kinds | what it does |\n|---|---|---|\n");
    let rows = std::fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("../examples/rows")).unwrap();
    let folders: BTreeSet<_> = rows.map(|entry| entry.unwrap().path()).filter(|path| path.is_dir()).collect();
    for folder in folders {
        let text = std::fs::read_to_string(folder.join("checks")).unwrap();
        let checks = ingest::yaml::compose(&text, &ingest::Limits::default()).unwrap();
        let [row, kinds, about] = ["row", "kinds", "about"].map(|name| match &checks[name] {
            Value::Array(all) => all.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(", "),
            one => one.as_str().unwrap().trim().to_owned(),
        });
        let name = folder.file_name().unwrap().display();
        writeln!(page, "| [{row}](../examples/rows/{name}/) | {kinds} | {about} |").unwrap();
    }
}

fn fields(page: &mut String, crd: &translate::Crd) {
    let schema = &crd.definition["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"];
    let (at, block) =
        schema["properties"].get("options").map_or(("spec", schema), |block| ("spec.options", block));
    writeln!(page, "\n### {}\n\n| supported in `{at}` | with |\n|---|---|", crd.kind.kind()).unwrap();
    for (name, schema) in block["properties"].as_object().unwrap() {
        writeln!(page, "| `{name}` | {} |", below(schema)).unwrap();
    }
    if !crd.unsupported.is_empty() {
        page.push_str("\n| not supported, and named in the status | because |\n|---|---|\n");
    }
    for (reason, paths) in crd.unsupported {
        writeln!(page, "| `{}` | {reason} |", paths.split_whitespace().collect::<Vec<_>>().join("`, `"))
            .unwrap();
    }
}

/// The names of all fields in a schema.
fn below(schema: &Value) -> String {
    let fields = schema.get("items").unwrap_or(schema)["properties"].as_object().into_iter().flatten();
    let named = fields.map(|(name, schema)| match below(schema).as_str() {
        "" => name.clone(),
        inner => format!("{name} ({inner})"),
    });
    named.collect::<Vec<_>>().join(", ")
}

#[test]
fn the_page_says_what_the_code_does() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap().join("docs/features.md");
    let made = page();
    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        std::fs::write(&path, &made).unwrap();
    }
    let there = std::fs::read_to_string(&path).unwrap_or_default();
    assert_eq!(made, there, "UPDATE_GOLDEN=1 writes docs/features.md");
}
