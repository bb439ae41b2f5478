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
