package report

import (
	"strings"
	"testing"
)

// The digest lists every threshold, and summarizes only those zero counts that are met.
func TestDigest(t *testing.T) {
	r := example()
	r.Scenarios[0].AtMost(0, "kill: lost sent", "", 0, 0)
	r.Scenarios[0].AtMost(0, "kill: doubled", "", 2)
	r.Scenarios[0].AtMost(0, "move: lost sent", "", 0)
	r.Scenarios[0].AtMost(0, "never asked", "")
	got := r.Digest()
	for _, want := range []string{
		"# Measured on 24 November 2026, 10:30\n", "**A quick run:**", "A CPU, 2 cores, 24 GB", "[report.json](report.json)",
		"| status | owner / Express | 17.2 × | ≥ 15 × | ✔ met |", "| status | kill: doubled | 2 | ≤ 0 | ✘ 2 over |",
		"| status | never asked | not measured | ≤ 0 | ✘ not measured |",
		"3 of 6 bars are met. 2 of them are counts that must be 0, and are: lost sent. Could not be carried out: soak.",
		"![Requests per CPU-second](status.svg)",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("digest lacks %q:\n%s", want, got)
		}
	}
	if strings.Contains(got, "1/CPU-s") {
		t.Errorf("digest includes a figure without a threshold:\n%s", got)
	}
}
