package endtoend_test

import (
	"net/http"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

// Every type of message is sent through a node that doesn't own the account. Replies, edits and reactions find the
// original in the event log, even after a failover.
func TestSendEveryMessageType(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			killOwner := store == cluster.Postgres
			var f *fixture
			if killOwner {
				f = startCluster(t, 1, cluster.Options{Nodes: 2, Store: store, NodeArgs: []string{cluster.FilesPrivate}})
			} else {
				f = joinShared(t, store, 1)
			}
			c := f.accounts[0]
			node := f.nonOwner(c)
			var sent struct {
				ID   string `json:"message_id"`
				Chat string `json:"chat"`
			}
			send := func(method, path string, body object) string {
				t.Helper()
				f.mustDo(node, method, path, c, body, http.StatusOK, &sent)
				return sent.ID
			}
			f.waitInbox(send("POST", "/send", object{"to": f.ana, "type": "location", "latitude": 1.5, "longitude": 2}),
				func(m *phone.Message) bool { return m.Location != nil && m.Location.Latitude == 1.5 })
			if sent.Chat != f.ana+"@s.whatsapp.net" {
				t.Errorf("got chat %q, want Ana's JID", sent.Chat)
			}
			file := f.serveFile([]byte("%PDF-1.4 hola"))
			f.waitInbox(send("POST", "/send", object{"to": f.ana, "type": "document", "caption": "read",
				"file": object{"url": file + "/report.pdf"}}),
				func(m *phone.Message) bool {
					return m.File != nil && m.File.Problem == "" && m.File.Filename == "report.pdf" && m.Caption == "read"
				})
			poll := send("POST", "/send", object{"to": f.ana, "type": "poll", "poll": object{"name": "When?", "options": []string{"now", "later"}}})
			f.waitInbox(poll, func(m *phone.Message) bool { return m.Poll != nil })
			_, err := f.Emulator.Vote(waitCtx(t), f.ana, phone.SendRequest{To: cluster.NumberOf(c), ID: poll, Options: []string{"now"}})
			f.must(err)
			f.waitEvent(c, func(e *envelope) bool {
				votes, _ := e.Payload["votes"].([]any)
				return e.Event == "poll.vote" && len(votes) == 1
			})

			incoming, err := f.Emulator.Write(waitCtx(t), f.ana, phone.SendRequest{To: cluster.NumberOf(c), Type: "document",
				File: &phone.Attachment{Data: []byte("%PDF-1.4 adiós"), Filename: "../x.pdf"}})
			f.must(err)
			f.waitAcked(c, incoming)
			if got := f.mustDo(node, "GET", "/messages/"+incoming+"/media", c, nil, http.StatusOK, nil); got != "%PDF-1.4 adiós" {
				t.Errorf("got the file %q", got)
			}

			question, own := f.sendInbound(c, "question"), send("POST", "/send", object{"to": f.ana, "message": "first"})
			f.waitAcked(c, question)
			if killOwner {
				killed := f.owner(c)
				killed.Kill()
				f.waitFailover(f.accounts, killed)
			}
			f.waitInbox(send("POST", "/send", object{"to": f.ana, "message": "answer", "reply_to": question}),
				func(m *phone.Message) bool {
					return m.ReplyTo != nil && m.ReplyTo.ID == question && m.ReplyTo.Text == "question"
				})
			send("PUT", "/messages/"+own, object{"chat": f.ana, "message": "second"})
			f.waitInbox(own, func(m *phone.Message) bool { return m.Edited && m.Text == "second" })
			send("POST", "/messages/"+question+"/reaction", object{"chat": f.ana, "emoji": "👍"})
			f.waitEvent(c, func(e *envelope) bool {
				return e.Event == "message.reaction" && e.Payload["emoji"] == "👍" && e.Payload["source"] == "api"
			})
			f.mustDo(node, "POST", "/chats/"+f.ana+"/read", c, object{"message_ids": []string{question}}, http.StatusNoContent, nil)
			f.mustDo(node, "POST", "/chats/"+f.ana+"/typing", c, object{"state": "typing"}, http.StatusNoContent, nil)
			send("DELETE", "/messages/"+own+"?chat="+f.ana, nil)
			f.waitInbox(own, func(m *phone.Message) bool { return m.Revoked })
			f.mustDo(node, "PUT", "/messages/"+own, c, object{"chat": f.ana, "message": "third"}, http.StatusConflict, nil)
			f.mustDo(node, "POST", "/messages/"+question+"/reaction", c, object{"chat": f.ana, "emoji": "ok thanks"}, http.StatusBadRequest, nil)
			f.waitInbox(send("POST", "/send", object{"to": f.ana, "message": "sorry", "reply_to": own}),
				func(m *phone.Message) bool { return m.ReplyTo != nil && m.ReplyTo.ID == own && m.ReplyTo.Text == "" })
			f.wantNoViolations(0)
		})
	}
}
