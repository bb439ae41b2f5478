package report

import (
	"strings"
	"testing"
	"time"
)

func TestCompare(t *testing.T) {
	newReport := func(hour int, values map[string][]float64) *Report {
		r := &Report{Started: time.Date(2026, 11, 25, hour, 0, 0, 0, time.UTC), Scenarios: []*Scenario{{Name: "s"}}}
		for _, name := range []string{"within", "apart", "once", "zero", "time", "only one", "told"} {
			unit := map[bool]string{true: "ms", false: "x"}[name == "time"]
			if v := values[name]; v != nil && name == "told" {
				r.Scenarios[0].Record(name, unit, v...)
			} else if v != nil {
				r.Scenarios[0].AtMost(1, name, unit, v...)
			}
		}
		return r
	}
	second := newReport(7, map[string][]float64{"within": {2, 3, 9}, "apart": {2, 4}, "once": {3}, "zero": {1}, "time": {3}, "told": {1}})
	second.Machine = Machine{CPU: "A CPU", Call: 1018, Touch: 11470}
	got, err := Compare(
		newReport(1, map[string][]float64{"within": {1, 2, 3}, "apart": {1, 2}, "once": {2}, "zero": {0, 0}, "time": {1, 4}, "only one": {1},
			"told": {1}}), second)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"25 November, 01:00", "25 November, 07:00",
		"| s        | within | ≤ 1 × |          2 × (1 – 3) |        3 × (2 – 9) | reproduced |",
		"| +100.0 % |", "| +50.0 % |", "| differs  |",
		"The second run reproduced 2 of 4 figures, including 1 of 3 ratios.",
		"measured only once per run and have no range: 1.",
		"Second run: A CPU, where a system call takes 1.02 µs and a page fault 11.5 µs.",
	} {
		if !strings.Contains(strings.Join(strings.Fields(got), " "), strings.Join(strings.Fields(want), " ")) {
			t.Errorf("output lacks %q:\n%s", want, got)
		}
	}
	for _, unwanted := range []string{"only one", "told"} {
		if strings.Contains(got, unwanted) {
			t.Errorf("output includes %q, which has no second measurement or no threshold:\n%s", unwanted, got)
		}
	}
}

func TestCompareRejectsRunsThatMeasuredDifferentThings(t *testing.T) {
	for want, change := range map[string]func(*Report){
		"--quick":   func(r *Report) { r.Quick = !r.Quick },
		"in common": func(r *Report) { r.Scenarios = nil },
	} {
		second := example()
		second.Started = second.Started.Add(time.Hour)
		change(second)

		if _, err := Compare(example(), second); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
