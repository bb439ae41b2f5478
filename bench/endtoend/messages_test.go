package endtoend_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

// Every kind of message goes out by a node that doesn't own the account, and what refers to an earlier one finds that in the event log,
// also at the account's next owner.
func TestMessagesOfEveryKind(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			killOwner := store == cluster.Postgres
			var w *world
			if killOwner {
				w = begin(t, 1, cluster.Options{Nodes: 2, Store: store, NodeArgs: []string{cluster.FilesPrivate}})
			} else {
				w = joinShared(t, store, 1)
			}
			c := w.clientes[0]
			at := w.another(c)
			var sent struct {
				ID   string `json:"message_id"`
				Chat string `json:"chat"`
			}
			send := func(method, path string, body object) string {
				t.Helper()
				w.ask(at, method, path, c, body, http.StatusOK, &sent)
				return sent.ID
			}
			shown := func(id string, fits func(m *phone.Message) bool) {
				t.Helper()
				testwait.Eventually(t, "message "+id, func() bool {
					inbox, err := w.Emulator.Inbox(waitCtx(t), w.ana)
					w.must(err)
					for i := range inbox {
						if inbox[i].ID == id && fits(&inbox[i]) {
							return true
						}
					}
					return false
				})
			}
			shown(send("POST", "/send", object{"to": w.ana, "type": "location", "latitude": 1.5, "longitude": 2}),
				func(m *phone.Message) bool { return m.Location != nil && m.Location.Latitude == 1.5 })
			if sent.Chat != w.ana+"@s.whatsapp.net" {
				t.Errorf("the chat is %q", sent.Chat)
			}
			file := w.from([]byte("%PDF-1.4 hola"))
			shown(send("POST", "/send", object{"to": w.ana, "type": "document", "caption": "read", "file": object{"url": file + "/report.pdf"}}),
				func(m *phone.Message) bool {
					return m.File != nil && m.File.Problem == "" && m.File.Filename == "report.pdf" && m.Caption == "read"
				})
			poll := send("POST", "/send", object{"to": w.ana, "type": "poll", "poll": object{"name": "When?", "options": []string{"now", "later"}}})
			shown(poll, func(m *phone.Message) bool { return m.Poll != nil })
			_, err := w.Emulator.Vote(waitCtx(t), w.ana, phone.Writing{To: cluster.NumberOf(c), ID: poll, Options: []string{"now"}})
			w.must(err)
			w.event(c, func(e *envelope) bool {
				votes, _ := e.Payload["votes"].([]any)
				return e.Event == "poll.vote" && len(votes) == 1
			})

			came, err := w.Emulator.Write(waitCtx(t), w.ana, phone.Writing{To: cluster.NumberOf(c), Type: "document",
				File: &phone.Attachment{Data: []byte("%PDF-1.4 adiós"), Filename: "../x.pdf"}})
			w.must(err)
			w.took(c, came)
			if got := w.ask(at, "GET", "/messages/"+came+"/media", c, nil, http.StatusOK, nil); got != "%PDF-1.4 adiós" {
				t.Errorf("the file is %q", got)
			}

			asked, own := w.write(c, "question"), send("POST", "/send", object{"to": w.ana, "message": "first"})
			w.took(c, asked)
			if killOwner {
				killed := w.owner(c)
				killed.Kill()
				w.back(w.clientes, killed)
			}
			shown(send("POST", "/send", object{"to": w.ana, "message": "answer", "reply_to": asked}),
				func(m *phone.Message) bool {
					return m.ReplyTo != nil && m.ReplyTo.ID == asked && m.ReplyTo.Text == "question"
				})
			send("PUT", "/messages/"+own, object{"chat": w.ana, "message": "second"})
			shown(own, func(m *phone.Message) bool { return m.Edited && m.Text == "second" })
			send("POST", "/messages/"+asked+"/reaction", object{"chat": w.ana, "emoji": "👍"})
			w.event(c, func(e *envelope) bool {
				return e.Event == "message.reaction" && e.Payload["emoji"] == "👍" && e.Payload["source"] == "api"
			})
			w.ask(at, "POST", "/chats/"+w.ana+"/read", c, object{"message_ids": []string{asked}}, http.StatusNoContent, nil)
			w.ask(at, "POST", "/chats/"+w.ana+"/typing", c, object{"state": "typing"}, http.StatusNoContent, nil)
			send("DELETE", "/messages/"+own+"?chat="+w.ana, nil)
			shown(own, func(m *phone.Message) bool { return m.Revoked })
			w.ask(at, "PUT", "/messages/"+own, c, object{"chat": w.ana, "message": "third"}, http.StatusConflict, nil)
			w.ask(at, "POST", "/messages/"+asked+"/reaction", c, object{"chat": w.ana, "emoji": "ok thanks"}, http.StatusBadRequest, nil)
			shown(send("POST", "/send", object{"to": w.ana, "message": "sorry", "reply_to": own}),
				func(m *phone.Message) bool { return m.ReplyTo != nil && m.ReplyTo.ID == own && m.ReplyTo.Text == "" })
			w.clean(0)
		})
	}
}

// from serves a file under any path.
func (w *world) from(file []byte) (url string) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(file) }))
	w.t.Cleanup(server.Close)
	return server.URL
}
