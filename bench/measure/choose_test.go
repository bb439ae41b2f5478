package measure

import (
	"fmt"
	"strings"
	"testing"
)

// comparing is a scenario that needs another release.
type comparing struct{ fake }

func (comparing) NeedsFormer() {}

func TestChoose(t *testing.T) {
	all := []Scenario{fake{name: "one"}, comparing{fake{name: "two"}}, fake{name: "three"}}
	for _, test := range []struct{ names, former, want string }{
		{"all", "", "one three"},
		{"all", "program", "one two three"},
		{"three,one", "", "one three"},
		{"two", "program", "two"},
		{"two", "", "--former FILE"},
		{"all,two", "", "--former FILE"},
		{"four", "", "want one, two, three or all"},
	} {
		chosen, err := Choose(all, strings.Split(test.names, ","), test.former)
		var got []string
		for _, s := range chosen {
			got = append(got, s.Name())
		}
		outcome := strings.Join(got, " ") + fmt.Sprint(err)
		if !strings.Contains(outcome, test.want) || (err == nil) != (outcome == test.want+"<nil>") {
			t.Errorf("Choose(%s, %q) = %s, want %s", test.names, test.former, outcome, test.want)
		}
	}
}
