package router

import (
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

func TestDeleteSaysWhetherDataIsLeft(t *testing.T) {
	t.Parallel()
	linked := func(w *fixture) {
		s := newFakeSession(account.Snapshot{State: account.Ready, Phone: "+549"})
		s.onDelete = func() { w.move(51, account.OwnerLocation{}) } // the node releases the account
		w.session = s
		w.move(51, account.OwnerLocation{Mine: true})
	}
	unknown := func(w *fixture) { w.known = false }
	onlySettings := func(w *fixture) {
		w.known, w.fakeStore.settings = false, map[ownership.Cliente]account.Settings{51: {}}
	}
	for name, c := range map[string]struct {
		prepare func(*fixture)
		err     error
		code    int
		pending bool
	}{
		"erased":                  {linked, nil, 204, false},
		"partly erased":           {linked, account.ErrStoreUnavailable, 204, true},
		"settings erased":         {onlySettings, nil, 204, false},
		"settings partly erased":  {onlySettings, account.ErrStoreUnavailable, 204, true},
		"nothing stored":          {unknown, nil, 404, false},
		"the store can't be read": {unknown, account.ErrStoreUnavailable, 503, false},
	} {
		w := newFixture()
		w.fakeStore.eraseErr = c.err
		c.prepare(w)
		got := fetch(t, "DELETE", "http://"+start(t, w, nil).public+"/session", "", "X-Cliente-Id: 51")
		if reason := got.header.Get("X-Session-Error"); got.code != c.code || strings.Contains(reason, "ERASURE_PENDING") != c.pending {
			t.Errorf("%s: got %d with %q, want %d and pending = %v", name, got.code, reason, c.code, c.pending)
		}
	}
}

func TestDeleteWarnsOfKeysThatNameTheAccount(t *testing.T) {
	t.Parallel()
	set, headers := openKeys(t,
		keys.Grant{Name: "operator", All: true, Scopes: keys.Control},
		keys.Grant{Name: "shop", Clientes: []ownership.Cliente{50, 51}, Scopes: keys.Read})
	w := newFixture()
	w.known = false
	w.fakeStore.settings = map[ownership.Cliente]account.Settings{51: {}, 52: {}}
	node := start(t, w, func(c *Config) { c.Keys = set })

	for id, want := range map[string]bool{"51": true, "52": false} {
		got := fetch(t, "DELETE", "http://"+node.public+"/session", "", "X-Cliente-Id: "+id, headers["operator"])
		if reason := got.header.Get("X-Session-Error"); got.code != 204 || strings.Contains(reason, "KEYS_NOT_REVOKED") != want {
			t.Errorf("account %s: got %d with %q, want a warning: %v", id, got.code, reason, want)
		}
	}
}
