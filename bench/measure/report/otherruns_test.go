package report

import (
	"strings"
	"testing"
	"time"
)

// The medians of other runs are shown with each figure, and determine its expected range.
func TestAddRuns(t *testing.T) {
	newReport := func(hour int, values ...float64) *Report {
		r := &Report{Started: time.Date(2026, 11, 25, hour, 0, 0, 0, time.UTC), Machine: Machine{CPU: "A CPU"},
			Versions: map[string]string{"session-manager": "v1"}, Scenarios: []*Scenario{{Name: "s"}}}
		r.Scenarios[0].AtMost(3, "figure", "x", values...)
		r.Scenarios[0].Record("of this run", "", 1)
		return r
	}
	r, empty := newReport(1, 2, 2.5, 2.25), newReport(4)
	if text := r.Markdown(); strings.Contains(text, "other runs") {
		t.Errorf("a single run mentions other runs:\n%s", text)
	}
	// The run of hour 2 is added twice.
	for _, others := range [][]*Report{{newReport(2, 1, 3, 1.75)}, {newReport(2, 9), newReport(3, 2.75), empty}} {
		if err := r.AddRuns(others...); err != nil {
			t.Fatal(err)
		}
	}
	for _, want := range []string{"- 25 November, 02:00 on A CPU (v1)\n- 25 November, 03:00",
		"| s        | figure | 2.25 × (2 – 2.5) | 1.75, 2.75, – | 0.718 – 6.82 | ≤ 3 × | ✔ met |"} {
		if text := r.Markdown(); !strings.Contains(strings.Join(strings.Fields(text), " "), strings.Join(strings.Fields(want), " ")) {
			t.Errorf("output lacks %q:\n%s", want, text)
		}
	}
	if text, err := Compare(r, newReport(5, 2.6)); err != nil || !strings.Contains(text, "1 of 1 ratios") ||
		!strings.Contains(text, "up to 0 of 1 may") {
		t.Errorf("want 2.6 within the expected range: %v\n%s", err, text)
	}
	if text, err := Compare(r, newReport(5, 9)); err != nil || !strings.Contains(text, "0 of 1 ratios") {
		t.Errorf("want 9 outside the expected range: %v\n%s", err, text)
	}
	for _, hour := range []int{1, 3} {
		if _, err := Compare(r, newReport(hour, 2.6)); err == nil {
			t.Errorf("Compare accepted the run of hour %d, which the report includes", hour)
		}
	}
	next := newReport(7, 2)
	if err := next.AddRuns(r, newReport(2, 1, 3, 1.75)); err != nil { // r already includes the run of hour 2
		t.Fatal(err)
	}
	if got := next.Scenarios[0].Figures[0].formatOthers(); got != "1.75, 2.75, –, 2.25" || len(next.Others) != 4 {
		t.Errorf("got medians %s for runs %v, want those of 4 runs", got, next.Others)
	}
	quick := newReport(6, 1)
	quick.Quick = true
	for what, other := range map[string]*Report{"itself": newReport(1, 2), "a quick run": quick} {
		if err := r.AddRuns(other); err == nil {
			t.Errorf("AddRuns accepted %s", what)
		}
	}
}
