package edge

import (
	"testing"

	"session-manager/router/call"
)

func TestLoggedPathHasNoPhoneNumber(t *testing.T) {
	for _, c := range []struct{ route, path, want string }{
		{"PUT /contacts/{number}/block", "/contacts/5491100000001@c.us/block", "/contacts/*0001/block"},
		{"PATCH /batches/{tag...}", "/batches/due/5491100000001", "/batches/due/*0001"},
		{"PATCH /batches/{tag...}", "/batches/for 54 (911) 0000-0001", "/batches/for *0001"},
		{"PATCH /batches/{tag...}", "/batches/2026-12-30-5491100000001", "/batches/*0001"},
		{"PATCH /batches/{tag...}", "/batches/due-2026-12-30", "/batches/due-2026-12-30"},
		{"DELETE /outbox/{id}", "/outbox/out_51_0000000000001", "/outbox/out_51_0000000000001"},
	} {
		if got := loggedPath(&call.Action{Route: c.route}, []byte(c.path)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.path, got, c.want)
		}
	}
}
