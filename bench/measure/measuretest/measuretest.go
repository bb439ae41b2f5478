// Package measuretest runs scenarios in tests, and checks their figures.
package measuretest

import (
	"context"
	"log/slog"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/testkit/testbin"
)

// Env returns the environment of a quick run of two rounds, in which this build also stands in for the other release. It skips the test
// outside make test-all.
func Env(t *testing.T, programs *testbin.Programs) (context.Context, measure.Env) {
	t.Helper()
	testbin.Slow(t)
	bin := programs.Dir(t) // build before the timeout starts

	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	t.Cleanup(cancel)
	return ctx, measure.Env{
		BinDir: bin, Dir: t.TempDir(), Rounds: 2, Quick: true, Seed: 1, Former: filepath.Join(bin, "session-manager"),
		Log: slog.New(slog.DiscardHandler), Step: func(done, total int, what string) { t.Logf("%d of %d: %s", done, total, what) },
	}
}

// Result is the report of a scenario that a test has run.
type Result struct {
	*report.Scenario
	t *testing.T
}

// Run runs a scenario in the environment of [Env]. It fails the test if a count that must be zero, such as lost messages, isn't.
func Run(t *testing.T, programs *testbin.Programs, s measure.Scenario) Result {
	t.Helper()
	ctx, env := Env(t, programs)
	into := &report.Scenario{Name: s.Name(), About: s.About(), Params: measure.Params(s)}
	err := s.Run(ctx, env, into)

	for _, f := range into.Figures {
		t.Logf("%s: %.3g %s", f.Name, f.Values, f.Unit)
		if f.Threshold != nil && f.Threshold.Value == 0 && !f.Met() {
			t.Errorf("%s: got %v, want 0", f.Name, f.Values)
		}
	}
	for _, note := range into.Notes {
		t.Log(note)
	}
	if err != nil {
		t.Fatal(err)
	}
	return Result{into, t}
}

// Values returns the values of a figure, and fails the test if there is no such figure.
func (r Result) Values(name string) []float64 {
	r.t.Helper()
	i := slices.IndexFunc(r.Figures, func(f report.Figure) bool { return f.Name == name })
	if i < 0 {
		r.t.Fatalf("no figure %q", name)
	}
	return r.Figures[i].Values
}

// WantFigures checks that each named figure has the given number of values, or any but none if that is 0.
func (r Result) WantFigures(values int, names ...string) {
	r.t.Helper()
	for _, name := range names {
		if got := r.Values(name); len(got) == 0 || values != 0 && len(got) != values {
			r.t.Errorf("%s: got %v, want %d values", name, got, values)
		}
	}
}

// WantPositive is like WantFigures, and also checks that all values are positive. Don't use it for differences of two measurements, which
// can be negative at small sizes.
func (r Result) WantPositive(values int, names ...string) {
	r.t.Helper()
	r.WantFigures(values, names...)
	for _, name := range names {
		if got := r.Values(name); slices.ContainsFunc(got, func(v float64) bool { return v <= 0 }) {
			r.t.Errorf("%s: got %v, want positive values", name, got)
		}
	}
}
