//! What a step expects, compared with what came.

use serde_json::{Value, json};

/// Says where they differ.
pub(super) fn compare(expected: &Value, found: &Value) -> Result<(), String> {
    match (expected, found) {
        (Value::Object(words), Value::String(text)) => words.iter().try_for_each(|(word, parts)| {
            assert!(word == "has" || word == "lacks", "{word} is nothing that a text can be asked");
            let parts = parts.as_array().map_or_else(|| std::slice::from_ref(parts), Vec::as_slice);
            let wrong = parts.iter().find(|part| text.contains(part.as_str().unwrap()) != (word == "has"));
            wrong.map_or(Ok(()), |part| Err(format!("expected that it {word} {part}, found {text}")))
        }),
        (Value::Object(fields), Value::Object(_)) => fields.iter().try_for_each(|(name, expected)| {
            compare(expected, &found[name]).map_err(|difference| format!("{name}: {difference}"))
        }),
        (Value::Array(items), Value::Array(all)) if !items.is_empty() => {
            let missing = items.iter().find(|item| all.iter().all(|one| compare(item, one).is_err()));
            missing.map_or(Ok(()), |item| Err(format!("{item} is not in {found}")))
        }
        _ if expected == found => Ok(()),
        _ => Err(format!("expected {expected}, found {found}")),
    }
}

#[test]
fn each_kind_of_expectation_can_fail() {
    let found = json!({"text": "abc", "list": [1, 2]});
    let right = json!({"text": {"has": ["a", "c"], "lacks": "d"}, "list": [2], "other": null});
    assert_eq!(compare(&right, &found), Ok(()));
    for wrong in [
        json!({"text": "ab"}),
        json!({"text": null}),
        json!({"text": {"has": ["a", "d"]}}),
        json!({"text": {"lacks": "b"}}),
        json!({"list": [3]}),
        json!({"list": []}),
        json!({"other": {"lacks": "a"}}),
    ] {
        assert!(compare(&wrong, &found).is_err(), "{wrong}");
    }
}
