package webhook

import (
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

// A message that arrived while the account was offline is new, and every format gets it.
func TestImportedHistoryIsPostedOnlyInEventFormat(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		for _, format := range []string{account.FormatEvent, account.FormatHub, account.FormatCloud} {
			n.addWebhook(51, "https://example.com/"+format, func(w *account.Webhook) {
				w.Format, w.Signature, w.Events = format, "none", account.CloudEvents
			})
		}
		o := n.own(51)
		o.store("message", map[string]any{"type": "text", "text": "old", "offline": true, "history": true})
		o.store("message.sent", map[string]any{"type": "text", "text": "old", "from_me": true, "offline": true, "history": true})
		o.store("message", map[string]any{"type": "text", "text": "new", "offline": true})
		time.Sleep(time.Second)
		for format, want := range map[string][]string{
			"event": {"evt_51_1", "evt_51_2", "evt_51_3"}, "hub": {"evt_51_3"}, "cloud": {"evt_51_3"},
		} {
			var got []string
			for _, call := range c.received() {
				if strings.HasSuffix(call.url, format) {
					got = append(got, call.id)
				}
			}
			if !slices.Equal(got, want) {
				t.Errorf("format %s got %v, want %v", format, got, want)
			}
		}
	})
}

func TestUserIDInFromReplacesHiddenNumber(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		w := n.addWebhook(51, "https://example.com/", func(w *account.Webhook) {
			w.Format, w.Signature, w.Events = account.FormatCloud, "none", account.CloudEvents
		})
		o := n.own(51)
		check := func(event string, payload map[string]any, want ...string) {
			t.Helper()
			payload["lid"], payload["id"] = "77@lid", "3EB0C4"
			o.store(event, payload)
			time.Sleep(time.Second)
			calls := c.received()
			for _, part := range want {
				if body := string(calls[len(calls)-1].body); !strings.Contains(body, part) {
					t.Errorf("%s lacks %s", body, part)
				}
			}
		}
		check("message", map[string]any{}, `"messages":[{"from_user_id":"ZZ.77"`)
		if _, err := n.service.Change(t.Context(), 51, w.ID, func(w *account.Webhook) { w.UserIDInFrom = true }); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		check("message", map[string]any{"reply_to": map[string]any{"id": "A", "sender": "78@lid"}},
			`"from":"ZZ.77"`, `"wa_id":"ZZ.77"`, `"context":{"from":"ZZ.78"`)
		check("message", map[string]any{"phone": "5491100000001"}, `"from":"5491100000001"`, `"wa_id":"5491100000001"`)
		check("message.ack", map[string]any{"ack": 2}, `"recipient_id":"ZZ.77"`)
		check("message.sent", map[string]any{"from_me": true, "source": "phone"}, `"to":"ZZ.77"`)
	})
}

func TestEventFilters(t *testing.T) {
	message := func(text string) *account.Event { return &account.Event{Name: "message", Payload: []byte(text)} }
	inGroup := message(`{"chat":"1@g.us","type":"text","text":"hola","is_group":true,"phone":"549"}`)
	private := message(`{"chat":"549@s.whatsapp.net","type":"text","text":"hola","phone":"549"}`)
	picture := message(`{"chat":"549@s.whatsapp.net","type":"image","text":null,"phone":"549"}`)
	for _, row := range []struct {
		name string
		w    account.Webhook
		e    *account.Event
		want bool
	}{
		{"all", account.Webhook{Events: []string{"*"}}, private, true},
		{"wildcard excludes QR codes", account.Webhook{Events: []string{"*"}}, &account.Event{Name: "session.qr"}, false},
		{"a QR code by name", account.Webhook{Events: []string{"*", "session.qr"}}, &account.Event{Name: "session.qr"}, true},
		{"another name", account.Webhook{Events: []string{"message.ack"}}, private, false},
		{"groups are ignored", account.Webhook{Events: []string{"*"}, Ignore: []string{"@g.us"}}, inGroup, false},
		{"groups are ignored, private chat", account.Webhook{Events: []string{"*"}, Ignore: []string{"@g.us"}}, private, true},
		{"the hub: a text", account.Webhook{Events: []string{"*"}, Format: "hub"}, private, true},
		{"the hub: a picture", account.Webhook{Events: []string{"*"}, Format: "hub"}, picture, false},
		{"the hub: a group", account.Webhook{Events: []string{"*"}, Format: "hub"}, inGroup, false},
		{"the hub: an outgoing message", account.Webhook{Events: []string{"*"}, Format: "hub"}, &account.Event{Name: "message.sent"}, false},
	} {
		if got := newHook(row.w, nil, 0).wants(row.e); got != row.want {
			t.Errorf("%s: %v", row.name, got)
		}
	}
}

// The hub's body has exactly the four fields that central-hub reads.
func TestHubBody(t *testing.T) {
	for payload, from := range map[string]string{
		`{"type":"text","text":"¿hola?","from":"5491100000001@s.whatsapp.net","phone":"5491100000001"}`: "5491100000001",
		`{"type":"text","text":"¿hola?","from":"700000000000001@lid","phone":null}`:                     "700000000000001@lid",
	} {
		e := &account.Event{Name: "message", At: time.Unix(1767530096, 0), Payload: []byte(payload)}
		body, err := encodeHub(new(account.Webhook), 51, e)
		want := `{"cliente_id":51,"from":"` + from + `","message":"¿hola?","timestamp":1767530096}`
		if err != nil || string(body) != want {
			t.Errorf("%s, %v, want %s", body, err, want)
		}
	}
}

func TestHubFormatDeliversOnlyTextualMessages(t *testing.T) {
	for payload, want := range map[string]string{
		`{"type":"text","text":"Hi"}`:                      "Hi",
		`{"type":"template","text":"Shipped"}`:             "Shipped",
		`{"type":"buttonsResponse","text":"Yes"}`:          "Yes",
		`{"type":"product","caption":"In red?"}`:           "In red?",
		`{"type":"image","caption":"Look"}`:                "",
		`{"type":"sendPayment","text":"Lunch"}`:            "",
		`{"type":"unknown","text":null}`:                   "",
		`{"type":"list","text":"Menu","is_group":true}`:    "",
		`{"type":"template","text":"Sale","history":true}`: "",
	} {
		body, ok := hubText(&account.Event{Name: account.EventMessage, Payload: []byte(payload)})
		if ok != (want != "") || body.Message != want {
			t.Errorf("%s: got ok = %t and text %q, want %q", payload, ok, body.Message, want)
		}
	}
}

func TestIgnoreCoversBothFormsOfANumber(t *testing.T) {
	forms := []string{"5511987654321", "551187654321"}
	for i, known := range forms {
		e := &account.Event{Name: "message", Payload: []byte(`{"chat":"` + known + `@s.whatsapp.net","lid":"7@lid"}`)}
		for _, suffix := range []string{"", "@s.whatsapp.net", "@c.us"} {
			entry := forms[1-i] + suffix
			if newHook(account.Webhook{Events: []string{"*"}, Ignore: []string{entry}}, nil, 0).wants(e) {
				t.Errorf("%s doesn't cover %s", entry, known)
			}
		}
	}
}
