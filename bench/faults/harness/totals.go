package harness

import (
	"fmt"
	"strings"
)

// Totals sums a scenario's counts over all of its runs and formats them as one line.
func Totals(name string, results []*Result) string {
	runs, failed := 0, 0
	sums := make(map[string]float64)
	var names []string // in the order of the first run
	for _, r := range results {
		if r.Scenario != name {
			continue
		}
		runs++
		if r.Failed() {
			failed++
		}
		for _, f := range r.Figures {
			if f.Unit != "" || strings.HasPrefix(f.Name, "most ") {
				continue
			}
			if _, ok := sums[f.Name]; !ok {
				names = append(names, f.Name)
			}
			sums[f.Name] += f.Median()
		}
	}
	text := fmt.Sprintf("TOTAL %s: %d runs, %d failed", name, runs, failed)
	for _, n := range names {
		text += fmt.Sprintf(", %s %s", n, formatNumber(sums[n], ""))
	}
	return text
}
