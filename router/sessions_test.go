package router

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/keys"
)

// List has clientes 51, 52 and 55.
func (w *world) List(
	_ context.Context, after ownership.Cliente, limit int, want func(*api.Account) bool,
) (found []api.Account, next ownership.Cliente, err error) {
	for _, a := range []api.Account{
		{Cliente: 51, Snapshot: account.Snapshot{State: account.Ready, Phone: "+549"}, Owner: "n1", Epoch: "1.7"},
		{Cliente: 52, Snapshot: account.Snapshot{State: account.NotInitialized, Stopped: true}},
		{Cliente: 55, Snapshot: account.Snapshot{State: account.QRRequired, QR: "code", Fetches: 1}}, // maybe a typing error
	} {
		if a.Cliente <= after || !want(&a) {
			continue
		}
		if len(found) == limit {
			return found, found[limit-1].Cliente, nil
		}
		found = append(found, a)
	}
	return found, 0, nil
}

// Get knows what List has.
func (w *world) Get(ctx context.Context, c ownership.Cliente) (api.Account, account.Queues, bool, error) {
	found, _, err := w.List(ctx, 0, 9, func(a *api.Account) bool { return a.Cliente == c })
	if err != nil || len(found) == 0 {
		return api.Account{}, account.Queues{}, false, err
	}
	return found[0], account.Queues{Events: 3, DeadLetters: 1}, true, nil
}

// Any node lists all accounts, in pages, to a key of all clientes.
func TestSessionsAreListed(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	oneKey, oneErr := keys.MakeFor(file, keys.Grant{Name: "one", Clientes: []ownership.Cliente{51}, Scopes: keys.Every})
	allKey, allErr := keys.MakeFor(file, keys.Grant{Name: "all", All: true, Scopes: keys.Read})
	set, err := keys.Open(file)
	if err := errors.Join(oneErr, allErr, err); err != nil {
		t.Fatal(err)
	}
	r := start(t, newWorld(), func(c *Config) { c.Keys = set })
	url := "http://" + r.public + "/sessions"
	for _, row := range []struct {
		query, key string
		code       int
		has        []string
	}{
		{"", allKey, 200, []string{`"cliente_id":51,"state":"READY","phone":"549"`,
			`"cliente_id":52`, `"desired":"stopped"`, `"next_cursor":null`}},
		{"?limit=1", allKey, 200, []string{`"cliente_id":51`, `"next_cursor":"51"`}},
		{"?limit=1&cursor=51", allKey, 200, []string{`"cliente_id":52`, `"owner":null`, `"next_cursor":null`}},
		{"?state=READY", allKey, 200, []string{`"cliente_id":51`, `"owner":"n1"`}},
		{"?owner=nobody", allKey, 200, []string{`"sessions":[]`}},
		{"?limit=501", allKey, 400, []string{"INVALID_REQUEST"}},
		{"", oneKey, 403, []string{"FORBIDDEN"}},
	} {
		got := ask(t, "GET", url+row.query, "", "X-API-Key: "+row.key)
		for _, text := range row.has {
			if got.code != row.code || !strings.Contains(got.body, text) {
				t.Errorf("%s: %d %s, want %d and %s", row.query, got.code, got.body, row.code, text)
			}
		}
	}
}

// One account is shown with what of it waits. Asking for one that there is not begins nothing.
func TestSessionIsShown(t *testing.T) {
	t.Parallel()
	w := newWorld()
	r := start(t, w, nil)
	got := ask(t, "GET", "http://"+r.public+"/session", "", cliente)
	if got.code != 200 || !strings.Contains(got.body, `"queue":{"events":3,"sends":0},"webhooks":{"disabled":0,"dead":1}`) {
		t.Errorf("%d %s", got.code, got.body)
	}
	if got := ask(t, "GET", "http://"+r.public+"/session", "", "X-Cliente-Id: 53"); got.code != 404 || w.asked != 0 {
		t.Errorf("one that there is not: %d %s, sessions asked for %d times", got.code, got.body, w.asked)
	}
}

