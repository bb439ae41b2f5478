package endtoend_test

import (
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

func (f *outboxFixture) link(number string) {
	f.t.Helper()
	_, err := f.Pair(waitCtx(f.t), f.c, number)
	f.must(err)
}

func TestDeletingAnAccountDeletesItsOutbox(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		f.set(settings{"new_chats_per_day": 5})
		f.deliver(f.addPhone("Ben"), "a new chat")
		f.closeHours()
		item := f.enqueue(f.fileRequest("document", []byte("a secret")))
		f.call("PUT", "/opt-outs/"+f.ana, nil, http.StatusOK, nil)
		f.call("DELETE", "/session", nil, http.StatusNoContent, nil)
		f.wantError("POST", "/outbox", textTo(f.ana, "hola"), http.StatusNotFound, "SESSION_NOT_FOUND")
		for _, table := range []string{"outbox_queues", "outbox_items", "outbox_files", "outbox_item_files", "opt_outs", "new_chats"} {
			testwait.Eventually(t, "the rows of "+table+" to be deleted", func() bool { return f.countRows(table) == 0 })
		}

		f.link(cluster.NumberOf(f.c))
		f.wantError("GET", "/outbox/"+item.ID, nil, http.StatusNotFound, "OUTBOX_ITEM_NOT_FOUND")
		f.deliver(f.ana, "from the new account")
		f.wantChat(f.ana, "from the new account")
	})
}

func TestErasingAContactDeletesHerItems(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		ben := f.addPhone("Ben")
		f.enqueue(textTo(server.LIDOf(f.ana)+"@lid", "by a LID that is still unknown", nextWeek()))
		f.hear(f.ana, "hola")
		f.deliver(f.ana, "sent")
		f.closeHours()
		f.waitFailure(f.enqueueExpiring(f.ana, "too late", "").ID, "expired", "OUTBOX_EXPIRED")
		f.enqueue(f.fileRequest("document", []byte("her invoice")))
		f.enqueue(textTo(withoutNine(f.ana), "by another form"))
		kept := f.enqueue(textTo(ben, "kept"))

		f.call("DELETE", "/contacts/"+f.ana+"/data", nil, http.StatusNoContent, nil)
		f.wantItems("", kept.ID)
		if n := f.countRows("outbox_files"); n != 0 {
			t.Errorf("%d files outlast their items", n)
		}
		if events := f.eventsSoFar("outbox.failed"); len(events) > 0 {
			t.Errorf("the event log still names her: %v", events)
		}
		f.openHours()
		f.wantChat(ben, "kept")
		f.wantChat(f.ana, "sent")
	})
}

func TestItemsFailIfTheAccountIsLinkedToAnotherNumber(t *testing.T) {
	t.Parallel()
	onPostgres(t, func(t *testing.T, f *outboxFixture) {
		// relink adds one item before the logout and one after it, and then links the account to a number.
		relink := func(number string) []cluster.OutboxItem {
			t.Helper()
			f.closeHours()
			before := f.enqueue(textTo(f.ana, "before the logout"))
			f.call("POST", "/session/logout", nil, http.StatusOK, nil)
			after := f.enqueue(textTo(f.ana, "after the logout"))
			f.link(number)
			f.openHours()
			return []cluster.OutboxItem{before, after}
		}
		for _, item := range relink(cluster.NumberOf(f.c)) {
			f.waitItem(item.ID, "sent")
		}
		for _, item := range relink(cluster.NumberOf(newAccountID())) {
			f.waitFailure(item.ID, "failed", "OUTBOX_NUMBER_CHANGED")
		}
		f.deliver(f.ana, "from the new number")
		f.wantChat(f.ana, "before the logout", "after the logout", "from the new number")
	})
}

func TestOutboxHonorsAPIKeys(t *testing.T) {
	t.Parallel()
	shared, operator := startClusterWithKeys(t, 1)
	f := &outboxFixture{shared, 51, shared.Nodes()[0]}
	f.ana = f.addPhone("Ana")
	ctx, ops := testCtx(t), f.Client()
	ops.APIKey = operator
	_, err := cluster.Pair(ctx, ops, f.Emulator, f.c, cluster.NumberOf(f.c))
	f.must(err)
	f.must(ops.PatchSettings(ctx, f.c, settings{"outbox_pace_ms": 0, "sending_hours": closedHours()}))
	newClient := func(name, accounts, scopes string) *cluster.Client {
		t.Helper()
		client := f.Client()
		client.APIKey, err = ops.CreateKey(ctx, name, accounts, scopes)
		f.must(err)
		// A node waits only briefly for a key that it hasn't loaded. Once it accepts this key, it also knows of all earlier revocations.
		testwait.Eventually(t, "the key "+name+" to be accepted", func() bool { return client.Command(ctx, "GET", "/key", 0) == nil })
		return client
	}
	enqueue := func(client *cluster.Client, text string) string {
		t.Helper()
		item, err := client.Enqueue(ctx, f.c, cluster.OutboxMessage{To: f.ana, Text: text})
		f.must(err)
		return item.ID
	}

	clients := map[string]*cluster.Client{"another account": newClient("other", "52", "read,send,control")}
	for _, scope := range []string{"read", "send", "control"} {
		clients[scope] = newClient(scope, "51", scope)
	}
	id := enqueue(ops, "canceled")
	for route, scope := range map[string]string{
		"GET /outbox": "read", "GET /outbox/" + id: "read", "GET /opt-outs": "read", "GET /session/limits": "read",
		"POST /outbox": "send", "DELETE /outbox/" + id: "send", "DELETE /outbox?tag=a": "send", "PUT /opt-outs/5491199999999": "send",
		"DELETE /opt-outs/5491199999999": "control",
	} {
		method, path, _ := strings.Cut(route, " ")
		for name, client := range clients {
			err := client.Command(ctx, method, path, f.c)
			allowed := err == nil || method == "POST" && hasStatus(err, http.StatusBadRequest) // the request has no body
			if name == scope && !allowed || name != scope && !hasStatus(err, http.StatusForbidden) {
				t.Errorf("%s needs the scope %s; with the key for %s, got %v", route, scope, name, err)
			}
		}
	}

	// As with /send, a key that can't read messages can't send a received file either.
	incoming, err := f.Emulator.Write(ctx, f.ana, phone.SendRequest{To: cluster.NumberOf(f.c), Type: "document",
		File: &phone.Attachment{Data: []byte("%PDF-1.4 private"), Filename: "x.pdf"}})
	f.must(err)
	f.waitAcked(f.c, incoming)
	leak, err := clients["send"].EnqueueBody(ctx, f.c, object{"to": f.ana, "type": "document", "file": object{"message_id": incoming}}, "")
	f.must(err)

	// A new key with the same name must not revive the items of the revoked one.
	revoked := enqueue(newClient("shop", "51", "send"), "by the revoked key")
	f.must(ops.Command(ctx, "DELETE", "/keys/shop", 0))
	enqueue(newClient("shop", "51", "send"), "by its successor")
	enqueue(ops, "by a key from the file")
	f.must(ops.PatchSettings(ctx, f.c, settings{"sending_hours": nil}))
	f.wantChat(f.ana, "by its successor", "by a key from the file")
	f.waitItemVia(ops, revoked, "failed OUTBOX_KEY_REVOKED")
	f.waitItemVia(ops, leak.ID, "failed FORBIDDEN")
}
