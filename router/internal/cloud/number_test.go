package cloud

import (
	"context"
	"strings"
	"testing"

	"session-manager/router/call"
	"session-manager/router/keys"
)

// callback is the URL of an account's callback.
type callback string

func (c callback) Callback(context.Context, *call.Call) (string, error) { return string(c), nil }

func (callback) SetCallback(context.Context, *call.Call, string, string, string) call.Answer {
	return call.NoContent
}

// A callback's URL may hold a password, so only a key that may read webhooks sees it.
func TestCallbackOfANumber(t *testing.T) {
	n := native{answers: map[string][]call.Answer{"GET /session": {{Status: 200, Body: []byte(`{"state":"READY","phone":"5491100000051"}`)}}}}
	d := n.desk()
	d.cfg.Webhooks = callback("https://me:secret@bot.example/")
	for _, row := range []struct {
		grant *keys.Grant
		shown bool
	}{{nil, true}, {&keys.Grant{Scopes: keys.Read | keys.Webhooks}, true}, {&keys.Grant{Scopes: keys.Read | keys.Send}, false}} {
		a := d.Number(t.Context(), &call.Call{Cliente: 51, Grant: row.grant})
		if a.Status != 200 || strings.Contains(string(a.Body), "secret") != row.shown {
			t.Errorf("%+v: %d %s", row.grant, a.Status, a.Body)
		}
	}
}