// Orders get to the owner from any node.
func TestOrdersOfAccounts(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	s := newFakeSession(account.Snapshot{State: account.Ready, Phone: "+549"})
	at := two.world.Locate(51)
	s.onDelete = func() { two.world.move(51, account.OwnerLocation{}) } // it gives the cliente up
	two.world.session = s
	one := start(t, elsewhere(two.peer), nil)
	for _, row := range []struct {
		method, path, order string
		code                int
		has                 string
	}{
		{"POST", "/session/start", "start", 200, `"state":"READY"`},
		{"POST", "/session/stop", "halt", 200, `"state":"READY"`},
		{"POST", "/session/logout", "logout", 200, `"state":"READY"`},
		{"POST", "/disconnect", "halt", 200, `{"success":true,"state":"READY","alreadyConnected":true}`},
		{"DELETE", "/session", "delete", 204, ""},
	} {
		got := ask(t, row.method, "http://"+one.public+row.path, "", cliente)
		if got.code != row.code || !strings.Contains(got.body, row.has) || s.orders[len(s.orders)-1] != row.order {
			t.Errorf("%s %s: %d %s, ordered %v", row.method, row.path, got.code, got.body, s.orders)
		}
	}
	two.world.move(51, at)
	s.linked = true
	if got := ask(t, "POST", "http://"+one.public+"/session/logout", "", cliente); got.code != 502 ||
		!strings.Contains(got.body, "LOGOUT_NOT_CONFIRMED") {
		t.Errorf("not confirmed: %d %s", got.code, got.body)
	}
	two.world.known, two.world.session = false, nil // it was deleted a moment ago, and the other node does not know yet
	for _, row := range [][2]string{{"POST", "/session/stop"}, {"DELETE", "/session"}} {
		if got := ask(t, row[0], "http://"+one.public+row[1], "", cliente); got.code != 404 || !strings.Contains(got.body, "SESSION_NOT_FOUND") {
			t.Errorf("%v of a cliente that is gone: %d %s", row, got.code, got.body)
		}
	}
	one.world.known = false
	one.world.move(51, account.OwnerLocation{})
	for _, row := range [][2]string{{"POST", "/session/stop"}, {"POST", "/session/logout"}, {"DELETE", "/session"}} {
		if got := ask(t, row[0], "http://"+one.public+row[1], "", cliente); got.code != 404 || !strings.Contains(got.body, "SESSION_NOT_FOUND") {
			t.Errorf("%v of a cliente that there is not: %d %s", row, got.code, got.body)
		}
	}
	if got := ask(t, "POST", "http://"+one.public+"/disconnect", "", cliente); got.code != 200 || !strings.Contains(got.body, `"success":true`) {
		t.Errorf("the hub's: %d %s", got.code, got.body)
	}
}

// The newest hub starts a session by /connect, also one that it has stopped by /disconnect.
func TestConnectStartsWhatIsStopped(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	s := newFakeSession(account.Snapshot{State: account.NotInitialized, Stopped: true, Phone: "+549"})
	two.world.session = s
	got := ask(t, "POST", "http://"+two.public+"/connect", "", cliente)
	if got.code != 200 || !strings.Contains(got.body, `{"success":true`) || !slices.Equal(s.orders, []string{"start"}) {
		t.Errorf("%d %s, ordered %v", got.code, got.body, s.orders)
	}
	testwait.Eventually(t, "the audit has it", func() bool {
		acts, _ := two.world.books.Acts(t.Context(), "", 9)
		return len(acts) == 1 && acts[0].Path == "/connect" && acts[0].Cliente == 51
	})
}

// Who logs an account out does not ask for it: it would be paired anew.
func TestOrdersThatEndDoNotWake(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	s := newFakeSession(account.Snapshot{State: account.DisconnectedLogout})
	two.world.session = s
	for path, woken := range map[string]int32{"/session/stop": 0, "/session/logout": 0, "/session/start": 1} {
		before := s.woken.Load()
		ask(t, "POST", "http://"+two.public+path, "", cliente)
		if got := s.woken.Load() - before; got != woken {
			t.Errorf("%s wakes it %d times", path, got)
		}
	}
}

// A stopped account says so to who sends.
func TestStoppedAccount(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	two.world.session = newFakeSession(account.Snapshot{State: account.NotInitialized, Stopped: true, Phone: "+549"})
	for _, row := range []struct {
		method, path, body string
		code               int
		has                string
	}{
		{"POST", "/send", body, 409, "SESSION_STOPPED"},
		{"GET", "/status", "", 200, `"state":"NOT_INITIALIZED"`},
		{"GET", "/api/session-manager/sessions/sender_51", "", 200, `"status":"disconnected"`},
	} {
		if got := ask(t, row.method, "http://"+two.public+row.path, row.body, cliente); got.code != row.code ||
			!strings.Contains(got.body, row.has) {
			t.Errorf("%s %s: %d %s", row.method, row.path, got.code, got.body)
		}
	}
}

// The answer of a stop says how long the account may be away. That of /disconnect, which old callers read, stays as it is.
func TestAStopSaysWhenTheDeviceIsUnlinked(t *testing.T) {
	t.Parallel()
	r := owner(t, nil)
	r.world.session = newFakeSession(account.Snapshot{State: account.NotInitialized, Stopped: true, Phone: "+5491100000001",
		OfflineSince: time.Date(2026, 11, 29, 1, 2, 3, 4e6, time.UTC)})
	const want = `"desired":"stopped","offline_since":"2026-11-29T01:02:03.004Z","linked_until":"2026-12-29T01:02:03.004Z"}`
	if got := ask(t, "POST", "http://"+r.public+"/session/stop", "", cliente); got.code != 200 || !strings.HasSuffix(got.body, want) {
		t.Errorf("%d %s", got.code, got.body)
	}
	const old = `{"success":true,"state":"NOT_INITIALIZED","alreadyConnected":false}`
	if got := ask(t, "POST", "http://"+r.public+"/disconnect", "", cliente); got.code != 200 || got.body != old {
		t.Errorf("%d %s", got.code, got.body)
	}
}
