//! The crates depend on each other as ARCHITECTURE.md says, `translate` stays pure, and unsafe code stays in one
//! file.

#![allow(clippy::unwrap_used)] // helpers of tests, which clippy does not know as such

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::Command;

use proc_macro2::{TokenStream, TokenTree};
use serde_json::Value;

/// Crate, and the members it may depend on.
const EDGES: &[(&str, &[&str])] = &[
    ("proto", &[]),
    ("lookup", &[]),
    ("proxy", &["lookup"]),
    ("ingest", &["proto"]),
    ("store", &["proto"]),
    ("engine", &["proto"]),
    ("translate", &["proto", "lookup", "engine"]),
    ("shard", &["proto", "store", "translate"]),
    ("distribute", &["proto", "lookup"]),
    ("replicate", &["store"]),
    ("identity", &["proto"]),
    ("rpc", &["distribute", "identity"]),
    ("join", &["proto", "store", "identity", "rpc"]),
    ("agent", &["proto", "lookup", "ingest", "distribute", "identity"]),
    ("link", &["proto", "lookup", "translate"]),
    ("uplink", &["proto", "store", "translate", "shard", "identity", "rpc", "link"]),
    (
        "hub",
        &[
            "proto",
            "store",
            "translate",
            "shard",
            "distribute",
            "replicate",
            "identity",
            "rpc",
            "join",
            "link",
        ],
    ),
    (
        "loadtest",
        &[
            "proto",
            "lookup",
            "ingest",
            "store",
            "translate",
            "distribute",
            "link",
            "identity",
            "rpc",
            "join",
            "needs",
        ],
    ),
    (
        "fleetgate",
        &[
            "proto",
            "lookup",
            "ingest",
            "store",
            "translate",
            "shard",
            "distribute",
            "identity",
            "rpc",
            "join",
            "agent",
            "link",
            "uplink",
            "hub",
        ],
    ),
    ("testbed", &[]),
    ("needs", &[]),
    ("xtask", &[]),
];

/// Further edges, for tests only; and those of all to `needs`.
const DEV_EDGES: &[(&str, &str)] =
    &[("fleetgate", "loadtest"), ("translate", "ingest"), ("shard", "distribute")];

/// Modules of `translate` from the ground up, and the ones that each may name.
const FLOORS: &[(&str, &[&str])] = &[
    ("cx", &[]),
    ("env", &[]),
    ("envoy", &[]),
    ("hostname", &[]),
    ("model", &["cx"]),
    ("ir", &["hostname", "model"]),
    ("resolve", &["cx", "env", "hostname", "ir", "model"]),
    ("features", &["cx", "env", "envoy", "hostname", "ir", "model", "resolve"]),
    ("policies", &["cx", "features", "ir", "model", "resolve"]),
    ("backends", &["cx", "env", "features", "ir", "model", "policies", "resolve"]),
    ("attach", &["cx", "env", "features", "hostname", "ir", "model", "policies", "resolve"]),
    (
        "emit",
        &["attach", "backends", "cx", "envoy", "features", "hostname", "ir", "model", "policies", "resolve"],
    ),
    ("graph", &["attach", "backends", "cx", "emit", "env", "ir", "model", "policies", "resolve"]),
    ("engine", &["cx", "env"]),
];

/// The one file with unsafe code.
const UNSAFE: &str = "proxy/src/abi.rs";

/// What `translate` may not depend on, by the start of the name: I/O, clocks, randomness, logs, async.
const IMPURE: &[&str] = &[
    "async",
    "chrono",
    "crossbeam",
    "fastrand",
    "futures",
    "getrandom",
    "hyper",
    "jiff",
    "k8s",
    "kube",
    "log",
    "metrics",
    "mio",
    "notify",
    "rand",
    "rayon",
    "reqwest",
    "rustix",
    "sled",
    "smol",
    "time",
    "tokio",
    "tonic",
    "tower",
    "tracing",
    "uuid",
];

