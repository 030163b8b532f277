//! Percentiles.

/// The `p`-th percentile (0 to 100) by linear interpolation; `None` without samples.
pub(crate) fn percentile(samples: &[f64], p: f64) -> Option<f64> {
    let mut sorted = samples.to_vec();
    sorted.sort_by(f64::total_cmp);
    let last = sorted.len().checked_sub(1)?;
    let rank = p / 100.0 * last as f64;
    let below = rank.floor() as usize;
    let above = rank.ceil() as usize;
    Some(sorted[below] + (sorted[above] - sorted[below]) * rank.fract())
}

/// The same of a histogram, as Prometheus estimates it: `buckets` are ascending bounds with the samples up to each.
pub(crate) fn percentile_of_buckets(buckets: &[(f64, f64)], p: f64) -> Option<f64> {
    let rank = p / 100.0 * buckets.last()?.1;
    let place = buckets.iter().position(|(_, count)| *count > 0.0 && *count >= rank)?;
    let ((from, below), (to, count)) = (buckets[..place].last().copied().unwrap_or_default(), buckets[place]);
    Some(if to.is_finite() { from + (to - from) * (rank - below) / (count - below) } else { from })
}

#[cfg(test)]
mod tests {
    use super::{percentile, percentile_of_buckets};

    #[test]
    fn a_histogram_is_interpolated_in_its_bucket() {
        let buckets = [(1.0, 0.0), (2.0, 4.0), (10.0, 8.0), (f64::INFINITY, 10.0)];
        assert_eq!(
            [20.0, 50.0, 99.0].map(|p| percentile_of_buckets(&buckets, p)),
            [1.5, 4.0, 10.0].map(Some)
        );
        assert_eq!(percentile_of_buckets(&[(1.0, 0.0)], 50.0), None);
    }

    #[test]
    fn percentiles_are_interpolated() {
        let samples = [4.0, 1.0, 3.0, 2.0];
        assert_eq!(percentile(&samples, 0.0), Some(1.0));
        assert_eq!(percentile(&samples, 50.0), Some(2.5));
        assert_eq!(percentile(&samples, 100.0), Some(4.0));
        assert_eq!(percentile(&[7.0], 99.0), Some(7.0));
        assert_eq!(percentile(&[], 50.0), None);
    }
}
