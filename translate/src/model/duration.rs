//! Durations as the Gateway API writes them (GEP-2257), and as Go does.

use std::time::Duration;

use serde::{Deserialize, Deserializer, de};

/// A duration such as `1h30m`, `10s` or `250ms`; `0s` means "none" where a limit is meant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct GepDuration(pub(crate) Duration);

impl GepDuration {
    fn parse(text: &str) -> Option<Self> {
        let mut total = Duration::ZERO;
        let mut rest = text;
        let mut parts = 0;
        while !rest.is_empty() {
            let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
            if digits == 0 || digits > 5 || parts == 4 {
                return None;
            }
            let count: u64 = rest[..digits].parse().ok()?;
            rest = &rest[digits..];
            let (unit, length) = if rest.starts_with("ms") {
                (Duration::from_millis(1), 2)
            } else {
                match rest.bytes().next()? {
                    b'h' => (Duration::from_secs(3600), 1),
                    b'm' => (Duration::from_secs(60), 1),
                    b's' => (Duration::from_secs(1), 1),
                    _ => return None,
                }
            };
            total += unit * u32::try_from(count).ok()?;
            rest = &rest[length..];
            parts += 1;
        }
        (parts > 0).then_some(GepDuration(total))
    }
}

impl<'de> Deserialize<'de> for GepDuration {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        GepDuration::parse(&text).ok_or_else(|| {
            de::Error::custom(format!("{text:?} is not a duration such as 10s or 1m30s or 250ms"))
        })
    }
}

/// A duration as Go reads it, and as protobuf's JSON has it: `5s`, `1.5s`, `1m30s`, `250ms`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct GoDuration(pub(crate) Duration);

impl GoDuration {
    fn parse(text: &str) -> Option<Self> {
        let mut total = Duration::ZERO;
        let mut rest = text;
        while !rest.is_empty() || text.is_empty() {
            let end = rest.find(|c: char| !c.is_ascii_digit() && c != '.')?;
            let (number, unit) = rest.split_at(end);
            let end = unit.find(|c: char| c.is_ascii_digit() || c == '.').unwrap_or(unit.len());
            let (unit, others) = unit.split_at(end);
            let nanoseconds = match unit {
                "h" => 3_600e9,
                "m" => 60e9,
                "s" => 1e9,
                "ms" => 1e6,
                "us" | "\u{b5}s" => 1e3,
                "ns" => 1.0,
                _ => return None,
            };
            // An Envoy has no use for more than some years.
            let number = number.parse::<f64>().ok().filter(|number| number * nanoseconds < 1e18)?;
            total += Duration::from_nanos((number * nanoseconds).round() as u64);
            rest = others;
        }
        Some(GoDuration(total))
    }
}

impl From<GoDuration> for Duration {
    fn from(duration: GoDuration) -> Duration {
        duration.0
    }
}

impl<'de> Deserialize<'de> for GoDuration {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        GoDuration::parse(&text).ok_or_else(|| {
            de::Error::custom(format!("{text:?} is not a duration such as 10s or 1.5s or 250ms"))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::{GepDuration, GoDuration};
    use std::time::Duration;

    #[test]
    fn durations_of_gep_2257() {
        let parse = |text| GepDuration::parse(text).map(|duration| duration.0);
        assert_eq!(parse("1h30m"), Some(Duration::from_secs(5400)));
        assert_eq!(parse("10s500ms"), Some(Duration::from_millis(10_500)));
        assert_eq!(parse("0s"), Some(Duration::ZERO));
        for wrong in ["", "10", "-1s", "1.5s", "123456s", "1s1s1s1s1s", "1d", "s"] {
            assert_eq!(parse(wrong), None, "{wrong:?}");
        }
    }
    #[test]
    fn durations_of_go() {
        let parse = |text| GoDuration::parse(text).map(|duration| duration.0);
        assert_eq!(parse("1.5s"), Some(Duration::from_millis(1500)));
        assert_eq!(parse("1h0m0.25s"), Some(Duration::from_millis(3_600_250)));
        assert_eq!(parse("25ms"), Some(Duration::from_millis(25)));
        assert_eq!(parse("0s"), Some(Duration::ZERO));
        for wrong in ["", "5", "-1s", "s", ".s", "1.2.3s", "1d", "9999999999h", "1s "] {
            assert_eq!(parse(wrong), None, "{wrong:?}");
        }
    }
}
