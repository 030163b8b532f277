//! What request and response header modifiers share.

use envoy_types::pb::envoy::config::core::v3::header_value_option::HeaderAppendAction;
use envoy_types::pb::envoy::config::core::v3::{HeaderValue, HeaderValueOption};
use proto::ArcStr;

use super::header_names::{Message, Refusal, Writing, refusal, value_refusal};
use super::values::check_format;
use crate::model::HeaderFilter;
use crate::model::options::shared::HeaderToAdd;
use crate::resolve::RuleCx;

/// Headers to write and to remove.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Headers {
    writes: Vec<Write>,
    removes: Vec<ArcStr>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Write {
    name: ArcStr,
    /// With commands of Envoy's formatter; a percent sign stands there twice.
    value: ArcStr,
    /// False if it replaces what is there.
    appends: bool,
}

impl Headers {
    /// Writes them behind what is written: of that, what they remove is not added any more.
    pub(super) fn write(&self, add: &mut Vec<HeaderValueOption>, remove: &mut Vec<String>) {
        let removes = |name: &str| self.removes.iter().any(|removed| removed.eq_ignore_ascii_case(name));
        add.retain(|option| !option.header.as_ref().is_some_and(|header| removes(&header.key)));
        add.extend(self.writes.iter().map(Write::option));
        remove.extend(self.removes.iter().map(ArcStr::to_string));
    }

    /// Drops what is written into a header: the host, which Envoy keeps elsewhere. True if there was something.
    pub(super) fn drop(&mut self, name: &str) -> bool {
        let before = self.writes.len();
        self.writes.retain(|write| !write.name.eq_ignore_ascii_case(name));
        self.writes.len() < before
    }
}

impl Write {
    fn option(&self) -> HeaderValueOption {
        let action = match self.appends {
            true => HeaderAppendAction::AppendIfExistsOrAdd,
            false => HeaderAppendAction::OverwriteIfExistsOrAdd,
        };
        option(&self.name, &self.value, action)
    }
}

/// Reads a modifier of requests or responses. `set` overwrites, `add` appends.
pub(super) fn of_filter(
    cx: &mut RuleCx<'_, '_>,
    field: &str,
    filter: &HeaderFilter,
    message: Message,
) -> Headers {
    let mut headers = Headers::default();
    for (list, name, writing) in [(&filter.set, "set", Writing::Set), (&filter.add, "add", Writing::Add)] {
        for (index, header) in list.iter().enumerate() {
            let field = format!("{field}.{name}[{index}]");
            let of_name = refusal(&header.name, writing, message);
            let of_value = value_refusal(&header.value);
            if good(cx, format!("{field}.name"), of_name) && good(cx, format!("{field}.value"), of_value) {
                // A percent sign would begin a command of Envoy's formatter.
                let value = header.value.replace('%', "%%").into();
                let appends = writing == Writing::Add;
                headers.writes.push(Write { name: header.name.clone(), value, appends });
            }
        }
    }
    headers.remove(cx, &format!("{field}.remove"), &filter.remove, message);
    headers
}

/// Reads the lists of an options block: what to add, and what to remove, each with its field.
pub(super) fn of_options(
    cx: &mut RuleCx<'_, '_>,
    (add_field, add): (String, &[HeaderToAdd]),
    (remove_field, remove): (String, &[String]),
    message: Message,
) -> Option<Headers> {
    let mut headers = Headers::default();
    for (index, HeaderToAdd { header, append }) in add.iter().enumerate() {
        // What it has instead is told as a field that is not read.
        let Some(header) = header else { continue };
        let field = format!("{add_field}[{index}].header");
        let appends = append.unwrap_or(true);
        let writing = if appends { Writing::Add } else { Writing::Set };
        let (name, value) = (ArcStr::from(&header.key), ArcStr::from(&header.value));
        check_format(cx, format!("{field}.value"), &value);
        let good_name = good(cx, format!("{field}.key"), refusal(&name, writing, message));
        if good_name && good(cx, format!("{field}.value"), value_refusal(&value)) {
            headers.writes.push(Write { name, value, appends });
        }
    }
    headers.remove(cx, &remove_field, remove, message);
    (headers != Headers::default()).then_some(headers)
}

impl Headers {
    fn remove(&mut self, cx: &mut RuleCx<'_, '_>, field: &str, names: &[impl AsRef<str>], message: Message) {
        for (index, name) in names.iter().map(AsRef::as_ref).enumerate() {
            if good(cx, format!("{field}[{index}]"), refusal(name, Writing::Remove, message)) {
                self.removes.push(name.into());
            }
        }
    }
}

/// Tells what is wrong; true if nothing is.
pub(super) fn good(cx: &mut RuleCx<'_, '_>, field: String, refusal: Option<Refusal>) -> bool {
    let Some((problem, remedy)) = refusal else { return true };
    cx.refuse(field, problem, remedy);
    false
}

/// A header with a value for Envoy's formatter.
pub(super) fn option(name: &str, value: &str, action: HeaderAppendAction) -> HeaderValueOption {
    HeaderValueOption {
        header: Some(HeaderValue { key: name.to_owned(), value: value.to_owned(), ..Default::default() }),
        append_action: action.into(),
        ..Default::default()
    }
}
