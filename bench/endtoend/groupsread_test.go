package endtoend_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

type groupPage struct {
	Groups []struct {
		ID, Subject  string
		Role         *string
		Participants []struct{ Phone, LID *string }
	}
	Next     *string `json:"next_cursor"`
	Complete bool
}

// Any node lists an account's groups, and a cursor stays valid across a failover. An admin can read a group's invite
// link and join requests.
func TestGroupsAreReadAcrossAFailover(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2})
	c, ctx := f.accounts[0], testCtx(t)
	own, want := cluster.NumberOf(c), make(map[string]bool)
	var last string
	for i := range 3 {
		group, err := f.Emulator.AddGroup(ctx, fmt.Sprint("group ", i), []string{own, f.ana})
		f.must(err)
		want[group], last = true, group
	}
	f.waitEvent(c, func(e *envelope) bool { return e.Event == "group.joined" && e.Payload["chat"] == last })
	cursor := ""
	for i := range 3 {
		var page groupPage
		testwait.Eventually(t, "a page", func() bool { // the account briefly has no owner
			status, text, err := f.do(f.nonOwner(c), http.MethodGet, "/groups?limit=1"+cursor, c)
			return err == nil && status == http.StatusOK && json.Unmarshal([]byte(text), &page) == nil
		})
		if len(page.Groups) != 1 || !want[page.Groups[0].ID] || len(page.Groups[0].Participants) != 2 || (page.Next == nil) != (i == 2) {
			t.Fatalf("page %d: %+v", i, page)
		}
		delete(want, page.Groups[0].ID)
		if page.Next != nil {
			cursor = "&cursor=" + *page.Next
		}
		if i == 0 {
			f.killOwner(c, 0)
		}
	}
	yes := true
	_, err := f.Emulator.AddPhone(ctx, "5491133330000", "Leo")
	f.must(err)
	_, err = f.Emulator.ChangeGroup(ctx, last, server.GroupChange{Approval: &yes, Join: []string{"5491133330000"}})
	f.must(err)
	var link struct{ Code string }
	f.mustDo(f.nonOwner(c), http.MethodGet, "/groups/"+last+"/invite", c, nil, http.StatusOK, &link)
	var preview struct{ ID string }
	f.mustDo(f.nonOwner(c), http.MethodGet, "/groups/invite/"+link.Code, c, nil, http.StatusOK, &preview)
	var waiting struct{ Requests []struct{ Phone string } }
	f.mustDo(f.nonOwner(c), http.MethodGet, "/groups/"+last+"/requests", c, nil, http.StatusOK, &waiting)
	if preview.ID != last || len(waiting.Requests) != 1 || waiting.Requests[0].Phone != "5491133330000" {
		t.Errorf("%+v %+v", preview, waiting)
	}
	f.mustDo(f.nonOwner(c), http.MethodGet, "/groups/1@g.us", c, nil, http.StatusNotFound, nil)
}

// A roster shows a hidden phone number to the account that knows it, but not to another account on the same node.
func TestHiddenNumberStaysOutOfRosters(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, store, 2)
			hiddenFrom, revealedTo := f.accounts[0], f.accounts[1]
			ctx := testCtx(t)
			f.must(f.Emulator.HideNumber(ctx, f.ana, cluster.NumberOf(revealedTo)))
			group, err := f.Emulator.AddGroup(ctx, "los tres", []string{f.ana, cluster.NumberOf(revealedTo), cluster.NumberOf(hiddenFrom)})
			f.must(err)
			for _, c := range []ownership.Cliente{revealedTo, hiddenFrom} {
				f.waitEvent(c, func(e *envelope) bool { return e.Event == "group.joined" })
				var page groupPage
				f.mustDo(f.Nodes()[0], http.MethodGet, "/groups", c, nil, http.StatusOK, &page)
				if len(page.Groups) != 1 || page.Groups[0].ID != group || !page.Complete {
					t.Fatalf("got %+v, want a complete list of one group", page)
				}
				g := page.Groups[0]
				if who := g.Participants[0]; (who.Phone != nil) != (c == revealedTo) || *who.LID != server.LIDOf(f.ana)+"@lid" {
					t.Errorf("account %d sees the phone number %v", c, who.Phone)
				}
				if g.Role == nil || *g.Role != "member" {
					t.Errorf("account %d: got role %v, want member", c, g.Role)
				}
			}
		})
	}
}
