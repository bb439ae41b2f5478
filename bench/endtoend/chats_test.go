package endtoend_test

import (
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
)

// Every node lists chats and their messages, even while the account is stopped. A message includes its edits and
// receipts, and chats use the names that the account knows.
func TestChatsAreReadFromEvents(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, store, 1)
			c, ctx := f.accounts[0], testCtx(t)
			own, lid := cluster.NumberOf(c), server.LIDOf(f.ana)+"@lid"
			group, err := f.Emulator.AddGroup(ctx, "friends", []string{f.ana, own})
			f.must(err)
			_, err = f.Emulator.Write(ctx, f.ana, phone.SendRequest{To: group, Text: "to all"})
			f.must(err)
			first := f.sendInbound(c, "hola")
			f.sendInbound(c, "¿hay alguien?")
			address := `{"chat":"` + f.ana + `@s.whatsapp.net","phone":"` + f.ana + `","lid":"` + lid +
				`","name":"Ana","is_group":false,"last_message":`
			f.waitBody(c, "/chats", `{"chats":[`+address, `"unread":2},{"chat":"`+group+`","phone":null,"lid":null,"name":"friends","is_group":true`,
				`"unread":1}],"next_cursor":null}`)

			sent := f.send(f.Client(), c, "yes")
			f.must(f.Emulator.Read(ctx, f.ana, phone.ReadRequest{IDs: []string{sent.MessageID}}))
			_, err = f.Emulator.Edit(ctx, f.ana, phone.SendRequest{To: own, ID: first, Text: "buenas"})
			f.must(err)
			f.waitBody(c, "/chats", `"unread":0},{`)
			for _, chat := range []string{"+" + f.ana, f.ana + "@c.us", lid} {
				f.waitBody(c, "/chats/"+chat+"/messages", `{"messages":[{"id":"`+sent.MessageID+`"`, `"ack_name":"READ"`, `"edited":{"text":"buenas"`)
			}
			f.waitBody(c, "/chats/"+group+"/messages", `"text":"to all"`)

			f.mustDo(f.Nodes()[0], "POST", "/session/stop", c, nil, 200, nil)
			var ids []string
			for next, pages := "", 0; pages == 0 || next != ""; pages++ {
				var page struct {
					Messages []struct{ ID string }
					Next     *string `json:"next_cursor"`
				}
				f.mustDo(f.Nodes()[pages%len(f.Nodes())], "GET", "/chats/"+f.ana+"/messages?limit=1&cursor="+next, c, nil, 200, &page)
				for _, m := range page.Messages {
					ids = append(ids, m.ID)
				}
				if next = ""; page.Next != nil {
					next = *page.Next
				}
			}
			if len(ids) != 3 || ids[0] != sent.MessageID || ids[2] != first {
				t.Errorf("got the IDs %q page by page, want 3 with the newest first", ids)
			}
		})
	}
}
