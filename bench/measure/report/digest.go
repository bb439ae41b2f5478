package report

import (
	"fmt"
	"slices"
	"strings"
)

// Digest returns a short report for a README: the machine, every figure with a threshold, and the plots. The JSON has
// all figures, their rounds, and the other runs.
func (r *Report) Digest() string {
	var text strings.Builder
	fmt.Fprintf(&text, "%s%s\n\n%s", measuredOn, r.Started.Format("2 January 2006, 15:04"), r.preamble())
	text.WriteString("Measured is the median of the rounds.")
	if n := len(r.Others); n >= minRuns-1 {
		fmt.Fprintf(&text, " Expected is where 95 of 100 further runs have theirs, by this run and %d others, on several\n"+
			"machines (a prediction interval by Student's t).", n)
	}
	fmt.Fprintf(&text, " A ratio (×) is taken within a round. [%s](%s) has every figure.\n\n## Bars\n\n", JSONFile, JSONFile)
	text.WriteString(r.thresholdTable())
	for _, s := range r.Scenarios {
		if len(s.Plots) > 0 {
			fmt.Fprintf(&text, "\n## %s\n\n", s.Name)
		}
		for _, p := range s.Plots {
			text.WriteString(p.link())
		}
	}
	return text.String()
}

// thresholdTable returns a table of the figures with thresholds. Counts that must be 0 and are 0 are summarized in one
// sentence instead.
func (r *Report) thresholdTable() string {
	t := table{right: []bool{false, false, true, true, true, false}, narrow: true}
	t.add("scenario", "what", "measured", "expected", "bar", "")
	all, met := 0, 0
	var zeros, failed []string // names of zero counts, and of failed scenarios
	for _, s := range r.Scenarios {
		if s.Err != "" {
			failed = append(failed, s.Name)
		}
		for _, f := range s.Figures {
			if f.Threshold == nil {
				continue
			}
			all++
			if f.Met() {
				met++
			}
			if f.Threshold.Value == 0 && f.Met() {
				_, name, ok := strings.Cut(f.Name, ": ")
				if !ok {
					name = f.Name
				}
				zeros = append(zeros, name)
				continue
			}
			measured := f.measured()
			if len(f.Values) > 0 {
				measured = withUnit(f.Median(), f.Unit)
			}
			t.add(s.Name, f.Name, measured, f.formatExpected(), f.formatThreshold(), f.verdict())
		}
	}
	text := fmt.Sprintf("%s\n%d of %d bars are met.", t.String(), met, all)
	if len(zeros) > 0 {
		kinds := slices.Compact(slices.Sorted(slices.Values(zeros)))
		text += fmt.Sprintf(" %d of them are counts that must be 0, and are: %s.", len(zeros), strings.Join(kinds, "; "))
	}
	if len(failed) > 0 {
		text += " Could not be carried out: " + strings.Join(failed, ", ") + "."
	}
	return text + "\n"
}
