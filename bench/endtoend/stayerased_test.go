package endtoend_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// wantUnknown checks that the database has neither a name nor a pair for a number.
func (f *fixture) wantUnknown(number, name string) {
	f.t.Helper()
	db := openDatabase(f.t, f.Store.URL())
	defer db.Close()

	for _, query := range []string{
		"SELECT pn FROM whatsmeow_lid_map WHERE pn = '" + number + "'",
		"SELECT their_jid FROM whatsmeow_contacts WHERE their_jid LIKE '" + number + "%' OR push_name = '" + name + "'",
		"SELECT payload FROM events WHERE payload LIKE '%mi secreto%'",
	} {
		if rows := column(waitCtx(f.t), f.t, db, query); len(rows) > 0 {
			f.t.Errorf("%s returns %v", query, rows)
		}
	}
}

// isErasurePending erases a person, and reports whether the response says ERASURE_PENDING.
func (f *fixture) isErasurePending(c ownership.Cliente, number string) bool {
	f.t.Helper()
	request, err := http.NewRequestWithContext(waitCtx(f.t), "DELETE", f.runningNode().URL()+"/contacts/"+number+"/data", nil)
	f.must(err)
	request.Header.Set("X-Cliente-Id", c.String())

	response, err := http.DefaultClient.Do(request)
	f.must(err)
	f.must(response.Body.Close())
	if response.StatusCode != http.StatusNoContent {
		f.t.Fatalf("the erasure returned %s", response.Status)
	}
	return strings.Contains(response.Header.Get("X-Session-Error"), "ERASURE_PENDING")
}

func TestErasureOutlastsARelink(t *testing.T) {
	t.Parallel()
	f := startWithOldMessages(t, cluster.Options{Nodes: 1, Embedded: true}, 5)
	eva := f.addPhone("Eva")
	write := func(from, text string) string {
		id, err := f.Emulator.SendMessage(waitCtx(t), from, f.own, text)
		f.must(err)
		return id
	}

	f.patchSettings(f.runningNode(), f.c, settings{"opt_out_keywords": []string{"stop"}})
	f.link("full")
	f.wantDone(5)
	f.waitEventOf(f.c, write(eva, "mi secreto"))

	f.must(f.Client().Command(waitCtx(t), "POST", "/session/logout", f.c))
	write(eva, "stop")
	for _, number := range []string{eva, f.ana} {
		f.mustDo(f.runningNode(), "DELETE", "/contacts/"+number+"/data", f.c, nil, 204, nil)
	}
	later := write(f.ana, "otra vez")

	f.link("full")
	f.waitProgress(100)
	if got := f.waitEventOf(f.c, later).Payload; got["phone"] != f.ana {
		t.Errorf("the new message lacks its number: %v", got)
	}
	f.wantChat([]string{later})
	f.waitBody(f.c, "/opt-outs", eva)
	f.wantUnknown(eva, "Eva")
}

func TestErasureCoversMessagesThatWhatsAppHasQueued(t *testing.T) {
	t.Parallel()
	f := startClusterWith(t, 1, cluster.Options{Nodes: 1, Embedded: true, FewPrekeys: true}, "")
	c := f.accounts[0]
	eva := f.addPhone("Eva")

	f.must(f.Client().Command(waitCtx(t), "POST", "/session/stop", c))
	queued, err := f.Emulator.SendMessage(waitCtx(t), eva, cluster.NumberOf(c), "mi secreto")
	f.must(err)
	f.mustDo(f.runningNode(), "DELETE", "/contacts/"+eva+"/data", c, nil, 204, nil)

	f.must(f.Client().Command(waitCtx(t), "POST", "/session/start", c))
	f.waitAcked(c, queued)
	f.wantUnknown(eva, "Eva")

	_, err = f.Emulator.SendMessage(waitCtx(t), eva, cluster.NumberOf(c), "otra vez")
	f.must(err)
	f.waitBody(c, "/chats/"+eva+"/messages", "otra vez")
	f.waitBody(c, "/contacts", "Eva")
}

func TestErasureClearsPlaintextsThatAnOwnerLeftBehind(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f := startClusterWith(t, 1, cluster.Options{Nodes: 1, Store: cluster.Postgres, FewPrekeys: true}, "")
	c := f.accounts[0]
	db := openDatabase(t, f.Store.URL())
	defer db.Close()

	leaveBehind := func(when string) {
		_, err := db.Exec(fmt.Sprintf(`INSERT INTO whatsmeow_event_buffer
			(our_jid, ciphertext_hash, plaintext, server_timestamp, insert_timestamp)
			SELECT jid, sha256('%[1]s'), 'mi secreto', 0, extract(epoch FROM %[1]s) * 1000 FROM clientes WHERE cliente = %d`, when, c))
		f.must(err)
	}
	isCleared := func() bool {
		return len(column(waitCtx(t), t, db, "SELECT our_jid FROM whatsmeow_event_buffer WHERE plaintext = 'mi secreto'")) == 0
	}

	leaveBehind("now() - make_interval(days => 1)")
	if f.isErasurePending(c, f.ana) || !isCleared() {
		t.Error("a connected account has kept the plaintext")
	}

	f.must(f.Client().Command(waitCtx(t), "POST", "/session/stop", c))
	leaveBehind("now()")
	if !f.isErasurePending(c, f.ana) || isCleared() {
		t.Fatal("a stopped account must keep the plaintext, which may be unhandled, and say so")
	}

	f.must(f.Client().Command(waitCtx(t), "POST", "/session/start", c))
	testwait.Eventually(t, "the plaintext to be cleared", isCleared)
}

func (f *rollingFixture) erasedPeopleCanWriteAgain() func(*cluster.Node) {
	return func(n *cluster.Node) {
		c := f.accounts[0]
		eva := f.addPhone("Eva")
		f.mustDo(n, "DELETE", "/contacts/"+eva+"/data", c, nil, 204, nil)

		_, err := f.Emulator.SendMessage(waitCtx(f.t), eva, cluster.NumberOf(c), "otra vez")
		f.must(err)
		f.waitBody(c, "/chats/"+eva+"/messages", "otra vez")
	}
}
