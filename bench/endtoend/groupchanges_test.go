package endtoend_test

import (
	"context"
	"net/url"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// A group is created, changed and left at a node that does not own the account. Answers are as the document says.
func TestGroupsAreRunByTheAPI(t *testing.T) {
	t.Parallel()
	w := joinShared(t, cluster.SQLite, 1)
	c := w.clientes[0]
	n := w.another(c)
	ctx := testCtx(t)
	eva, leo := w.addPhone("Eva"), w.addPhone("Leo")
	w.must(w.Emulator.RefuseGroups(ctx, eva, server.GroupRefusal{Code: 403}))
	type results []struct {
		Phone, Reason string
		OK            bool
		Invite        *struct {
			MessageID string `json:"message_id"`
		}
	}
	var made struct {
		ID, Role string
		Size     int
		Results  results
	}
	w.ask(n, "POST", "/groups", c, map[string]any{"subject": "Order 4711", "participants": []string{w.ana, eva}, "invite": true}, 201, &made)
	r := made.Results
	if made.Role != "superadmin" || made.Size != 2 || len(r) != 2 || !r[0].OK || r[1].Reason != "PRIVACY" || r[1].Invite == nil {
		t.Fatalf("%+v", made)
	}
	w.must(w.WaitShownOnce(ctx, eva, ""))
	w.must(w.Emulator.Accept(ctx, eva, r[1].Invite.MessageID))
	at := "/groups/" + url.PathEscape(made.ID)
	change := map[string]any{"subject": "Order 4712", "description": "What it is about", "disappearing_seconds": 86400}
	w.ask(n, "PATCH", at, c, change, 200, nil)
	w.ask(n, "PATCH", at, c, map[string]any{"description": nil, "join_approval": true}, 200, nil)
	w.ask(n, "PATCH", at, c, map[string]any{}, 400, nil)
	var added struct{ Results results }
	w.ask(n, "POST", at+"/participants", c, map[string]any{"action": "promote", "participants": []string{eva, leo}}, 200, &added)
	if r := added.Results; !r[0].OK || r[1].Reason != "NOT_MEMBER" {
		t.Errorf("%+v", r)
	}
	var link struct{ Code, URL string }
	w.ask(n, "DELETE", at+"/invite", c, nil, 200, &link)
	_, err := w.Emulator.ChangeGroup(ctx, made.ID, server.GroupChange{Join: []string{leo}})
	w.must(err)
	w.ask(n, "POST", at+"/requests", c, map[string]any{"action": "approve", "participants": []string{leo}}, 200, &added)
	w.ask(n, "POST", at+"/leave", c, nil, 204, nil)
	w.ask(n, "PATCH", at, c, map[string]any{"subject": "mine"}, 403, nil)
	var joined struct{ ID, State string }
	w.ask(n, "POST", "/groups/join", c, map[string]any{"code": link.URL}, 200, &joined)
	if joined.ID != made.ID || joined.State != "requested" {
		t.Errorf("%+v", joined)
	}
	w.clean(0)
}

// The owner is killed when WhatsApp has created a group, and before it can say so. Whoever asks again under the same key gets that group.
func TestAGroupOfAKilledOwnerIsCreatedOnce(t *testing.T) {
	t.Parallel()
	w := begin(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres})
	c := w.clientes[0]
	owner := w.owner(c)
	ctx := testCtx(t)
	w.send(w.Client(), c, "before") // which looks Ana up
	w.must(w.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Delay, Number: cluster.NumberOf(c), DelayMS: 8000}))
	lost := make(chan error, 1)
	go func() {
		_, err := owner.Client().CreateGroup(ctx, c, "Order 4711", "order-4711", w.ana)
		lost <- err
	}()
	var created string
	w.must(testkit.Await(ctx, "the group", func(ctx context.Context) (bool, string, error) {
		events, err := w.Emulator.Events(ctx, 0)
		for _, e := range events {
			if e.Kind == referee.KindGroup {
				created = e.Peer
			}
		}
		return created != "", "not yet", err
	}))
	owner.Kill()
	if err := <-lost; err == nil {
		t.Fatal("the owner answered before it was killed")
	}
	w.must(w.Emulator.ClearFaults(ctx))
	w.back(w.clientes, owner)
	for range 2 {
		again, err := w.Client(owner).CreateGroup(ctx, c, "Order 4711", "order-4711", w.ana)
		w.must(err)
		if again.ID != created {
			t.Errorf("another group: %s, want %s", again.ID, created)
		}
	}
	w.clean(0)
}
