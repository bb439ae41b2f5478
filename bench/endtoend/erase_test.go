package endtoend_test

import (
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

// Erasing a person's data removes her from one account's chats and LIDs, but not from another account's. Her next
// message can still be decrypted, and sequence numbers keep increasing.
func TestErasingContactAffectsOneAccountOnly(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 2)
	c, other := f.accounts[0], f.accounts[1]
	for _, account := range f.accounts {
		f.waitAcked(account, f.sendInbound(account, "mi secreto"))
		f.send(f.Client(), account, "hola")
	}
	before := f.waitEvent(c, func(e *envelope) bool { return e.Event == "message.sent" })
	n := f.nonOwner(c)
	f.mustDo(n, http.MethodDelete, "/contacts/54"+f.ana[3:]+"/data", c, nil, 204, nil) // another national form of her number
	f.mustDo(n, http.MethodDelete, "/contacts/"+f.ana+"/data", c, nil, 204, nil)
	for _, path := range []string{"/chats", "/chats/" + f.ana + "/messages", "/lids"} {
		if got := f.mustDo(n, http.MethodGet, path, c, nil, 200, nil); strings.Contains(got, f.ana) {
			t.Errorf("%s still shows %s", path, got)
		}
		testwait.Eventually(t, path+" of the other account to show her", func() bool { // LIDs are stored asynchronously
			return strings.Contains(f.mustDo(n, http.MethodGet, path, other, nil, 200, nil), f.ana)
		})
	}
	f.waitAcked(c, f.sendInbound(c, "otra vez"))
	after := f.waitEvent(c, func(e *envelope) bool { return e.Event == "message" })
	if after.Payload["text"] != "otra vez" || *after.Sequence <= *before.Sequence {
		t.Errorf("got event %d with %v, want the new message after event %d", *after.Sequence, after.Payload, *before.Sequence)
	}
	f.mustDo(n, http.MethodPost, "/session/stop", c, nil, 200, nil) // erasing needs no connection
	f.mustDo(n, http.MethodDelete, "/contacts/"+f.ana+"/data", c, nil, 204, nil)
	if got := f.mustDo(n, http.MethodGet, "/chats", c, nil, 200, nil); strings.Contains(got, f.ana) {
		t.Errorf("a stopped account still shows %s", got)
	}
	f.mustDo(n, http.MethodDelete, "/contacts/"+cluster.NumberOf(c)+"/data", c, nil, 400, nil)
	f.wantNoViolations(0)
}
