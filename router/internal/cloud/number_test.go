package cloud

import (
	"context"
	"strings"
	"testing"

	"session-manager/router/call"
	"session-manager/router/keys"
)

// fakeWebhooks returns itself as the callback URL.
type fakeWebhooks string

func (c fakeWebhooks) Callback(context.Context, *call.Request) (string, error) { return string(c), nil }

func (fakeWebhooks) SetCallback(context.Context, *call.Request, string, string, string) call.Response {
	return call.NoContent
}

// A callback URL may contain a password, so only a key with the webhooks scope sees it.
func TestCallbackURLNeedsWebhooksScope(t *testing.T) {
	n := fakeAPI{responses: map[string][]call.Response{
		"GET /session": {{Status: 200, Body: []byte(`{"state":"READY","phone":"5491100000051"}`)}},
	}}
	h := n.handler()
	h.cfg.Webhooks = fakeWebhooks("https://me:secret@bot.example/")
	for _, row := range []struct {
		grant *keys.Grant
		shown bool
	}{{nil, true}, {&keys.Grant{Scopes: keys.Read | keys.Webhooks}, true}, {&keys.Grant{Scopes: keys.Read | keys.Send}, false}} {
		resp := h.Number(t.Context(), &call.Request{Cliente: 51, Grant: row.grant})
		if resp.Status != 200 || strings.Contains(string(resp.Body), "secret") != row.shown {
			t.Errorf("%+v: %d %s", row.grant, resp.Status, resp.Body)
		}
	}
}
