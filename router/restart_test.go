package router

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
)

// A restart gets to the owner from any node, and answers what the account is then.
func TestFaultA7RestartFromAnyNode(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	at := time.Date(2026, 11, 29, 1, 2, 3, 4e6, time.UTC)
	two.world.session = newFakeSession(account.Snapshot{State: account.DisconnectedBanned, Phone: "+5491100000001", LID: "900", Name: "Ana",
		ConnectedAt: at,
		LastError:   account.ErrorInfo{Code: "BANNED", Message: "406: banned"}, Restriction: account.Restriction{Code: 406, Reason: "406: banned",
			Since: at}})
	one := start(t, elsewhere(two.peer), nil)
	want := `{"cliente_id":51,"state":"DISCONNECTED_BANNED","phone":"5491100000001","lid":"900@lid","name":"Ana","owner":"n2","epoch":"1.7",` +
		`"connected_at":"2026-11-29T01:02:03.004Z","last_error":{"code":"BANNED","message":"406: banned"},` +
		`"restriction":{"code":406,"reason":"406: banned","since":"2026-11-29T01:02:03.004Z"},"desired":"running"}`
	for _, base := range []string{two.public, one.public} {
		got := ask(t, "POST", "http://"+base+"/session/restart", "", cliente)
		if got.code != 200 || got.body != want || got.header.Get("X-Session-Owner") != "n2" {
			t.Errorf("%d %s\nwant %s", got.code, got.body, want)
		}
	}
	if got := ask(t, "GET", "http://"+two.public+"/session/restart", "", cliente); got.code != 405 {
		t.Errorf("GET: %d", got.code)
	}
	two.world.session.(*fakeSession).restart = fmt.Errorf("%w: away", account.ErrStoreUnavailable)
	if got := ask(t, "POST", "http://"+one.public+"/session/restart", "", cliente); got.code != 503 || got.header.Get("Retry-After") == "" {
		t.Errorf("without a store: %d %s", got.code, got.body)
	}
	two.world.session.(*fakeSession).restart = errors.New("why")
	if got := ask(t, "POST", "http://"+one.public+"/session/restart", "", cliente); got.code != 500 {
		t.Errorf("failed: %d %s", got.code, got.body)
	}
}

// An owner of the release before does not know the route: nothing was done, and that is said at once.
func TestFaultA7RestartAtAnOldNode(t *testing.T) {
	t.Parallel()
	old, _ := stub(t, respond("404 Not Found"))
	one := start(t, elsewhere(old), nil)
	if got := ask(t, "POST", "http://"+one.public+"/session/restart", "", cliente); got.code != 503 || !strings.Contains(got.body, "upgrade") {
		t.Errorf("%d %s", got.code, got.body)
	}
}

// A read that waits at a node goes on at the successor when the session ends there.
func TestFaultF8ReadGoesOn(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	w := newWorld()
	leaving := newFakeSession(account.Snapshot{State: account.Initializing, Pending: true, Since: time.Now()})
	w.session = leaving
	w.at[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	one := start(t, w, func(c *Config) { c.Limits.Answer, c.Limits.ReadyWait = never, never })
	for _, c := range []struct{ method, path, body, want string }{
		{"GET", "/status", "", `"state":"READY"`}, {"POST", "/send", body, `"message_id"`},
	} {
		leaving.to(account.Snapshot{State: account.Initializing, Pending: true, Since: time.Now()})
		w.move(51, account.OwnerLocation{Owner: "n1", Mine: true})
		woken := leaving.woken.Load()
		done := askAsync(t, c.method, "http://"+one.public+c.path, c.body, cliente)
		testwait.Eventually(t, "the request to reach the session", func() bool { return leaving.woken.Load() > woken })
		w.move(51, account.OwnerLocation{Owner: "n2", Address: two.peer, Placement: "n2", PlacementAddress: two.peer})
		leaving.to(account.Snapshot{State: account.Initializing, Pending: true, Ending: true})
		if got := <-done; got.code != 200 || !strings.Contains(got.body, c.want) || got.header.Get("X-Session-Owner") != "n2" {
			t.Errorf("%s: %d %s", c.path, got.code, got.body)
		}
	}
}
