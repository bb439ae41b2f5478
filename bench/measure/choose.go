package measure

import (
	"fmt"
	"slices"
	"strings"
)

// NeedsFormer is a Scenario that can't run without another release to compare with.
type NeedsFormer interface {
	Scenario
	NeedsFormer()
}

// Choose returns the named scenarios, in the order of all. The name "all" selects every scenario that can run. former
// is the path of another release's program, or empty.
func Choose(all []Scenario, names []string, former string) ([]Scenario, error) {
	wantAll := slices.Contains(names, "all")
	var chosen []Scenario
	var known []string
	for _, s := range all {
		known = append(known, s.Name())
		requested := slices.Contains(names, s.Name())
		if _, needs := s.(NeedsFormer); needs && former == "" {
			if requested {
				return nil, fmt.Errorf("--scenarios: %s requires --former FILE, the session-manager binary of another release", s.Name())
			}
			continue
		}
		if wantAll || requested {
			chosen = append(chosen, s)
		}
	}
	for _, name := range names {
		if name != "all" && !slices.Contains(known, name) {
			return nil, fmt.Errorf("--scenarios: unknown scenario %q: want %s or all", name, strings.Join(known, ", "))
		}
	}
	return chosen, nil
}
