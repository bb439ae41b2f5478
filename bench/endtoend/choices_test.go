package endtoend_test

import (
	"net/http"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/cloudapi"
	"session-manager/node/lib/testwait"
)

// A caller gets its data back with each state of a message, and the option that an answer names, also after the owner that has sent the
// question has died.
func TestChoicesAfterAFailover(t *testing.T) {
	t.Parallel()
	w := begin(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres})
	c := w.clientes[0]
	at := w.another(c)
	type object = map[string]any
	var sent struct {
		ID string `json:"message_id"`
	}
	options := []object{{"id": "a", "title": "Hoy"}, {"id": "b", "title": "Mañana"}}
	w.ask(at, "POST", "/send", c, object{"to": w.ana, "message": "¿Cuándo?\n1. Hoy\n2. Mañana", "callback_data": "order-7",
		"choices": object{"kind": "buttons", "options": options}}, http.StatusOK, &sent)
	w.event(c, func(e *envelope) bool {
		return e.Event == "message.sent" && e.Payload["callback_data"] == "order-7" && e.Payload["choices"] != nil
	})
	w.event(c, func(e *envelope) bool {
		return e.Event == "message.ack" && e.Payload["id"] == sent.ID && e.Payload["callback_data"] == "order-7"
	})
	killed := w.owner(c)
	killed.Kill()
	w.back(w.clientes, killed)

	chosen := func(says phone.Writing, option string) {
		t.Helper()
		says.To = cluster.NumberOf(c)
		id, err := w.Emulator.Write(waitCtx(t), w.ana, says)
		w.must(err)
		came := w.event(c, func(e *envelope) bool { return e.Event == "message" && e.Payload["id"] == id })
		choice, _ := came.Payload["choice"].(object)
		if got, _ := choice["id"].(string); got != option || option != "" && choice["message_id"] != sent.ID {
			t.Errorf("%+v chooses %v, want %q of %s", says, choice, option, sent.ID)
		}
	}
	chosen(phone.Writing{Text: "2"}, "b")
	chosen(phone.Writing{Text: "3"}, "")
	w.ask(at, "POST", "/send", c, object{"to": w.ana, "message": "¿Cuántos?"}, http.StatusOK, nil)
	chosen(phone.Writing{Text: "2"}, "")
	chosen(phone.Writing{Text: " HOY ", ReplyTo: &phone.ReplyTo{ID: sent.ID}}, "a")
	w.must(w.Emulator.Read(waitCtx(t), w.ana, phone.Reading{IDs: []string{sent.ID}}))
	w.event(c, func(e *envelope) bool {
		return e.Event == "message.ack" && e.Payload["id"] == sent.ID && e.Payload["ack_name"] == "READ" &&
			e.Payload["callback_data"] == "order-7"
	})
}

// A file that came in goes out as another type, by the number of its event.
func TestFileByMediaID(t *testing.T) {
	t.Parallel()
	w := joinShared(t, cluster.Postgres, 1)
	c := w.clientes[0]
	_, err := w.Emulator.Write(waitCtx(t), w.ana, phone.Writing{To: cluster.NumberOf(c), Type: "document",
		File: &phone.Attachment{Data: []byte("%PDF-1.4 hola"), Filename: "x.pdf"}})
	w.must(err)
	came := w.event(c, func(e *envelope) bool { return e.Event == "message" && e.Payload["media"] != nil })
	id := cloudapi.MediaID{Cliente: c, Number: *came.Sequence}
	var sent struct {
		ID string `json:"message_id"`
	}
	w.ask(w.another(c), "POST", "/send", c, map[string]any{"to": w.ana, "type": "document", "file": map[string]any{"media_id": id.String()}},
		http.StatusOK, &sent)
	testwait.Eventually(t, "the file", func() bool {
		inbox, err := w.Emulator.Inbox(waitCtx(t), w.ana)
		w.must(err)
		for _, m := range inbox {
			if m.ID == sent.ID {
				return m.File != nil && m.File.Problem == "" && m.File.Filename == "x.pdf"
			}
		}
		return false
	})
}
