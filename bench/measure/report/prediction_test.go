package report

import (
	"math"
	"math/rand/v2"
	"testing"
)

func TestExpectedRange(t *testing.T) {
	with := func(others ...float64) Figure {
		f := Figure{Values: []float64{3, -1, 0}} // median 0
		for _, o := range others {
			f.Others = append(f.Others, new(o), nil) // nil: that run did not measure it
		}
		return f
	}
	for name, tt := range map[string]struct {
		figure Figure
		lo, hi float64
		ok     bool
	}{
		"no run":       {Figure{}, 0, 0, false},
		"rounds only":  {with(), -1, 3, false},
		"too few runs": {with(1), -1, 3, false},
		"three runs":   {with(-1, 1), -4.968, 4.968, true}, // 4.3027 · 1 · √(1 + 1/3)
		"all the same": {with(0, 0), 0, 0, true},
		// 2 · e^±(4.3027 · ln 2 · √(1 + 1/3))
		"factors":                {Figure{Values: []float64{2}, Others: []*float64{new(1.), new(4.)}}, 0.0639, 62.6, true},
		"equal positive medians": {Figure{Values: []float64{0.1}, Others: []*float64{new(0.1), new(0.1)}}, 0.1, 0.1, true},
	} {
		lo, hi, ok := tt.figure.ExpectedRange()
		if math.Abs(lo-tt.lo) > 1e-3*max(1, math.Abs(lo)) || math.Abs(hi-tt.hi) > 1e-3*max(1, hi) || ok != tt.ok {
			t.Errorf("%s: got %g to %g, %v; want %g to %g, %v", name, lo, hi, ok, tt.lo, tt.hi, tt.ok)
		}
	}
}

// For runs that differ only by chance, the range has its nominal coverage.
func TestExpectedRangeCoverage(t *testing.T) {
	random := rand.New(rand.NewPCG(7, 11))
	run := func() float64 { return math.Exp(0.2 * random.NormFloat64()) }
	const trials = 20_000
	within := 0
	for range trials {
		f := Figure{Values: []float64{run()}, Others: []*float64{new(run()), new(run()), new(run())}}
		lo, hi, _ := f.ExpectedRange()
		if next := run(); lo <= next && next <= hi {
			within++
		}
	}
	if share := float64(within) / trials; math.Abs(share-confidence) > 0.006 { // four times the standard error
		t.Errorf("%.3f of the runs are within the expected range, want %.2f", share, confidence)
	}
}

// At 95% confidence, 1 figure has no outlier and 15 have at most two: P(0, 1, 2) = 0.46 + 0.37 + 0.13.
func TestOutliersByChance(t *testing.T) {
	for figures, want := range map[int]int{0: 0, 1: 0, 2: 1, 15: 2} {
		if got := outliersByChance(figures); got != want {
			t.Errorf("got %d outliers for %d figures, want %d", got, figures, want)
		}
	}
}
