package account

import "testing"

func TestOnNodeNamesTheNodeOnceAndOnlyInFailures(t *testing.T) {
	for _, c := range []struct{ reason, node, want string }{
		{"timeout", "a", "timeout (node: a)"},
		{"timeout (node: a)", "a", "timeout (node: a)"},
		{"timeout", "", "timeout"},
		{"", "a", ""},
	} {
		if got := OnNode(c.reason, c.node); got != c.want {
			t.Errorf("OnNode(%q, %q) = %q, want %q", c.reason, c.node, got, c.want)
		}
	}
}
