// Package quantile defines the median and other quantiles for all measurements.
package quantile

import (
	"math"
	"slices"
	"time"

	"gonum.org/v1/gonum/stat"
)

// Of returns the smallest value that at least a fraction q of the values doesn't exceed, or NaN if there are no values.
// It doesn't interpolate (gonum's stat.Empirical), so the result is always a measured value.
func Of(values []float64, q float64) float64 {
	if len(values) == 0 {
		return math.NaN()
	}
	return stat.Quantile(q, stat.Empirical, slices.Sorted(slices.Values(values)), nil)
}

// Ms is like Of for durations, and returns milliseconds.
func Ms(all []time.Duration, q float64) float64 {
	values := make([]float64, len(all))
	for i, d := range all {
		values[i] = float64(d) / float64(time.Millisecond)
	}
	return Of(values, q)
}
