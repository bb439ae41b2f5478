package endtoend_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
)

// upgradeWithChats runs a single node with each program in turn, and checks that each lists the messages that the earlier ones stored.
func upgradeWithChats(t *testing.T, store string, programs ...string) *fixture {
	f := startClusterWith(t, 1, cluster.Options{Nodes: 1, Embedded: true, Store: store}, programs[0])
	c := f.accounts[0]

	var ids []string
	for round, program := range programs[1:] {
		sent := f.send(f.Client(), c, fmt.Sprint("round ", round))
		received := f.sendInbound(c, fmt.Sprint("reply ", round))
		f.waitAcked(c, received)
		ids = append(ids, sent.MessageID, received)

		f.restartAs(program)
		f.waitBody(c, "/chats/"+f.ana+"/messages", ids...)
		f.waitBody(c, "/chats", received, `"unread":1`)
	}
	return f
}

// rollBackWithChats checks that chats survive upgrades and rollbacks, and that they lose what the previous release deleted.
func rollBackWithChats(t *testing.T, store, previous, current string) {
	f := upgradeWithChats(t, store, previous, current, previous, current, previous)
	c := f.accounts[0]
	node := f.Nodes()[0]

	f.mustDo(node, "DELETE", "/contacts/"+f.ana+"/data", c, nil, http.StatusNoContent, nil)
	f.restartAs(current)

	if got := f.mustDo(node, "GET", "/chats", c, nil, http.StatusOK, nil); !strings.Contains(got, `"chats":[]`) {
		t.Errorf("after the old release has deleted the person's data, the chats are %s", got)
	}
}
