package endtoend_test

import (
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
)

// upgradeWithChats checks that the index has what the old release stored before an upgrade and after a rollback, and that it loses what
// the old release deleted.
func upgradeWithChats(t *testing.T, store, previous, current string) {
	f := startClusterWith(t, 1, cluster.Options{Nodes: 1, Embedded: true, Store: store}, previous)
	c, node := f.accounts[0], f.Nodes()[0]
	restartAs := func(program string) {
		f.switchProgram(node, program)
		_, err := f.Client().WaitReady(waitCtx(t), c)
		f.must(err)
	}
	var ids []string
	converse := func(text string) {
		sent, received := f.send(f.Client(), c, text).MessageID, f.sendInbound(c, "re: "+text)
		f.waitAcked(c, received)
		ids = append(ids, sent, received)
	}
	wantConversation := func() {
		f.waitBody(c, "/chats/"+f.ana+"/messages", ids...)
		f.waitBody(c, "/chats", ids[len(ids)-1], `"unread":1`)
	}

	converse("before the upgrade")
	restartAs(current)
	wantConversation()
	converse("after the upgrade")
	restartAs(previous)
	converse("after the rollback")
	restartAs(current)
	wantConversation()

	restartAs(previous)
	f.mustDo(node, "DELETE", "/contacts/"+f.ana+"/data", c, nil, http.StatusNoContent, nil)
	restartAs(current)
	if got := f.mustDo(node, "GET", "/chats", c, nil, http.StatusOK, nil); !strings.Contains(got, `"chats":[]`) {
		t.Errorf("after the old release has deleted the person's data, the chats are %s", got)
	}
}
