package report

import (
	"fmt"
	"slices"
	"strings"
)

// Digest returns the report for a README: where it was measured, every bar, and the plots. The JSON has all figures, their
// rounds, and the runs beside this one.
func (r *Report) Digest() string {
	var text strings.Builder
	fmt.Fprintf(&text, "%s%s\n\n%s", measuredOn, r.Begun.Format("2 January 2006, 15:04"), r.where())
	text.WriteString("Measured is the median of the rounds.")
	if n := len(r.Others); n >= enoughRuns-1 {
		fmt.Fprintf(&text, " Expected is where 95 of 100 further runs have theirs, by this run and %d others, on several\n"+
			"machines (a prediction interval by Student's t).", n)
	}
	fmt.Fprintf(&text, " A ratio (×) is taken within a round. [%s](%s) has every figure.\n\n## Bars\n\n", JSONFile, JSONFile)
	text.WriteString(r.bars())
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

// bars returns a table of the bars without that of counts that must be 0 and are: these share a sentence.
func (r *Report) bars() string {
	t := table{right: []bool{false, false, true, true, true, false}, narrow: true}
	t.add("scenario", "what", "measured", "expected", "bar", "")
	all, met := 0, 0
	var none, failed []string // names of counts that are 0, and of scenarios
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
				none = append(none, name)
				continue
			}
			measured := f.measured()
			if len(f.Values) > 0 {
				measured = with(f.Median(), f.Unit)
			}
			t.add(s.Name, f.Name, measured, f.stated(), f.bar(), f.verdict())
		}
	}
	text := fmt.Sprintf("%s\n%d of %d bars are met.", t.String(), met, all)
	if len(none) > 0 {
		kinds := slices.Compact(slices.Sorted(slices.Values(none)))
		text += fmt.Sprintf(" %d of them are counts that must be 0, and are: %s.", len(none), strings.Join(kinds, "; "))
	}
	if len(failed) > 0 {
		text += " Could not be carried out: " + strings.Join(failed, ", ") + "."
	}
	return text + "\n"
}
