//! Runs as SVG files.

use std::path::Path;

use anyhow::Context;

use super::record::Record;
use crate::plot::{Axis, Line, Point, labelled};

type Series<P> = (&'static str, fn(&P) -> Option<f64>);

const COLOURS: [&str; 4] = ["#2563eb", "#dc2626", "#059669", "#d97706"];

impl<T> Point for (usize, T) {
    fn x(&self) -> usize {
        self.0
    }
}

fn draw<P: Point>(
    file: &Path,
    title: &str,
    (x, y, axis): (&str, &str, Axis),
    series: &[Series<P>],
    points: &[P],
) -> anyhow::Result<()> {
    let lines =
        series.iter().zip(COLOURS).map(|(&(name, value), colour)| Line { name, colour, dash: "none", value });
    let svg = labelled(title, [x, y], &lines.collect::<Vec<_>>(), axis, points);
    std::fs::write(file, svg).with_context(|| format!("cannot write {}", file.display()))
}

/// The percentiles of the hops.
pub(super) fn of_run(file: &Path, record: &Record) -> anyhow::Result<()> {
    let hops = ["published", "translated", "committed", "acked"].map(|name| record.hop(name));
    let at =
        |place: usize| hops.map(|hop| hop.map(|of| [of.p50_ms, of.p90_ms, of.p99_ms, of.p999_ms][place]));
    let points = [(2, at(0)), (10, at(1)), (100, at(2)), (1000, at(3))];
    let series: [Series<(usize, [Option<f64>; 4])>; 4] = [
        ("acked", |at| at.1[3]),
        ("committed", |at| at.1[2]),
        ("translated", |at| at.1[1]),
        ("published", |at| at.1[0]),
    ];
    let title = format!(
        "{} routes, {:.0} changes a second: from the event to each hop",
        record.shape.routes, record.changes_per_s
    );
    draw(file, &title, ("one change in so many is slower", "ms", Axis::Logarithmic), &series, &points)
}

/// Latency, CPU and memory against the flag that is swept.
pub(super) fn of_sweep(file: &Path, flag: &str, runs: &[(usize, Record)]) -> anyhow::Result<()> {
    type Lines<'a> = &'a [Series<(usize, Record)>];
    let latency: Lines =
        &[("p50", |run| Some(run.1.hop("acked")?.p50_ms)), ("p99", |run| Some(run.1.hop("acked")?.p99_ms))];
    let cpu: Lines = &[
        ("NATS", |run| run.1.cpu("nats")),
        ("translators", |run| run.1.cpu("translator")),
        ("distributors", |run| run.1.cpu("distributor")),
    ];
    let memory: Lines = &[
        ("NATS", |run| Some(run.1.memory("nats"))),
        ("translators", |run| Some(run.1.memory("translator"))),
        ("distributors", |run| Some(run.1.memory("distributor"))),
    ];
    let beside =
        |what| file.with_file_name(format!("{}-{what}.svg", file.file_stem().unwrap_or_default().display()));
    draw(file, "from the event to the ACK", (flag, "ms", Axis::Logarithmic), latency, runs)?;
    draw(&beside("cpu"), "CPU a change, of all processes of a role", (flag, "ms", Axis::Linear), cpu, runs)?;
    draw(&beside("memory"), "memory of all processes of a role", (flag, "MiB", Axis::Linear), memory, runs)
}
