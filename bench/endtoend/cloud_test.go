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

// cloudSent is the Cloud API's response to a send.
type cloudSent struct {
	Contacts []struct {
		Input  string `json:"input"`
		Number string `json:"wa_id"`
		User   string `json:"user_id"`
	} `json:"contacts"`
	Messages []struct{ ID string } `json:"messages"`
}

// id returns WhatsApp's ID of the message.
func (s *cloudSent) id() string { return cloudapi.ParseMessageID(s.Messages[0].ID) }

// A Cloud API client sends each type of message through a node that doesn't own the account, and the recipient gets
// them.
func TestCloudAPISendsMessages(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	node := f.nonOwner(c)
	send := func(body object) string {
		t.Helper()
		body["messaging_product"] = "whatsapp"
		var sent cloudSent
		f.mustDo(node, "POST", "/N/messages", c, body, http.StatusOK, &sent)
		if to := sent.Contacts[0]; to.Number != f.ana || !strings.HasPrefix(to.User, "ZZ.") {
			t.Errorf("%v: got the recipient %+v", body, to)
		}
		return sent.id()
	}
	text := func(want string) func(m *phone.Message) bool {
		return func(m *phone.Message) bool { return m.Text == want }
	}
	first := send(object{"to": "+54 9 11 2222 " + f.ana[9:], "type": "text", "text": object{"body": "hola"}})
	f.waitInbox(first, text("hola"))
	f.waitInbox(send(object{"to": f.ana, "type": "text", "text": object{"body": "again"},
		"context": object{"message_id": cloudapi.MessageID(first)}}),
		func(m *phone.Message) bool { return m.Text == "again" && m.ReplyTo != nil && m.ReplyTo.ID == first })
	f.waitInbox(send(object{"to": f.ana, "type": "interactive", "interactive": object{"type": "button", "body": object{"text": "When?"},
		"action": object{"buttons": []object{{"type": "reply", "reply": object{"id": "n", "title": "Now"}}}}}}), text("When?\n\n1. Now"))
	f.waitInbox(send(object{"to": f.ana, "type": "location", "location": object{"latitude": "1.5", "longitude": 2}}),
		func(m *phone.Message) bool { return m.Location != nil && m.Location.Latitude == 1.5 })
	f.waitInbox(send(object{"to": f.ana, "type": "contacts", "contacts": []object{{"name": object{"formatted_name": "Eva"},
		"phones": []object{{"phone": "+54 9 11 2223 0000"}}}}}), func(m *phone.Message) bool { return len(m.Contacts) == 1 })
	link := f.serveFile([]byte("%PDF-1.4 hola")) + "/a.pdf"
	f.waitInbox(send(object{"to": f.ana, "type": "document", "document": object{"link": link, "caption": "read", "filename": "b.pdf"}}),
		func(m *phone.Message) bool { return m.File != nil && m.File.Filename == "b.pdf" && m.Caption == "read" })

	one := f.sendInbound(c, "one")
	two := f.sendInbound(c, "two")
	f.waitEvent(c, func(e *envelope) bool { return e.Payload["id"] == two })
	send(object{"to": f.ana, "type": "reaction", "reaction": object{"message_id": cloudapi.MessageID(one), "emoji": "👍"}})
	f.mustDo(node, "POST", "/N/messages", c, object{"status": "read", "message_id": cloudapi.MessageID(two),
		"typing_indicator": object{"type": "text"}}, http.StatusOK, nil)
	testwait.Eventually(t, "the read receipt", func() bool {
		events, err := f.Emulator.Events(waitCtx(t), 0)
		f.must(err)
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
		{c, object{"to": f.ana, "type": "poll"}, `"code":131051`},
		{c, object{"to": f.ana, "type": "image", "image": object{"link": link}}, `"code":131053`},
		{c, object{"to": f.ana, "type": "reaction", "reaction": object{"message_id": one, "emoji": "ok thanks"}}, `"code":131009`},
		{c, object{"status": "read", "message_id": "GONE"}, `"code":131009`},
		{fresh, object{"to": f.ana, "text": object{"body": "a"}}, `"error_subcode":33`},
	} {
		if response := f.mustDo(node, "POST", "/N/messages", row.c, row.body, http.StatusBadRequest, nil); !strings.Contains(response, row.want) {
			t.Errorf("%v: got %s, want %s", row.body, response, row.want)
		}
	}
	f.mustDo(node, "GET", "/session", fresh, nil, http.StatusNotFound, nil) // the failed send didn't create the account
}

// A Cloud API client reads its phone number and templates, and configures its webhook.
func TestCloudAPIPhoneNumberAndWebhook(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	node := f.nonOwner(c)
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
	waitNumber := func(want string) {
		t.Helper()
		for _, path := range []string{"/N", "/N/phone_numbers"} {
			testwait.Eventually(t, path+" with "+want, func() bool { // other nodes see the state after a short delay
				got := f.mustDo(node, "GET", path, c, nil, http.StatusOK, nil)
				return strings.Contains(got, want) && strings.Contains(got, `"display_phone_number":"+`+cluster.NumberOf(c)+`"`)
			})
		}
	}
	waitNumber(`"status":"CONNECTED"`)
	for _, path := range []string{"/N/message_templates", "/N/subscribed_apps", "/debug_token"} {
		f.mustDo(node, "GET", path, c, nil, http.StatusOK, nil)
	}
	callback := func(token string) object { return object{"override_callback_uri": endpoint.URL, "verify_token": token} }
	got := f.mustDo(node, "POST", "/N/subscribed_apps", c, callback("wrong"), http.StatusBadRequest, nil)
	if !strings.Contains(got, `"code":2200`) {
		t.Errorf("wrong verify token: got %s, want code 2200", got)
	}
	f.mustDo(node, "POST", "/N/subscribed_apps", c, nil, http.StatusOK, nil)
	f.mustDo(node, "POST", "/N", c, object{"webhook_configuration": callback("t")}, http.StatusOK, nil)
	waitNumber(`"webhook_configuration":{"phone_number":"` + endpoint.URL)
	f.mustDo(node, "DELETE", "/N/subscribed_apps", c, nil, http.StatusOK, nil)
	if got := f.mustDo(node, "GET", "/N", c, nil, http.StatusOK, nil); strings.Contains(got, "webhook_configuration") ||
		challenged.Load() != 1 {
		t.Errorf("got %s after %d challenges, want no webhook after 1", got, challenged.Load())
	}
}
