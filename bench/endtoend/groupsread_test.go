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

// Any node lists an account's groups, and a list that was begun before a failover goes on after it. Admins read a group's link, and who
// waits to come in.
func TestGroupsAreReadAcrossAFailover(t *testing.T) {
	t.Parallel()
	w := begin(t, 1, cluster.Options{Nodes: 2})
	c, ctx := w.clientes[0], testCtx(t)
	own, want := cluster.NumberOf(c), make(map[string]bool)
	var last string
	for i := range 3 {
		group, err := w.Emulator.AddGroup(ctx, fmt.Sprint("group ", i), []string{own, w.ana})
		w.must(err)
		want[group], last = true, group
	}
	w.event(c, func(e *envelope) bool { return e.Event == "group.joined" && e.Payload["chat"] == last })
	cursor := ""
	for i := range 3 {
		var page groupPage
		testwait.Eventually(t, "a page", func() bool { // nobody owns the account for a moment
			status, text, err := w.told(w.another(c), http.MethodGet, "/groups?limit=1"+cursor, c)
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
			w.killOwner(c, 0)
		}
	}
	yes := true
	_, err := w.Emulator.AddPhone(ctx, "5491133330000", "Leo")
	w.must(err)
	_, err = w.Emulator.ChangeGroup(ctx, last, server.GroupChange{Approval: &yes, Join: []string{"5491133330000"}})
	w.must(err)
	var link struct{ Code string }
	w.ask(w.another(c), http.MethodGet, "/groups/"+last+"/invite", c, nil, http.StatusOK, &link)
	var preview struct{ ID string }
	w.ask(w.another(c), http.MethodGet, "/groups/invite/"+link.Code, c, nil, http.StatusOK, &preview)
	var waiting struct{ Requests []struct{ Phone string } }
	w.ask(w.another(c), http.MethodGet, "/groups/"+last+"/requests", c, nil, http.StatusOK, &waiting)
	if preview.ID != last || len(waiting.Requests) != 1 || waiting.Requests[0].Phone != "5491133330000" {
		t.Errorf("%+v %+v", preview, waiting)
	}
	w.ask(w.another(c), http.MethodGet, "/groups/1@g.us", c, nil, http.StatusNotFound, nil)
}

// A roster shows a hidden phone number to the account that knows it, and not to another one of the same cluster.
func TestAHiddenNumberStaysOutOfRosters(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			w := joinShared(t, store, 2)
			mayNot, may := w.clientes[0], w.clientes[1]
			ctx := testCtx(t)
			w.must(w.Emulator.HideNumber(ctx, w.ana, cluster.NumberOf(may)))
			group, err := w.Emulator.AddGroup(ctx, "los tres", []string{w.ana, cluster.NumberOf(may), cluster.NumberOf(mayNot)})
			w.must(err)
			for _, c := range []ownership.Cliente{may, mayNot} {
				w.event(c, func(e *envelope) bool { return e.Event == "group.joined" })
				var page groupPage
				w.ask(w.Nodes()[0], http.MethodGet, "/groups", c, nil, http.StatusOK, &page)
				if len(page.Groups) != 1 || page.Groups[0].ID != group || !page.Complete {
					t.Fatalf("%+v", page)
				}
				g := page.Groups[0]
				if who := g.Participants[0]; (who.Phone != nil) != (c == may) || *who.LID != server.LIDOf(w.ana)+"@lid" {
					t.Errorf("cliente %d sees %v", c, who.Phone)
				}
				if g.Role == nil || *g.Role != "member" {
					t.Errorf("cliente %d has the role %v", c, g.Role)
				}
			}
		})
	}
}
