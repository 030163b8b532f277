//! Messages that NATS stores and async-nats cannot parse. Each delivery of one ends the reader's connection.

use base64::{Engine, prelude::BASE64_STANDARD};
use serde_json::{Value, json};

use super::api::{Stream, code, number};
use crate::Error;

/// Deletes those that come right after a sequence. The API shows them in JSON, which is safe to read.
pub(super) async fn delete(stream: Stream, mut filters: Vec<String>, after: u64) {
    if filters.is_empty() {
        filters.push(">".to_owned());
    }
    for filter in filters {
        if let Err(error) = delete_matching(&stream, &filter, after).await {
            tracing::debug!("stream {} is not searched for unreadable messages: {error}", stream.name);
            return;
        }
    }
}

async fn delete_matching(stream: &Stream, filter: &str, mut after: u64) -> Result<(), Error> {
    loop {
        let answer = stream.call("MSG.GET", json!({ "seq": after + 1, "next_by_subj": filter })).await?;
        if answer.code() == code::NO_MESSAGE {
            return Ok(());
        }
        let message = &answer.ok()?["message"];
        if is_well_formed(message) {
            return Ok(());
        }
        after = number(&message["seq"]);
        stream.call("MSG.DELETE", json!({ "seq": after, "no_erase": true })).await?.ok()?;
        tracing::error!(
            "message {after} of stream {} is deleted, for its subject or headers are malformed. No agent writes so: \
             remove the cluster that {} names",
            stream.name,
            message["subject"]
        );
    }
}

/// True of all that fleetgate writes, and of nothing that the client refuses.
fn is_well_formed(message: &Value) -> bool {
    let is_word = |text: &str| text.bytes().all(|byte| byte.is_ascii_graphic());
    let is_header =
        |line: &str| line.split_once(':').is_some_and(|(name, _)| !name.is_empty() && is_word(name));
    let are_headers = |encoded: &str| {
        let text = BASE64_STANDARD.decode(encoded).ok().and_then(|bytes| String::from_utf8(bytes).ok());
        let fields = text.as_deref().and_then(|text| text.strip_prefix("NATS/1.0\r\n"));
        fields.is_some_and(|fields| fields.lines().all(|line| line.is_empty() || is_header(line)))
    };
    message["subject"].as_str().is_none_or(is_word) && message["hdrs"].as_str().is_none_or(are_headers)
}
