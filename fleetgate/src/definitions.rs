//! The definitions (CRDs) in `deploy/` are those of our types; `UPDATE_GOLDEN=1` writes them.

use std::path::Path;

const HEAD: &str = "# Plain YAML, also for `kubectl apply --server-side -f`.\n\
    # Made from the types in translate/src/model (`UPDATE_GOLDEN=1 cargo test -p fleetgate definitions`); do not edit.\n";

#[test]
fn the_chart_has_the_definitions_of_our_types() {
    let chart = Path::new(env!("CARGO_MANIFEST_DIR")).join("../deploy/charts/fleetgate-crds/templates");
    for crd in translate::crds() {
        let path = chart.join(format!("{}_{}.yaml", crd.kind.group(), crd.kind.row().unwrap().plural));
        let made = HEAD.to_owned() + &crate::yaml::to_yaml(&crd.definition);
        assert!(!made.contains("{{"), "Helm would take a part of {} for a template", crd.kind);
        if std::env::var_os("UPDATE_GOLDEN").is_some() {
            std::fs::write(&path, &made).unwrap();
        }
        let there = std::fs::read_to_string(&path).unwrap_or_default();
        assert!(made == there, "UPDATE_GOLDEN=1 writes {}", path.display());
    }
}
