package endtoend_test

import (
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

// A person whom one account forgets is in none of its chats and LIDs, and stays in another's. Her next message is read, and streams go on.
func TestAPersonIsForgottenByOneAccount(t *testing.T) {
	t.Parallel()
	w := joinShared(t, cluster.SQLite, 2)
	c, other := w.clientes[0], w.clientes[1]
	for _, account := range w.clientes {
		w.took(account, w.write(account, "mi secreto"))
		w.send(w.Client(), account, "hola")
	}
	before := w.event(c, func(e *envelope) bool { return e.Event == "message.sent" })
	n := w.another(c)
	w.ask(n, http.MethodDelete, "/contacts/54"+w.ana[3:]+"/data", c, nil, 204, nil) // another national form of her number
	w.ask(n, http.MethodDelete, "/contacts/"+w.ana+"/data", c, nil, 204, nil)
	for _, path := range []string{"/chats", "/chats/" + w.ana + "/messages", "/lids"} {
		if got := w.ask(n, http.MethodGet, path, c, nil, 200, nil); strings.Contains(got, w.ana) {
			t.Errorf("%s still shows %s", path, got)
		}
		testwait.Eventually(t, path+" of another account shows her", func() bool { // what it was told is stored a moment later
			return strings.Contains(w.ask(n, http.MethodGet, path, other, nil, 200, nil), w.ana)
		})
	}
	w.took(c, w.write(c, "otra vez"))
	after := w.event(c, func(e *envelope) bool { return e.Event == "message" })
	if after.Payload["text"] != "otra vez" || *after.Sequence <= *before.Sequence {
		t.Errorf("the next message is event %d, %v, after %d", *after.Sequence, after.Payload, *before.Sequence)
	}
	w.ask(n, http.MethodPost, "/session/stop", c, nil, 200, nil) // nobody need be connected
	w.ask(n, http.MethodDelete, "/contacts/"+w.ana+"/data", c, nil, 204, nil)
	if got := w.ask(n, http.MethodGet, "/chats", c, nil, 200, nil); strings.Contains(got, w.ana) {
		t.Errorf("a stopped account still shows %s", got)
	}
	w.ask(n, http.MethodDelete, "/contacts/"+cluster.NumberOf(c)+"/data", c, nil, 400, nil)
	w.clean(0)
}
