package router

import (
	"fmt"
	"strings"
	"testing"

	"session-manager/node/account"
)

// Any node stores an account's own presence and its presence subscriptions, up to a limit.
func TestPresenceIsStored(t *testing.T) {
	t.Parallel()
	w := newFixture()
	r := start(t, w, func(c *Config) {
		c.Person = func(text string) (string, error) {
			if strings.HasSuffix(text, "@g.us") {
				return "", account.ErrInvalidRecipient
			}
			return strings.TrimPrefix(text, "+") + "@s.whatsapp.net", nil
		}
	})
	check := func(method, path, body string, code int, want account.Settings) {
		t.Helper()
		a := fetch(t, method, "http://"+r.public+path, body, cliente)
		if a.code != code || w.fakeStore.settings[51] != want {
			t.Errorf("%s %s %s: %d %s, stored %+v", method, path, body, a.code, a.body, w.fakeStore.settings[51])
		}
	}
	check("POST", "/presence", `{"state":"away"}`, 400, account.Settings{})
	check("POST", "/presence", `{"state":"online"}`, 204, account.Settings{Online: true})
	const ana, beto = "5491100000001@s.whatsapp.net", "5491100000002@s.whatsapp.net"
	check("PUT", "/chats/+5491100000001/presence", "", 204, account.Settings{Online: true, Watched: ana})
	check("PUT", "/chats/5491100000001/presence", "", 204, account.Settings{Online: true, Watched: ana})
	check("PUT", "/chats/5491100000002/presence", "", 204, account.Settings{Online: true, Watched: ana + " " + beto})
	check("PUT", "/chats/1203630@g.us/presence", "", 400, account.Settings{Online: true, Watched: ana + " " + beto})
	check("DELETE", "/chats/5491100000001/presence", "", 204, account.Settings{Online: true, Watched: beto})
	check("POST", "/presence", `{"state":"offline"}`, 204, account.Settings{Watched: beto})

	var many account.Settings
	for i := range account.MaxWatched {
		if err := many.Watch(fmt.Sprint(i, "@lid"), true); err != nil {
			t.Fatal(err)
		}
	}
	w.fakeStore.settings[51] = many
	check("PUT", "/chats/5491100000001/presence", "", 400, many)
}