/// What the sources of `translate` may not name; `std::time::Duration` is plain data and may be.
const IMPURE_PATHS: &[&str] = &[
    "Instant",
    "SystemTime",
    "UNIX_EPOCH",
    "std::env",
    "std::fs",
    "std::net",
    "std::process",
    "std::thread",
    "std::io::std",
];

struct Dependency {
    from: String,
    to: String,
    dev: bool,
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap().to_owned()
}

fn dependencies() -> (BTreeSet<String>, Vec<Dependency>) {
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let output = Command::new(cargo)
        .args(["metadata", "--no-deps", "--format-version", "1", "--offline"])
        .current_dir(root())
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let metadata: Value = serde_json::from_slice(&output.stdout).unwrap();
    let packages = metadata["packages"].as_array().unwrap();
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let members = packages.iter().map(|package| text(&package["name"])).collect();
    let edges = packages.iter().flat_map(|package| {
        package["dependencies"].as_array().unwrap().iter().map(move |dependency| Dependency {
            from: text(&package["name"]),
            to: text(&dependency["name"]),
            dev: dependency["kind"] == "dev",
        })
    });
    (members, edges.collect())
}

#[test]
fn members_depend_on_each_other_as_written() {
    let (members, dependencies) = dependencies();
    let allowed: BTreeMap<_, _> = EDGES.iter().copied().collect();
    let known: BTreeSet<String> = allowed.keys().map(|&name| name.to_owned()).collect();
    assert_eq!(members, known, "a crate came or went: change ARCHITECTURE.md and this table");
    let wrong: Vec<_> = dependencies
        .iter()
        .filter(|edge| members.contains(&edge.to) && edge.from != edge.to)
        .filter(|edge| !allowed[edge.from.as_str()].contains(&edge.to.as_str()))
        .filter(|edge| !(edge.dev && edge.to == "needs"))
        .filter(|edge| !(edge.dev && DEV_EDGES.contains(&(edge.from.as_str(), edge.to.as_str()))))
        .map(|edge| format!("{} -> {}", edge.from, edge.to))
        .collect();
    assert!(wrong.is_empty(), "edges that ARCHITECTURE.md does not have: {wrong:?}");
}

#[test]
fn translate_depends_on_nothing_impure() {
    let wrong: Vec<_> = dependencies()
        .1
        .into_iter()
        .filter(|edge| ["engine", "translate"].contains(&edge.from.as_str()) && !edge.dev)
        .map(|edge| edge.to)
        .filter(|to| IMPURE.iter().any(|impure| to.starts_with(impure)))
        .collect();
    assert!(wrong.is_empty(), "translate is pure, but depends on {wrong:?}");
}

#[test]
fn the_sources_of_translate_name_nothing_impure() {
    let wrong: Vec<_> =
        sources(&root().join("translate/src")).iter().flat_map(|path| impure_lines(path)).collect();
    assert!(wrong.is_empty(), "translate is pure, but:\n{}", wrong.join("\n"));
}

#[test]
fn modules_of_translate_name_those_below_them() {
    let root = root().join("translate/src");
    let mut wrong = Vec::new();
    for path in sources(&root) {
        let below = path.strip_prefix(&root).unwrap().components().next().unwrap();
        let module = below.as_os_str().to_str().unwrap().trim_end_matches(".rs").to_owned();
        let Some((_, may)) = FLOORS.iter().find(|(floor, _)| *floor == module) else {
            assert_eq!(module, "lib", "a module without a floor");
            continue;
        };
        let text = std::fs::read_to_string(&path).unwrap();
        let named = named_modules(&text);
        let others = named.iter().filter(|name| **name != module && !may.contains(&name.as_str()));
        wrong.extend(others.map(|name| format!("{} names {name}", path.display())));
    }
    assert!(wrong.is_empty(), "against the order of FLOORS:\n{}", wrong.join("\n"));
}

