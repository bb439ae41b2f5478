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

// A group is created, changed, left and joined again through a node that doesn't own the account.
func TestGroupCommands(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	n := f.nonOwner(c)
	ctx := testCtx(t)
	eva, leo := f.addPhone("Eva"), f.addPhone("Leo")
	f.must(f.Emulator.SetGroupAddPolicy(ctx, eva, server.GroupAddPolicy{Code: 403}))
	type results []struct {
		Phone, Reason string
		OK            bool
		Invite        *struct {
			MessageID string `json:"message_id"`
		}
	}
	var created struct {
		ID, Role string
		Size     int
		Results  results
	}
	f.mustDo(n, "POST", "/groups", c, map[string]any{"subject": "Order 4711", "participants": []string{f.ana, eva}, "invite": true}, 201,
		&created)
	r := created.Results
	if created.Role != "superadmin" || created.Size != 2 || len(r) != 2 || !r[0].OK || r[1].Reason != "PRIVACY" || r[1].Invite == nil {
		t.Fatalf("got %+v, want Ana added and Eva invited", created)
	}
	f.must(f.WaitShownOnce(ctx, eva, ""))
	f.must(f.Emulator.Accept(ctx, eva, r[1].Invite.MessageID))
	path := "/groups/" + url.PathEscape(created.ID)
	change := map[string]any{"subject": "Order 4712", "description": "What it is about", "disappearing_seconds": 86400}
	f.mustDo(n, "PATCH", path, c, change, 200, nil)
	f.mustDo(n, "PATCH", path, c, map[string]any{"description": nil, "join_approval": true}, 200, nil)
	f.mustDo(n, "PATCH", path, c, map[string]any{}, 400, nil)
	var added struct{ Results results }
	f.mustDo(n, "POST", path+"/participants", c, map[string]any{"action": "promote", "participants": []string{eva, leo}}, 200, &added)
	if r := added.Results; !r[0].OK || r[1].Reason != "NOT_MEMBER" {
		t.Errorf("got %+v, want Eva promoted and NOT_MEMBER for Leo", r)
	}
	var link struct{ Code, URL string }
	f.mustDo(n, "DELETE", path+"/invite", c, nil, 200, &link)
	_, err := f.Emulator.ChangeGroup(ctx, created.ID, server.GroupChange{Join: []string{leo}})
	f.must(err)
	f.mustDo(n, "POST", path+"/requests", c, map[string]any{"action": "approve", "participants": []string{leo}}, 200, &added)
	f.mustDo(n, "POST", path+"/leave", c, nil, 204, nil)
	f.mustDo(n, "PATCH", path, c, map[string]any{"subject": "mine"}, 403, nil)
	var joined struct{ ID, State string }
	f.mustDo(n, "POST", "/groups/join", c, map[string]any{"code": link.URL}, 200, &joined)
	if joined.ID != created.ID || joined.State != "requested" {
		t.Errorf("got %+v, want a pending join request", joined)
	}
	f.wantNoViolations(0)
}

// The owner is killed after WhatsApp has created a group, but before it can respond. A retry with the same key returns
// that group.
func TestGroupIsCreatedOnceAcrossFailover(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres})
	c := f.accounts[0]
	owner := f.owner(c)
	ctx := testCtx(t)
	f.send(f.Client(), c, "before") // resolves Ana's number before the delay starts
	f.must(f.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Delay, Number: cluster.NumberOf(c), DelayMS: 8000}))
	lost := make(chan error, 1)
	go func() {
		_, err := owner.Client().CreateGroup(ctx, c, "Order 4711", "order-4711", f.ana)
		lost <- err
	}()
	var created string
	f.must(testkit.Await(ctx, "the group to be created", func(ctx context.Context) (bool, string, error) {
		events, err := f.Emulator.Events(ctx, 0)
		for _, e := range events {
			if e.Kind == referee.KindGroup {
				created = e.Peer
			}
		}
		return created != "", "not yet", err
	}))
	owner.Kill()
	if err := <-lost; err == nil {
		t.Fatal("the owner responded before it was killed")
	}
	f.must(f.Emulator.ClearFaults(ctx))
	f.waitFailover(f.accounts, owner)
	for range 2 {
		again, err := f.Client(owner).CreateGroup(ctx, c, "Order 4711", "order-4711", f.ana)
		f.must(err)
		if again.ID != created {
			t.Errorf("got group %s, want %s", again.ID, created)
		}
	}
	f.wantNoViolations(0)
}
