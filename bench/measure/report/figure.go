package report

import (
	"math"
	"slices"
)

// Figure is one measured quantity. Benchmarks give it a value per round, and fault scenarios a single one.
type Figure struct {
	Name      string     `json:"name"`
	Unit      string     `json:"unit,omitempty"`   // "x" for a ratio, "ms", "us", "KB", "1/s" or "1/CPU-s"; empty for a count
	Values    []float64  `json:"values"`           // in the order of the rounds; empty if nothing could be measured
	Threshold *Threshold `json:"bar,omitempty"`    // nil if the figure is only informative
	Main      bool       `json:"main,omitempty"`   // the digest shows it even without a threshold
	Others    []*float64 `json:"others,omitempty"` // medians of the report's other runs; nil for a run without this figure
}

// Threshold is the limit for a figure's median.
type Threshold struct {
	AtLeast bool    `json:"at_least"` // a lower limit instead of an upper one
	Value   float64 `json:"value"`
	// Invariant marks a limit that must hold on any machine, such as zero lost messages. Missing it fails a fault scenario, whereas
	// other misses are only reported. Benchmark reports don't store it.
	Invariant bool `json:"-"`
}

// NewFigure returns a figure. It drops NaN and infinite values, such as the result of a division by zero: they weren't measured, and
// JSON can't represent them.
func NewFigure(name, unit string, threshold *Threshold, values ...float64) Figure {
	values = slices.DeleteFunc(slices.Clone(values), func(v float64) bool { return math.IsNaN(v) || math.IsInf(v, 0) })
	return Figure{Name: name, Unit: unit, Values: values, Threshold: threshold}
}

// Median returns the median of the rounds, or 0 if there are none.
func (f Figure) Median() float64 {
	if len(f.Values) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(f.Values))
	middle := len(sorted) / 2
	if len(sorted)%2 == 1 {
		return sorted[middle]
	}
	return (sorted[middle-1] + sorted[middle]) / 2
}

// Spread returns the minimum and maximum of the rounds.
func (f Figure) Spread() (lo, hi float64) {
	if len(f.Values) == 0 {
		return 0, 0
	}
	return slices.Min(f.Values), slices.Max(f.Values)
}

// Met reports whether the median meets the threshold, if there is one. A figure without values meets no threshold.
func (f Figure) Met() bool {
	if f.Threshold == nil {
		return true
	}
	if len(f.Values) == 0 {
		return false
	}
	if f.Threshold.AtLeast {
		return f.Median() >= f.Threshold.Value
	}
	return f.Median() <= f.Threshold.Value
}