/// The modules of the crate that a source names, in paths and in the braces behind `crate::`.
fn named_modules(text: &str) -> BTreeSet<String> {
    let mut named = BTreeSet::new();
    each_group(tokens(text), &mut |group| {
        for (place, _) in group.iter().enumerate().filter(|(_, token)| is_word(token, "crate")) {
            // After `crate` and the two colons.
            named.extend(group.get(place + 3).into_iter().flat_map(first_words));
        }
    });
    named.retain(|word| FLOORS.iter().any(|(floor, _)| floor == word));
    named
}

/// A name, or the names with which the parts of a list in braces begin.
fn first_words(token: &TokenTree) -> Vec<String> {
    match token {
        TokenTree::Ident(name) => vec![name.to_string()],
        TokenTree::Group(list) => {
            let parts: Vec<TokenTree> = list.stream().into_iter().collect();
            let is_comma =
                |token: &TokenTree| matches!(token, TokenTree::Punct(mark) if mark.as_char() == ',');
            parts.split(is_comma).filter_map(<[_]>::first).map(TokenTree::to_string).collect()
        }
        _ => Vec::new(),
    }
}

#[test]
fn names_of_modules_are_found_in_code_only() {
    let text = "// crate::graph\nuse crate::{attach, emit::route};\nfn f() { crate::ir::names::x() }";
    assert!(named_modules(text).iter().map(String::as_str).eq(["attach", "emit", "ir"]));
}

#[test]
fn unsafe_code_is_in_one_file() {
    let root = root();
    let found: Vec<PathBuf> = sources(&root)
        .into_iter()
        .filter(|path| has_word(&std::fs::read_to_string(path).unwrap(), "unsafe"))
        .map(|path| path.strip_prefix(&root).unwrap().to_owned())
        .collect();
    assert_eq!(found, [Path::new(UNSAFE)], "only the ABI to Envoy needs `unsafe`");
}

#[test]
fn the_word_unsafe_is_found_in_code_only() {
    for code in ["fn f() { unsafe { x() } }", "#[unsafe(no_mangle)]", "m!{ '\"'; unsafe {} }"] {
        assert!(has_word(code, "unsafe"), "{code}");
    }
    for other in ["#![allow(unsafe_code)]", "x(); // unsafe", "/// unsafe\nx", "x(\"unsafe\", r#\"unsafe\"#)"]
    {
        assert!(!has_word(other, "unsafe"), "{other}");
    }
}

/// All Rust sources in and below a folder, in order.
fn sources(folder: &Path) -> Vec<PathBuf> {
    let mut sources = Vec::new();
    let mut folders = vec![folder.to_owned()];
    while let Some(folder) = folders.pop() {
        for path in std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
            let name = path.file_name().unwrap().to_string_lossy().into_owned();
            if path.is_dir() && name != "target" && !name.starts_with('.') {
                folders.push(path);
            } else if path.extension().is_some_and(|extension| extension == "rs") {
                sources.push(path);
            }
        }
    }
    sources.sort();
    sources
}

fn tokens(source: &str) -> TokenStream {
    source.parse().unwrap()
}

/// The tokens of a source, and of each pair of brackets in it.
fn each_group(tokens: TokenStream, visit: &mut dyn FnMut(&[TokenTree])) {
    let tokens: Vec<TokenTree> = tokens.into_iter().collect();
    visit(&tokens);
    for token in tokens {
        if let TokenTree::Group(group) = token {
            each_group(group.stream(), visit);
        }
    }
}

fn is_word(token: &TokenTree, word: &str) -> bool {
    matches!(token, TokenTree::Ident(name) if name == word)
}

fn has_word(source: &str, word: &str) -> bool {
    let mut found = false;
    each_group(tokens(source), &mut |group| found |= group.iter().any(|token| is_word(token, word)));
    found
}

fn impure_lines(path: &Path) -> Vec<String> {
    let source = std::fs::read_to_string(path).unwrap();
    let lines = source.lines().enumerate().filter(|(_, line)| !line.trim_start().starts_with("//"));
    lines
        .filter(|(_, line)| IMPURE_PATHS.iter().any(|impure| line.contains(impure)))
        .map(|(number, line)| format!("{}:{}: {}", path.display(), number + 1, line.trim()))
        .collect()
}
