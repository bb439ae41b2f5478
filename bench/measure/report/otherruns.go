package report

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// AddRuns adds the medians of other runs, and of the runs that those already include, to the report's figures. The runs
// must have the same sizes. They show the variation between machines and days, which the rounds of a single run can't.
func (r *Report) AddRuns(others ...*Report) error {
	for _, o := range others {
		switch at := o.Started.Format(runTimeLayout); {
		case o.Quick != r.Quick:
			return fmt.Errorf("cannot add the run of %s: only one of the two runs used --quick", at)
		case o.Started.Equal(r.Started):
			return fmt.Errorf("cannot add the run of %s: it is the report's own run", at)
		}
		for i, otherRun := range o.Others {
			r.addRun(otherRun, o, func(f Figure) *float64 { return f.Others[i] })
		}
		r.addRun(Other{Started: o.Started, CPU: o.Machine.CPU, Product: o.Versions[ProductVersion]}, o, func(f Figure) *float64 {
			if len(f.Values) == 0 {
				return nil
			}
			return new(f.Median())
		})
	}
	return nil
}

// addRun adds one run's medians to r's figures, unless r already has that run. median extracts them from the figures of
// source.
func (r *Report) addRun(run Other, source *Report, median func(Figure) *float64) {
	if r.hasRun(run.Started) {
		return
	}
	r.Others = append(r.Others, run)
	for _, s := range r.Scenarios {
		for i, f := range s.Figures {
			var m *float64
			if match, ok := source.figure(s.Name, f.Name); ok {
				m = median(match)
			}
			s.Figures[i].Others = append(s.Figures[i].Others, m)
		}
	}
}

// hasRun reports whether the report includes the run that started at the given time.
func (r *Report) hasRun(started time.Time) bool {
	return started.Equal(r.Started) || slices.ContainsFunc(r.Others, func(o Other) bool { return o.Started.Equal(started) })
}

const runTimeLayout = "2 January, 15:04"

// formatOthers formats the medians of the other runs.
func (f Figure) formatOthers() string {
	words := make([]string, len(f.Others))
	for i, median := range f.Others {
		words[i] = "–"
		if median != nil {
			words[i] = number(*median)
		}
	}
	return strings.Join(words, ", ")
}

// describe returns the run's time, CPU and product version.
func (o Other) describe() string {
	return fmt.Sprintf("%s on %s (%s)", o.Started.Format(runTimeLayout), o.CPU, o.Product)
}
