package report

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"
)

const (
	// confidence is the fraction of future runs whose median should lie within the expected range.
	confidence = 0.95
	// minRuns is the number of runs needed for an expected range. Two runs reveal almost nothing about the variance.
	minRuns = 3
)

// ExpectedRange returns the 95% prediction interval for another run's median, based on the medians of this run and the
// others. With fewer than three medians, ok is false and the range is the spread of the rounds, which doesn't reflect
// differences between machines or days.
func (f Figure) ExpectedRange() (lo, hi float64, ok bool) {
	if len(f.Values) == 0 {
		return 0, 0, false
	}
	medians := []float64{f.Median()}
	for _, median := range f.Others {
		if median != nil {
			medians = append(medians, *median)
		}
	}
	if len(medians) < minRuns {
		lo, hi = f.Spread()
		return lo, hi, false
	}
	lo, hi = predictionInterval(medians)
	return lo, hi, true
}

// outliersByChance returns how many of the figures may fall outside their expected ranges by chance, at 95% confidence.
// It assumes that they are independent and that each has a chance of 1 in 20.
func outliersByChance(figures int) int {
	outside := distuv.Binomial{N: float64(figures), P: 1 - confidence}
	k := 0
	for outside.CDF(float64(k)) < confidence {
		k++
	}
	return k
}

// predictionInterval returns the interval for the next of a series of normally distributed values:
//
//	mean ± t(n-1) · s · √(1 + 1/n)
//
// where t is Student's t. If all values are positive it uses their logarithms, because runs differ by a factor
// (Geisser, Predictive Inference, 1993).
func predictionInterval(values []float64) (lo, hi float64) {
	scaled, unscale := slices.Clone(values), func(v float64) float64 { return v }
	if slices.Min(values) > 0 {
		for i, v := range values {
			scaled[i] = math.Log(v)
		}
		unscale = math.Exp
	}
	mean, s := stat.MeanStdDev(scaled, nil)
	if s == 0 {
		return values[0], values[0]
	}
	n := float64(len(values))
	t := distuv.StudentsT{Sigma: 1, Nu: n - 1}.Quantile((1 + confidence) / 2)
	margin := t * s * math.Sqrt(1+1/n)
	return unscale(mean - margin), unscale(mean + margin)
}

// formatExpected formats the expected range, or returns "" if there are too few runs.
func (f Figure) formatExpected() string {
	lo, hi, ok := f.ExpectedRange()
	switch {
	case !ok:
		return ""
	case lo == hi:
		return number(lo)
	}
	return fmt.Sprintf("%s – %s", number(lo), number(hi))
}
