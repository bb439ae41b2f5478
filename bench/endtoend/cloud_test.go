package endtoend_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/cloudapi"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

type object = map[string]any

// cloudSent is the answer to a message in the Cloud API's shape.
type cloudSent struct {
	Contacts []struct {
		Input  string `json:"input"`
		Number string `json:"wa_id"`
		User   string `json:"user_id"`
	} `json:"contacts"`
	Messages []struct{ ID string } `json:"messages"`
}

// id returns WhatsApp's own ID of the message.
func (s *cloudSent) id() string { return cloudapi.ParseMessageID(s.Messages[0].ID) }

// Software for Meta's Cloud API sends by a node that doesn't own the account, and people get what it has sent.
func TestCloudMessages(t *testing.T) {
	t.Parallel()
	w := joinShared(t, cluster.SQLite, 1)
	c := w.clientes[0]
	at := w.another(c)
	send := func(body object) string {
		t.Helper()
		body["messaging_product"] = "whatsapp"
		var sent cloudSent
		w.ask(at, "POST", "/N/messages", c, body, http.StatusOK, &sent)
		if to := sent.Contacts[0]; to.Number != w.ana || !strings.HasPrefix(to.User, "ZZ.") {
			t.Errorf("%v was sent to %+v", body, to)
		}
		return sent.id()
	}
	shown := func(id string, fits func(m *phone.Message) bool) {
		t.Helper()
		testwait.Eventually(t, "message "+id, func() bool {
			inbox, err := w.Emulator.Inbox(waitCtx(t), w.ana)
			w.must(err)
			return slices.ContainsFunc(inbox, func(m phone.Message) bool { return m.ID == id && fits(&m) })
		})
	}
	text := func(want string) func(m *phone.Message) bool {
		return func(m *phone.Message) bool { return m.Text == want }
	}
	first := send(object{"to": "+54 9 11 2222 " + w.ana[9:], "type": "text", "text": object{"body": "hola"}})
	shown(first, text("hola"))
	shown(send(object{"to": w.ana, "type": "text", "text": object{"body": "again"}, "context": object{"message_id": cloudapi.MessageID(first)}}),
		func(m *phone.Message) bool { return m.Text == "again" && m.ReplyTo != nil && m.ReplyTo.ID == first })
	shown(send(object{"to": w.ana, "type": "interactive", "interactive": object{"type": "button", "body": object{"text": "When?"},
		"action": object{"buttons": []object{{"type": "reply", "reply": object{"id": "n", "title": "Now"}}}}}}), text("When?\n\n1. Now"))
	shown(send(object{"to": w.ana, "type": "location", "location": object{"latitude": "1.5", "longitude": 2}}),
		func(m *phone.Message) bool { return m.Location != nil && m.Location.Latitude == 1.5 })
	shown(send(object{"to": w.ana, "type": "contacts", "contacts": []object{{"name": object{"formatted_name": "Eva"},
		"phones": []object{{"phone": "+54 9 11 2223 0000"}}}}}), func(m *phone.Message) bool { return len(m.Contacts) == 1 })
	link := w.from([]byte("%PDF-1.4 hola")) + "/a.pdf"
	shown(send(object{"to": w.ana, "type": "document", "document": object{"link": link, "caption": "read", "filename": "b.pdf"}}),
		func(m *phone.Message) bool { return m.File != nil && m.File.Filename == "b.pdf" && m.Caption == "read" })

	one := w.write(c, "one")
	two := w.write(c, "two")
	w.event(c, func(e *envelope) bool { return e.Payload["id"] == two })
	send(object{"to": w.ana, "type": "reaction", "reaction": object{"message_id": cloudapi.MessageID(one), "emoji": "👍"}})
	w.ask(at, "POST", "/N/messages", c, object{"status": "read", "message_id": cloudapi.MessageID(two),
		"typing_indicator": object{"type": "text"}}, http.StatusOK, nil)
	testwait.Eventually(t, "the message's ticks", func() bool {
		events, err := w.Emulator.Events(waitCtx(t), 0)
		w.must(err)
		return slices.ContainsFunc(events, func(e referee.Event) bool {
			return e.Kind == referee.KindReceipt && e.ID == two && e.Detail == "read"
		})
	})

	const fresh = ownership.Cliente(90)
	for _, row := range []struct {
		c    ownership.Cliente
		body object
		want string
	}{
		{c, object{"to": "5491199999999", "text": object{"body": "a"}}, `"code":131026`},
		{c, object{"to": "abc", "text": object{"body": "a"}}, `"code":131009`},
		{c, object{"to": w.ana, "type": "poll"}, `"code":131051`},
		{c, object{"to": w.ana, "type": "image", "image": object{"link": link}}, `"code":131053`},
		{c, object{"to": w.ana, "type": "reaction", "reaction": object{"message_id": one, "emoji": "ok thanks"}}, `"code":131009`},
		{c, object{"status": "read", "message_id": "GONE"}, `"code":131009`},
		{fresh, object{"to": w.ana, "text": object{"body": "a"}}, `"error_subcode":33`},
	} {
		if answer := w.ask(at, "POST", "/N/messages", row.c, row.body, http.StatusBadRequest, nil); !strings.Contains(answer, row.want) {
			t.Errorf("%v: %s, want %s", row.body, answer, row.want)
		}
	}
	w.ask(at, "GET", "/session", fresh, nil, http.StatusNotFound, nil) // nothing was begun
}

