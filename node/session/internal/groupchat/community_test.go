package groupchat

import "testing"

// A response that doesn't mention the group must not count as a success.
func TestReadLinkedNeedsARowForTheGroup(t *testing.T) {
	t.Parallel()
	links := func(rows ...node) node { return node{Tag: "links", Content: []node{{Tag: "link", Content: rows}}} }
	for name, c := range map[string]struct {
		content node
		code    int
		found   bool
	}{
		"linked":         {links(node{Tag: "group"}), 0, true},
		"link refused":   {links(node{Tag: "group", Attrs: attrs{"error": "409"}}), 409, true},
		"unlink refused": {node{Tag: "unlink", Content: []node{{Tag: "group", Attrs: attrs{"error": "404"}}}}, 404, true},
		"no row":         {links(), 0, false},
	} {
		if code, found := ReadLinked(&node{Tag: "iq", Content: []node{c.content}}); code != c.code || found != c.found {
			t.Errorf("%s: got %d, %t, want %d, %t", name, code, found, c.code, c.found)
		}
	}
}
