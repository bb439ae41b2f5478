// Package quantile has the one definition of a median and of a p99 that all measurements share.
package quantile

import (
	"math"
	"slices"
	"time"

	"gonum.org/v1/gonum/stat"
)

// Of returns the smallest of the values that a share q of them does not exceed; NaN of none.
// That is gonum's stat.Empirical: nothing is interpolated, so that it is always a value which was measured.
func Of(values []float64, q float64) float64 {
	if len(values) == 0 {
		return math.NaN()
	}
	return stat.Quantile(q, stat.Empirical, slices.Sorted(slices.Values(values)), nil)
}

// Ms returns Of of durations, in ms.
func Ms(all []time.Duration, q float64) float64 {
	values := make([]float64, len(all))
	for i, d := range all {
		values[i] = float64(d) / float64(time.Millisecond)
	}
	return Of(values, q)
}
