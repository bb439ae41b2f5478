package endtoend_test

import (
	"net/http"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/cloudapi"
)

func TestMarkingAChatAsReadResetsUnread(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, store, 1)
			c, n := f.accounts[0], f.Nodes()[0]
			byNumber, byLID := "/chats/"+f.ana+"/read", "/chats/"+server.LIDOf(f.ana)+"@lid/read"
			for name, mark := range map[string]func(id string){
				"whole chat": func(string) { f.mustDo(n, "POST", byNumber, c, object{}, http.StatusNoContent, nil) },
				"no body":    func(string) { f.mustDo(n, "POST", byLID, c, nil, http.StatusNoContent, nil) },
				"by ID": func(id string) {
					f.mustDo(n, "POST", byLID, c, object{"message_ids": []string{id}}, http.StatusNoContent, nil)
				},
				"Cloud API": func(id string) {
					body := object{"messaging_product": "whatsapp", "status": "read", "message_id": cloudapi.MessageID(id)}
					f.mustDo(n, "POST", "/N/messages", c, body, http.StatusOK, nil)
				},
				"phone": func(id string) {
					f.must(f.Emulator.Read(testCtx(t), cluster.NumberOf(c), phone.ReadRequest{IDs: []string{id}, To: f.ana, Sender: f.ana}))
				},
			} {
				t.Log(name)
				f.sendInbound(c, "hola")
				last := f.sendInbound(c, "¿hay alguien?")
				f.waitBody(c, "/chats", `"unread":2`)
				mark(last)
				f.waitBody(c, "/chats", `"unread":0`)
			}
			f.mustDo(n, "POST", byNumber, c, object{}, http.StatusNoContent, nil)
		})
	}
}

func TestChatsFollowAGroupsSubject(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1)
	c, ctx := f.accounts[0], testCtx(t)
	group, err := f.Emulator.AddGroup(ctx, "Family", []string{cluster.NumberOf(c), f.ana})
	f.must(err)
	_, err = f.Emulator.Write(ctx, f.ana, phone.SendRequest{To: group, Text: "to all"})
	f.must(err)
	f.waitBody(c, "/chats", `"name":"Family"`)
	f.mustDo(f.Nodes()[0], "PATCH", "/groups/"+group, c, object{"subject": "Relatives"}, http.StatusOK, nil)
	f.waitBody(c, "/chats", `"name":"Relatives"`)
}
