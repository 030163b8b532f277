//! One step of a row's checks.

use std::collections::BTreeMap;

use hyper::HeaderMap;
use loadtest::backend::Echo;
use serde::Deserialize;
use serde_json::{Value, json};

use super::Row;
use super::expect::compare;
use crate::harness::{Answer, Ask, Connection, until};

/// The Gateway of each row, as its Envoy is called.
pub(super) const GATEWAY: &str = "default_row";

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Step {
    ask: Option<String>,
    port: Option<u16>,
    host: Option<String>,
    headers: BTreeMap<String, String>,
    body: String,
    h2: bool,
    preface: String,
    times: Option<u32>,
    eventually: bool,
    seen: Option<String>,
    object: Option<String>,
    envoy: Option<String>,
    file: Option<String>,
    apply: Option<String>,
    expect: Value,
}

impl Step {
    pub(super) async fn run(&self, name: &str, row: &Row) {
        if let Some(objects) = &self.apply {
            return row.instance.write("applied.yaml", objects);
        }
        if self.eventually || self.ask.is_none() {
            return until(name, async || compare(&self.expect, &self.result(row).await)).await;
        }
        for _ in 0..self.times.unwrap_or(1) {
            let found = self.result(row).await;
            compare(&self.expect, &found).unwrap_or_else(|wrong| panic!("{name}: {wrong}; in {found}"));
        }
    }

    async fn result(&self, Row { instance, backends }: &Row) -> Value {
        if let Some(line) = &self.ask {
            let answer = self.answer(line, self.port.unwrap_or(instance.http)).await;
            answer.map_or_else(|error| json!({"closed": true, "error": error}), |answer| of_answer(&answer))
        } else if let Some(backend) = &self.seen {
            backends[backend.as_str()].seen().iter().map(of_echo).collect()
        } else if let Some((kind, name)) = self.object.as_ref().and_then(|object| object.split_once('/')) {
            let status = instance.status().await;
            let mut all = status["objects"].as_array().unwrap().iter();
            let found = all.find(|one| one["kind"] == kind && one["metadata"]["name"] == name);
            found.map_or(Value::Null, |found| found["status"].clone())
        } else if let Some(path) = &self.envoy {
            String::from_utf8_lossy(&instance.envoy_text(GATEWAY, path).await).into()
        } else {
            std::fs::read_to_string(self.file.as_ref().expect("a step does something")).ok().into()
        }
    }

    async fn answer(&self, line: &str, port: u16) -> Result<Answer, String> {
        let (method, path) = line.split_once(' ').expect("a method and a path");
        let ask = Ask {
            method: method.to_owned().leak(),
            headers: self.headers.clone().into_iter().collect(),
            body: self.body.clone().leak(),
            ..Ask::get(self.host.as_deref().unwrap_or("example.com"), path)
        };
        let preface: Vec<u8> = self.preface.chars().map(|byte| u8::try_from(byte).unwrap()).collect();
        let mut connection =
            if self.h2 { Connection::h2c(port).await? } else { Connection::after(port, &preface).await? };
        connection.ask(&ask).await
    }
}

fn of_answer(answer: &Answer) -> Value {
    json!({
        "status": answer.status,
        "headers": of_headers(&answer.headers),
        "trailers": of_headers(&answer.trailers),
        "body": String::from_utf8_lossy(&answer.body),
        "backend": answer.seen().as_ref().map(of_echo),
    })
}

/// Several values of a header have commas between them.
fn of_headers(headers: &HeaderMap) -> Value {
    let values = |name| headers.get_all(name).iter().map(|one| one.to_str().unwrap()).collect::<Vec<_>>();
    headers.keys().map(|name| (name.as_str(), values(name).join(","))).collect()
}

fn of_echo(echo: &Echo) -> Value {
    let mut shown = json!(echo);
    shown["headers"] = echo.headers.iter().map(|(name, values)| (name.as_str(), values.join(","))).collect();
    shown
}
