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

// List returns accounts 51, 52 and 55.
func (w *fixture) List(
	_ context.Context, after ownership.Cliente, limit int, want func(*api.Account) bool,
) (found []api.Account, next ownership.Cliente, err error) {
	for _, a := range []api.Account{
		{Cliente: 51, Label: "Shop", Snapshot: account.Snapshot{State: account.Ready, Phone: "+549"}, Owner: "n1", Epoch: "1.7"},
		{Cliente: 52, Snapshot: account.Snapshot{State: account.NotInitialized, Stopped: true}},
		{Cliente: 55, Snapshot: account.Snapshot{State: account.QRRequired, QR: "code", Fetches: 1}}, // tentative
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

// Invited returns no accounts.
func (w *fixture) Invited(
	context.Context, *keys.File, ownership.Cliente, int, func(*api.Account) bool,
) ([]api.Account, ownership.Cliente, error) {
	return nil, 0, nil
}

// Get returns one of the accounts of List.
func (w *fixture) Get(ctx context.Context, c ownership.Cliente) (api.Account, account.Queues, bool, error) {
	found, _, err := w.List(ctx, 0, 9, func(a *api.Account) bool { return a.Cliente == c })
	if err != nil || len(found) == 0 {
		return api.Account{}, account.Queues{}, false, err
	}
	return found[0], account.Queues{Events: 3, DeadLetters: 1}, true, nil
}

// Any node lists all accounts in pages, for a key that covers all accounts.
func TestSessionsAreListed(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	oneKey, oneErr := keys.CreateWith(file, keys.Grant{Name: "one", Clientes: []ownership.Cliente{51}, Scopes: keys.TenantScopes})
	allKey, allErr := keys.CreateWith(file, keys.Grant{Name: "all", All: true, Scopes: keys.Read})
	set, err := keys.Open(file)
	if err := errors.Join(oneErr, allErr, err); err != nil {
		t.Fatal(err)
	}
	r := start(t, newFixture(), func(c *Config) { c.Keys = set })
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
		got := fetch(t, "GET", url+row.query, "", "X-API-Key: "+row.key)
		for _, text := range row.has {
			if got.code != row.code || !strings.Contains(got.body, text) {
				t.Errorf("%s: %d %s, want %d and %s", row.query, got.code, got.body, row.code, text)
			}
		}
	}
}

// GET /session shows an account with its queues. It doesn't start a session for an unknown account.
func TestSessionIsShown(t *testing.T) {
	t.Parallel()
	w := newFixture()
	r := start(t, w, nil)
	got := fetch(t, "GET", "http://"+r.public+"/session", "", cliente)
	if got.code != 200 || !strings.Contains(got.body, `"queue":{"events":3,"sends":0},"webhooks":{"disabled":0,"dead":1}`) {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
	if got := fetch(t, "GET", "http://"+r.public+"/session", "", "X-Cliente-Id: 53"); got.code != 404 || w.sessionCalls != 0 {
		t.Errorf("unknown account: got %d %s and %d session starts, want 404 and 0", got.code, got.body, w.sessionCalls)
	}
}

func TestSessionCommandsReachTheOwner(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	s := newFakeSession(account.Snapshot{State: account.Ready, Phone: "+549"})
	at := second.fixture.Locate(51)
	s.onDelete = func() { second.fixture.move(51, account.OwnerLocation{}) } // the node releases the account
	second.fixture.session = s
	first := start(t, ownedBy(second.peer), nil)
	for _, row := range []struct {
		method, path, command string
		code                  int
		has                   string
	}{
		{"POST", "/session/start", "start", 200, `"state":"READY"`},
		{"POST", "/session/stop", "halt", 200, `"state":"READY"`},
		{"POST", "/session/logout", "logout", 200, `"state":"READY"`},
		{"POST", "/disconnect", "halt", 200, `{"success":true,"state":"READY","alreadyConnected":true}`},
		{"DELETE", "/session", "delete", 204, ""},
	} {
		got := fetch(t, row.method, "http://"+first.public+row.path, "", cliente)
		if got.code != row.code || !strings.Contains(got.body, row.has) || s.commands[len(s.commands)-1] != row.command {
			t.Errorf("%s %s: got %d %s with the commands %v", row.method, row.path, got.code, got.body, s.commands)
		}
	}
	second.fixture.move(51, at)
	s.linked = true
	if got := fetch(t, "POST", "http://"+first.public+"/session/logout", "", cliente); got.code != 502 ||
		!strings.Contains(got.body, "LOGOUT_NOT_CONFIRMED") {
		t.Errorf("not confirmed: %d %s", got.code, got.body)
	}
	second.fixture.known, second.fixture.session = false, nil // the other node hasn't seen the deletion yet
	for _, row := range [][2]string{{"POST", "/session/stop"}, {"DELETE", "/session"}} {
		if got := fetch(t, row[0], "http://"+first.public+row[1], "", cliente); got.code != 404 ||
			!strings.Contains(got.body, "SESSION_NOT_FOUND") {
			t.Errorf("%v for a deleted account: got %d %s, want 404", row, got.code, got.body)
		}
	}
	first.fixture.known = false
	first.fixture.move(51, account.OwnerLocation{})
	for _, row := range [][2]string{{"POST", "/session/stop"}, {"POST", "/session/logout"}, {"DELETE", "/session"}} {
		if got := fetch(t, row[0], "http://"+first.public+row[1], "", cliente); got.code != 404 ||
			!strings.Contains(got.body, "SESSION_NOT_FOUND") {
			t.Errorf("%v for an unknown account: got %d %s, want 404", row, got.code, got.body)
		}
	}
	if got := fetch(t, "POST", "http://"+first.public+"/disconnect", "", cliente); got.code != 200 ||
		!strings.Contains(got.body, `"success":true`) {
		t.Errorf("/disconnect for an unknown account: got %d %s, want 200", got.code, got.body)
	}
}

// The latest hub starts a session with /connect, even one that it stopped with /disconnect.
func TestConnectStartsAStoppedSession(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	s := newFakeSession(account.Snapshot{State: account.NotInitialized, Stopped: true, Phone: "+549"})
	second.fixture.session = s
	got := fetch(t, "POST", "http://"+second.public+"/connect", "", cliente)
	if got.code != 200 || !strings.Contains(got.body, `{"success":true`) || !slices.Equal(s.commands, []string{"start"}) {
		t.Errorf("got %d %s with the commands %v", got.code, got.body, s.commands)
	}
	testwait.Eventually(t, "the audit entry", func() bool {
		acts, _ := second.fixture.fakeStore.AuditEntries(t.Context(), "", "", 9)
		return len(acts) == 1 && acts[0].Path == "/connect" && acts[0].Cliente == 51
	})
}

// Waking a logged-out session would start a new pairing.
func TestStopAndLogoutDoNotWakeTheSession(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	s := newFakeSession(account.Snapshot{State: account.DisconnectedLogout})
	second.fixture.session = s
	for path, woken := range map[string]int32{"/session/stop": 0, "/session/logout": 0, "/session/start": 1} {
		before := s.woken.Load()
		fetch(t, "POST", "http://"+second.public+path, "", cliente)
		if got := s.woken.Load() - before; got != woken {
			t.Errorf("%s woke the session %d times", path, got)
		}
	}
}

func TestResponsesForAStoppedAccount(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	second.fixture.session = newFakeSession(account.Snapshot{State: account.NotInitialized, Stopped: true, Phone: "+549"})
	for _, row := range []struct {
		method, path, body string
		code               int
		has                string
	}{
		{"POST", "/send", body, 409, "SESSION_STOPPED"},
		{"GET", "/status", "", 200, `"state":"NOT_INITIALIZED"`},
		{"GET", "/api/session-manager/sessions/sender_51", "", 200, `"status":"disconnected"`},
	} {
		if got := fetch(t, row.method, "http://"+second.public+row.path, row.body, cliente); got.code != row.code ||
			!strings.Contains(got.body, row.has) {
			t.Errorf("%s %s: %d %s", row.method, row.path, got.code, got.body)
		}
	}
}

// The response to a stop shows how long the account can stay offline. The response to /disconnect, which old clients
// read, doesn't.
func TestStopShowsWhenTheDeviceWillBeUnlinked(t *testing.T) {
	t.Parallel()
	r := startOwner(t, nil)
	r.fixture.session = newFakeSession(account.Snapshot{State: account.NotInitialized, Stopped: true, Phone: "+5491100000001",
		OfflineSince: time.Date(2026, 11, 29, 1, 2, 3, 4e6, time.UTC)})
	const want = `"desired":"stopped","offline_since":"2026-11-29T01:02:03.004Z","linked_until":"2026-12-29T01:02:03.004Z"}`
	if got := fetch(t, "POST", "http://"+r.public+"/session/stop", "", cliente); got.code != 200 || !strings.HasSuffix(got.body, want) {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
	const old = `{"success":true,"state":"NOT_INITIALIZED","alreadyConnected":false}`
	if got := fetch(t, "POST", "http://"+r.public+"/disconnect", "", cliente); got.code != 200 || got.body != old {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
}

func (w *fixture) StatusEvents(context.Context, ownership.Cliente, int) ([]account.Event, error) {
	return nil, nil
}
