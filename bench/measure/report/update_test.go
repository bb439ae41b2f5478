package report

import (
	"strings"
	"testing"
)

func TestUpdateReplacesOnlyTheScenariosOfTheOtherRun(t *testing.T) {
	scenario := func(name, figure string) *Scenario {
		s := &Scenario{Name: name}
		s.Highlight(figure, "ms", 1)
		return s
	}
	r := &Report{Scenarios: []*Scenario{scenario("waits", "outdated"), scenario("send", "unchanged")}}
	if err := r.Update(&Report{Scenarios: []*Scenario{scenario("waits", "repeated")}}); err != nil {
		t.Fatal(err)
	}

	for text, want := range map[string]int{"outdated": 0, "unchanged": 1, "repeated": 1, "in a separate run": 1} {
		if got := strings.Count(r.Digest(), text); got != want {
			t.Errorf("got %q %d times, want %d", text, got, want)
		}
	}
}

func TestUpdateRejectsQuickAndFailedRuns(t *testing.T) {
	for _, from := range []*Report{{Quick: true}, {Scenarios: []*Scenario{{Name: "waits", Err: "timed out"}}}} {
		if new(Report).Update(from) == nil {
			t.Errorf("accepted %+v", from)
		}
	}
}
