package impaired

import (
	"fmt"
	"strings"

	"session-manager/bench/testkit/cluster"
)

// wantTexts returns an error unless got, which is a string or an error, contains all texts.
func wantTexts(got any, texts ...string) error {
	for _, text := range texts {
		if !strings.Contains(fmt.Sprint(got), text) {
			return fmt.Errorf("got %v, want %q", got, texts)
		}
	}
	return nil
}

// wantLoggedOnce returns an error unless exactly one line of a node's log contains all texts.
func wantLoggedOnce(n *cluster.Node, texts ...string) error {
	count := 0
	for line := range strings.Lines(n.Log()) {
		if wantTexts(line, texts...) == nil {
			count++
		}
	}

	if count != 1 {
		return fmt.Errorf("%s logged %q %d times, want once", n.Name(), texts, count)
	}
	return nil
}
