package endtoend_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// Every node lists chats and their messages, also while the account is stopped. A message has its edits and reactions, and names its sender
// as the account knows them.
func TestChatsAreReadFromEvents(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			w := joinShared(t, store, 1)
			c, ctx := w.clientes[0], testCtx(t)
			own, lid := cluster.NumberOf(c), server.LIDOf(w.ana)+"@lid"
			shows := func(path string, want ...string) {
				t.Helper()
				for _, n := range w.Nodes() {
					w.must(testkit.Await(waitCtx(t), fmt.Sprint(path, " shows ", want), func(context.Context) (bool, string, error) {
						status, body, err := w.told(n, http.MethodGet, path, c)
						lacks := slices.ContainsFunc(want, func(text string) bool { return !strings.Contains(body, text) })
						return status == http.StatusOK && !lacks, body, err
					}))
				}
			}
			group, err := w.Emulator.AddGroup(ctx, "friends", []string{w.ana, own})
			w.must(err)
			_, err = w.Emulator.Write(ctx, w.ana, phone.Writing{To: group, Text: "to all"})
			w.must(err)
			first := w.write(c, "hola")
			w.write(c, "¿hay alguien?")
			address := `{"chat":"` + w.ana + `@s.whatsapp.net","phone":"` + w.ana + `","lid":"` + lid + `","name":"Ana","is_group":false,"last_message":`
			shows("/chats", `{"chats":[`+address, `"unread":2},{"chat":"`+group+`","phone":null,"lid":null,"name":"friends","is_group":true`,
				`"unread":1}],"next_cursor":null}`)

			sent := w.send(w.Client(), c, "yes")
			w.must(w.Emulator.Read(ctx, w.ana, phone.Reading{IDs: []string{sent.MessageID}}))
			_, err = w.Emulator.Edit(ctx, w.ana, phone.Writing{To: own, ID: first, Text: "buenas"})
			w.must(err)
			shows("/chats", `"unread":0},{`)
			for _, chat := range []string{"+" + w.ana, w.ana + "@c.us", lid} {
				shows("/chats/"+chat+"/messages", `{"messages":[{"id":"`+sent.MessageID+`"`, `"ack_name":"READ"`, `"edited":{"text":"buenas"`)
			}
			shows("/chats/"+group+"/messages", `"text":"to all"`)

			w.ask(w.Nodes()[0], "POST", "/session/stop", c, nil, 200, nil)
			var ids []string
			for next, pages := "", 0; pages == 0 || next != ""; pages++ {
				var page struct {
					Messages []struct{ ID string }
					Next     *string `json:"next_cursor"`
				}
				w.ask(w.Nodes()[pages%len(w.Nodes())], "GET", "/chats/"+w.ana+"/messages?limit=1&cursor="+next, c, nil, 200, &page)
				for _, m := range page.Messages {
					ids = append(ids, m.ID)
				}
				if next = ""; page.Next != nil {
					next = *page.Next
				}
			}
			if len(ids) != 3 || ids[0] != sent.MessageID || ids[2] != first {
				t.Errorf("in pages: %q", ids)
			}
		})
	}
}
