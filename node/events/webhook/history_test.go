package webhook

import (
	"testing"

	"session-manager/node/account"
)

func TestWhichWebhooksGetImportedMessages(t *testing.T) {
	payloads := [4]string{`{"text":"live"}`, `{"history":true}`, `{"history":true,"full_history":true}`, `{"history":true,"missed":true}`}
	for name, c := range map[string]struct {
		webhook account.Webhook
		gets    [4]bool
	}{
		"default": {account.Webhook{}, [4]bool{true, true, false, true}},
		"true":    {account.Webhook{History: new(true)}, [4]bool{true, true, true, true}},
		"false":   {account.Webhook{History: new(false)}, [4]bool{true, false, false, false}},
		"bot":     {account.Webhook{Burst: account.Burst{QuietSeconds: 3, MaxSeconds: 20}}, [4]bool{true, false, false, false}},
		"bridge":  {account.Webhook{Format: account.FormatChatwoot}, [4]bool{true, false, false, true}},
	} {
		h := hook{Webhook: c.webhook}
		for i, payload := range payloads {
			if gets := !h.ignores(&account.Event{Name: account.EventMessage, Payload: []byte(payload)}); gets != c.gets[i] {
				t.Errorf("%s, %s: got %v, want %v", name, payload, gets, c.gets[i])
			}
		}
	}
}

func TestBotGetsNoEditThatWasAnsweredOnThePhone(t *testing.T) {
	h := hook{Webhook: account.Webhook{Burst: account.Burst{QuietSeconds: 3, MaxSeconds: 20}}}
	if !h.ignores(&account.Event{Name: account.EventEdited, Payload: []byte(`{"history":true,"missed":true}`)}) {
		t.Error("the bot gets the edit")
	}
}
