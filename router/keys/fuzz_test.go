package keys

import (
	"slices"
	"strings"
	"testing"
)

// Parse either rejects a text, or returns a Set that survives a round trip through String. `go test` runs the seeds.
func FuzzParse(f *testing.F) {
	hash := strings.Repeat("0f", 32)
	for _, text := range []string{
		"hub " + hash + " *\n", "front " + hash + " 7,51\n# a comment\n\n", "front " + hash + " 51,7,7 " + TenantScopes.String() + "\n",
		"hub " + hash + " * webhooks,read,read", "hub " + hash + " * operator", "hub " + hash + " 1 metrics", "hub " + hash + " 1 operator",
		"hub " + hash + " 1 ,", "bot " + hash + " 1 read 7@lid,1-2@g.us,7@lid", "bot " + hash + " 1 control 7@lid", "bot " + hash + " 1 read *",
		"hub " + hash + " *\nhub " + hash + " 1\n", "hub " + hash + " 0\n", "hub 0f *\n", "hub\n", "\r\n",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		set, err := Parse(text)
		if err != nil {
			return
		}
		again, err := Parse(set.String())
		if err != nil || again.String() != set.String() {
			t.Fatalf("%q formats as %q, which parses as %q: %v", text, set, again, err)
		}
		for i, g := range set {
			if other := again[i]; g.Name != other.Name || g.All != other.All || g.Scopes != other.Scopes || g.hash != other.hash ||
				!slices.Equal(g.Clientes, other.Clientes) || !slices.Equal(g.Chats, other.Chats) {
				t.Errorf("%+v round-trips to %+v", g, other)
			}
			if !g.All && len(g.Clientes) == 0 || g.Scopes == 0 || g.HasScope(Operator) && !g.All {
				t.Errorf("Parse accepted the invalid grant %+v", g)
			}
		}
	})
}
