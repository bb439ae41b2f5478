package releases

import (
	"fmt"
	"slices"
	"testing"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
)

func TestCompareReportsValuesAndThresholds(t *testing.T) {
	const own, other, ratio = "it: session-manager ", "it: the other release ", "it, relative to the other release "
	for name, test := range map[string]struct {
		figure Figure
		former string
		want   []string
	}{
		"no threshold": {Figure{}, "old", []string{own + "[3 4]", other + "[10 5]", ratio + "[0.3 0.8]"}},
		"target":       {Figure{Target: 7}, "old", []string{own + "[3 4] at most 7", other + "[10 5]", ratio + "[0.3 0.8]"}},
		"spread":       {Figure{Main: true}, "old", []string{own + "[3 4]", other + "[10 5]", ratio + "[0.3 0.8] at most 2"}},
		"spread of a rate": {Figure{Main: true, HigherIsBetter: true}, "old",
			[]string{own + "[3 4]", other + "[10 5]", ratio + "[0.3 0.8] at least 0.5"}},
		"total":            {Figure{Total: true}, "old", []string{own + "[7]", other + "[15]"}},
		"must be zero":     {Figure{MustBeZero: true}, "old", []string{own + "[7] at most 0", other + "[15]"}},
		"no other release": {Figure{Target: 7}, "", []string{"it [3 4] at most 7"}},
	} {
		t.Run(name, func(t *testing.T) {
			values := map[string][]float64{"": {3, 4}, "old": {10, 5}}
			test.figure.Name = "it"
			into := &report.Scenario{}
			err := Compare(measure.Env{Rounds: 2, Former: test.former, Step: func(int, int, string) {}}, into,
				Trial{Run: func(program string, record Record) error {
					record(test.figure, values[program][0])
					values[program] = values[program][1:]
					return nil
				}})
			var got []string
			for _, f := range into.Figures {
				line := fmt.Sprint(f.Name, " ", f.Values)
				if limit := f.Threshold; limit != nil {
					line += fmt.Sprint(map[bool]string{true: " at least ", false: " at most "}[limit.AtLeast], limit.Value)
				}
				got = append(got, line)
			}
			if err != nil || !slices.Equal(got, test.want) {
				t.Errorf("got %q, %v; want %q", got, err, test.want)
			}
		})
	}
}
