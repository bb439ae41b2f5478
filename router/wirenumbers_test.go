package router

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// Nodes of different releases identify an action by its wire number, so a number never changes and is never reused. A new action appends
// a line to testdata/wirenumbers.txt. The line of a removed action stays, as "NUMBER retired".
func TestWireNumbersNeverChange(t *testing.T) {
	t.Parallel()
	golden, err := os.ReadFile("testdata/wirenumbers.txt")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(golden)), "\n")
	table := start(t, newFixture(), nil).table
	for n := range 256 {
		a := table.ByNumber(uint8(n))
		got := fmt.Sprint(n, " retired")
		if a != nil {
			got = strings.TrimSpace(fmt.Sprintf("%d %s %s", n, a.Name, a.Route))
		}
		switch {
		case n < len(lines) && got != lines[n]:
			t.Errorf("got %q, want %q", got, lines[n])
		case n >= len(lines) && a != nil:
			t.Errorf("testdata/wirenumbers.txt lacks %q; its next free number is %d", got, len(lines))
		}
	}
}
