package endtoend_test

import (
	"net/http"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/cloudapi"
	"session-manager/node/lib/testwait"
)

// Every status event repeats the callback data, and a reply is matched to its option, even after the owner that sent
// the question has died.
func TestChoicesSurviveFailover(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres})
	c := f.accounts[0]
	node := f.nonOwner(c)
	type object = map[string]any
	var sent struct {
		ID string `json:"message_id"`
	}
	options := []object{{"id": "a", "title": "Hoy"}, {"id": "b", "title": "Mañana"}}
	f.mustDo(node, "POST", "/send", c, object{"to": f.ana, "message": "¿Cuándo?\n1. Hoy\n2. Mañana", "callback_data": "order-7",
		"choices": object{"kind": "buttons", "options": options}}, http.StatusOK, &sent)
	f.waitEvent(c, func(e *envelope) bool {
		return e.Event == "message.sent" && e.Payload["callback_data"] == "order-7" && e.Payload["choices"] != nil
	})
	f.waitEvent(c, func(e *envelope) bool {
		return e.Event == "message.ack" && e.Payload["id"] == sent.ID && e.Payload["callback_data"] == "order-7"
	})
	killed := f.owner(c)
	killed.Kill()
	f.waitFailover(f.accounts, killed)

	wantChoice := func(reply phone.SendRequest, option string) {
		t.Helper()
		reply.To = cluster.NumberOf(c)
		id, err := f.Emulator.Write(waitCtx(t), f.ana, reply)
		f.must(err)
		incoming := f.waitEvent(c, func(e *envelope) bool { return e.Event == "message" && e.Payload["id"] == id })
		choice, _ := incoming.Payload["choice"].(object)
		if got, _ := choice["id"].(string); got != option || option != "" && choice["message_id"] != sent.ID {
			t.Errorf("reply %+v: got choice %v, want %q of message %s", reply, choice, option, sent.ID)
		}
	}
	wantChoice(phone.SendRequest{Text: "2"}, "b")
	wantChoice(phone.SendRequest{Text: "3"}, "")
	f.mustDo(node, "POST", "/send", c, object{"to": f.ana, "message": "¿Cuántos?"}, http.StatusOK, nil)
	wantChoice(phone.SendRequest{Text: "2"}, "")
	wantChoice(phone.SendRequest{Text: " HOY ", ReplyTo: &phone.ReplyTo{ID: sent.ID}}, "a")
	f.must(f.Emulator.Read(waitCtx(t), f.ana, phone.ReadRequest{IDs: []string{sent.ID}}))
	f.waitEvent(c, func(e *envelope) bool {
		return e.Event == "message.ack" && e.Payload["id"] == sent.ID && e.Payload["ack_name"] == "READ" &&
			e.Payload["callback_data"] == "order-7"
	})
}

// A received file can be sent again by its media ID.
func TestSendFileByMediaID(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1)
	c := f.accounts[0]
	_, err := f.Emulator.Write(waitCtx(t), f.ana, phone.SendRequest{To: cluster.NumberOf(c), Type: "document",
		File: &phone.Attachment{Data: []byte("%PDF-1.4 hola"), Filename: "x.pdf"}})
	f.must(err)
	incoming := f.waitEvent(c, func(e *envelope) bool { return e.Event == "message" && e.Payload["media"] != nil })
	id := cloudapi.MediaID{Cliente: c, Number: *incoming.Sequence}
	var sent struct {
		ID string `json:"message_id"`
	}
	f.mustDo(f.nonOwner(c), "POST", "/send", c, map[string]any{"to": f.ana, "type": "document",
		"file": map[string]any{"media_id": id.String()}},
		http.StatusOK, &sent)
	testwait.Eventually(t, "the file to arrive", func() bool {
		inbox, err := f.Emulator.Inbox(waitCtx(t), f.ana)
		f.must(err)
		for _, m := range inbox {
			if m.ID == sent.ID {
				return m.File != nil && m.File.Problem == "" && m.File.Filename == "x.pdf"
			}
		}
		return false
	})
}

func TestRepliesGoByTheNumbersThatAMenuShows(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	options := []object{{"id": "yes", "title": "Confirm"}, {"id": "move", "title": "Move"}, {"id": "stop", "title": "Stop"}}

	for reply, want := range map[string]string{"3": "move", "0": "stop"} {
		menu := textTo(f.ana, "15.30 today?\n1. Confirm\n*3)* Move\n0 - Stop", object{"choices": object{"kind": "list", "options": options}})
		f.call("POST", "/send", menu, 200, nil)
		f.wantIn("GET", "/messages/"+f.hear(f.ana, reply), nil, 200, `"id":"`+want+`"`)
	}
}