// The same software looks at its number, its templates and its webhook.
func TestCloudNumber(t *testing.T) {
	t.Parallel()
	w := joinShared(t, cluster.SQLite, 1)
	c := w.clientes[0]
	at := w.another(c)
	var challenged atomic.Int32
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if query := r.URL.Query(); r.Method == http.MethodGet && query.Get("hub.verify_token") == "t" {
			challenged.Add(1)
			_, _ = io.WriteString(w, query.Get("hub.challenge"))
		} else if r.Method == http.MethodGet {
			w.WriteHeader(http.StatusForbidden)
		}
	}))
	t.Cleanup(endpoint.Close)
	number := func(want string) {
		t.Helper()
		for _, path := range []string{"/N", "/N/phone_numbers"} {
			testwait.Eventually(t, path+" with "+want, func() bool { // other nodes see a state a moment later
				got := w.ask(at, "GET", path, c, nil, http.StatusOK, nil)
				return strings.Contains(got, want) && strings.Contains(got, `"display_phone_number":"+`+cluster.NumberOf(c)+`"`)
			})
		}
	}
	number(`"status":"CONNECTED"`)
	for _, path := range []string{"/N/message_templates", "/N/subscribed_apps", "/debug_token"} {
		w.ask(at, "GET", path, c, nil, http.StatusOK, nil)
	}
	callback := func(token string) object { return object{"override_callback_uri": endpoint.URL, "verify_token": token} }
	got := w.ask(at, "POST", "/N/subscribed_apps", c, callback("wrong"), http.StatusBadRequest, nil)
	if !strings.Contains(got, `"code":2200`) {
		t.Errorf("an endpoint that doesn't know the token: %s", got)
	}
	w.ask(at, "POST", "/N/subscribed_apps", c, nil, http.StatusOK, nil)
	w.ask(at, "POST", "/N", c, object{"webhook_configuration": callback("t")}, http.StatusOK, nil)
	number(`"webhook_configuration":{"phone_number":"` + endpoint.URL)
	w.ask(at, "DELETE", "/N/subscribed_apps", c, nil, http.StatusOK, nil)
	if got := w.ask(at, "GET", "/N", c, nil, http.StatusOK, nil); strings.Contains(got, "webhook_configuration") || challenged.Load() != 1 {
		t.Errorf("%s after %d challenges", got, challenged.Load())
	}
}
