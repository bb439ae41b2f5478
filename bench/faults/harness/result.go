package harness

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"session-manager/bench/measure/report"
	"session-manager/bench/testkit/quantile"
)

// describe formats a figure for a scenario's summary line.
func describe(f report.Figure) string {
	value := "unknown"
	if len(f.Values) > 0 {
		value = formatNumber(f.Median(), f.Unit)
	}
	text := f.Name + " " + value
	if f.Threshold != nil && !f.Threshold.Invariant {
		text += fmt.Sprintf(" (target %s)", formatNumber(f.Threshold.Value, f.Unit))
	}
	if !f.Met() {
		text = "✘ " + text
	}
	return text
}

func formatNumber(v float64, unit string) string {
	text := strconv.FormatFloat(math.Round(v*10)/10, 'f', -1, 64)
	if unit != "" {
		text += " " + unit
	}
	return text
}

// Result is the outcome of one run of a scenario.
type Result struct {
	Scenario string
	Started  time.Time
	Took     float64         // seconds
	Figures  []report.Figure // each with one value at most, and no lower limit
	Notes    []string        // evidence of what went wrong
	Err      string          // why the scenario couldn't be completed
}

// MarshalJSON writes the format of "bench faults --out", in which a figure has a single value, or null if it is unknown.
func (r *Result) MarshalJSON() ([]byte, error) {
	type figure struct {
		Name      string   `json:"name"`
		Value     *float64 `json:"value"`
		Unit      string   `json:"unit,omitempty"`
		Max       *float64 `json:"bar,omitempty"`
		Invariant bool     `json:"promise,omitempty"`
	}
	var figures []figure
	for _, f := range r.Figures {
		out := figure{Name: f.Name, Unit: f.Unit}
		if len(f.Values) > 0 {
			out.Value = new(f.Median())
		}
		if f.Threshold != nil {
			out.Max, out.Invariant = &f.Threshold.Value, f.Threshold.Invariant
		}
		figures = append(figures, out)
	}
	return json.Marshal(struct {
		Scenario string    `json:"scenario"`
		Begun    time.Time `json:"begun"`
		Took     float64   `json:"took_s"`
		Figures  []figure  `json:"figures"`
		Notes    []string  `json:"notes,omitempty"`
		Err      string    `json:"error,omitempty"`
	}{r.Scenario, r.Started, r.Took, figures, r.Notes, r.Err})
}

// Failed reports whether an invariant was violated or the scenario could not be completed.
func (r *Result) Failed() bool {
	return r.Err != "" || slices.ContainsFunc(r.Figures, func(f report.Figure) bool { return !f.Met() && f.Threshold.Invariant })
}

// Verdict returns "PASS", "MISSED TARGET" if a figure missed its threshold, or "ERROR" if the scenario could not be
// completed.
func (r *Result) Verdict() string {
	switch {
	case r.Err != "":
		return "ERROR"
	case slices.ContainsFunc(r.Figures, func(f report.Figure) bool { return !f.Met() }):
		return "MISSED TARGET"
	}
	return "PASS"
}

// String returns the verdict and all figures in one line.
func (r *Result) String() string {
	var words []string
	for _, f := range r.Figures {
		words = append(words, describe(f))
	}
	if r.Err != "" {
		words = append(words, r.Err)
	}
	return fmt.Sprintf("%s %s: %s", r.Verdict(), r.Scenario, strings.Join(words, ", "))
}

// Record adds a figure without a threshold.
func (r *Result) Record(name string, v float64, unit string) {
	r.Figures = append(r.Figures, report.NewFigure(name, unit, nil, v))
}

// AtMost adds a figure with an upper limit. Exceeding the limit is reported, but doesn't fail the run.
func (r *Result) AtMost(name string, v float64, unit string, threshold float64) {
	r.Figures = append(r.Figures, report.NewFigure(name, unit, &report.Threshold{Value: threshold}, v))
}

// RequireZero adds an invariant: a count that fails the run unless it is 0.
func (r *Result) RequireZero(name string, n int) {
	r.Figures = append(r.Figures, report.NewFigure(name, "", &report.Threshold{Invariant: true}, float64(n)))
}

// RequireNone is like RequireZero for a list of violations, which it also adds to the notes.
func (r *Result) RequireNone(name string, violations []string) {
	r.RequireZero(name, len(violations))
	r.NoteAll(name+": %s", violations)
}

// NoteAll adds a note for each of the first ten items, and one that counts the rest.
func (r *Result) NoteAll(format string, all []string) {
	const maxNotes = 10 // enough to diagnose the problem
	for _, s := range all[:min(len(all), maxNotes)] {
		r.Notes = append(r.Notes, fmt.Sprintf(format, s))
	}
	if len(all) > maxNotes {
		r.Notes = append(r.Notes, fmt.Sprintf("... and %d more", len(all)-maxNotes))
	}
}

// RecordDurations adds the count, median, p99 and maximum of the durations. The last three arguments are thresholds; 0
// means none.
func (r *Result) RecordDurations(name string, all []time.Duration, median, p99, longest time.Duration) {
	r.Record(name+" count", float64(len(all)), "")
	if len(all) == 0 && median+p99+longest == 0 {
		return
	}
	for _, q := range []struct {
		name      string
		at        float64
		threshold time.Duration
	}{{"median", 0.5, median}, {"p99", 0.99, p99}, {"max", 1, longest}} {
		v := quantile.Ms(all, q.at)
		if q.threshold == 0 {
			r.Record(name+" "+q.name, v, "ms")
		} else {
			r.AtMost(name+" "+q.name, v, "ms", Millis(q.threshold))
		}
	}
}

// Millis converts a duration to milliseconds.
func Millis(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// SortedKeys returns the keys of a map in ascending order.
func SortedKeys[T any](m map[string]T) []string { return slices.Sorted(maps.Keys(m)) }
