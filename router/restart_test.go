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

// A restart reaches the owner through any node, and returns the updated account.
func TestRestartThroughAnyNode(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	at := time.Date(2026, 11, 29, 1, 2, 3, 4e6, time.UTC)
	second.fixture.session = newFakeSession(account.Snapshot{State: account.DisconnectedBanned, Phone: "+5491100000001", LID: "900",
		Name:        "Ana",
		ConnectedAt: at,
		LastError:   account.ErrorInfo{Code: "BANNED", Message: "406: banned"}, Restriction: account.Restriction{Code: 406, Reason: "406: banned",
			Since: at}})
	first := start(t, ownedBy(second.peer), nil)
	want := `{"cliente_id":51,"state":"DISCONNECTED_BANNED","phone":"5491100000001","lid":"900@lid","name":"Ana","label":null,` +
		`"owner":"n2","epoch":"1.7",` +
		`"connected_at":"2026-11-29T01:02:03.004Z","last_error":{"code":"BANNED","message":"406: banned"},` +
		`"restriction":{"code":406,"reason":"406: banned","since":"2026-11-29T01:02:03.004Z"},"desired":"running"}`
	for _, base := range []string{second.public, first.public} {
		got := fetch(t, "POST", "http://"+base+"/session/restart", "", cliente)
		if got.code != 200 || got.body != want || got.header.Get("X-Session-Owner") != "n2" {
			t.Errorf("got %d %s\nwant %s", got.code, got.body, want)
		}
	}
	if got := fetch(t, "GET", "http://"+second.public+"/session/restart", "", cliente); got.code != 405 {
		t.Errorf("GET: %d", got.code)
	}
	second.fixture.session.(*fakeSession).commandErr = fmt.Errorf("%w: away", account.ErrStoreUnavailable)
	if got := fetch(t, "POST", "http://"+first.public+"/session/restart", "", cliente); got.code != 503 ||
		got.header.Get("Retry-After") == "" {
		t.Errorf("without a store: %d %s", got.code, got.body)
	}
	second.fixture.session.(*fakeSession).commandErr = errors.New("why")
	if got := fetch(t, "POST", "http://"+first.public+"/session/restart", "", cliente); got.code != 500 {
		t.Errorf("failed: %d %s", got.code, got.body)
	}
}

// If the owner runs an older release without the route, the response asks for an upgrade.
func TestRestartAtAnOlderOwner(t *testing.T) {
	t.Parallel()
	old, _ := stub(t, respond("404 Not Found"))
	first := start(t, ownedBy(old), nil)
	if got := fetch(t, "POST", "http://"+first.public+"/session/restart", "", cliente); got.code != 503 ||
		!strings.Contains(got.body, "upgrade") {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
}

// A request that is waiting for a session continues at the next owner when that session ends.
func TestWaitingRequestContinuesAtTheNextOwner(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	w := newFixture()
	leaving := newFakeSession(account.Snapshot{State: account.Initializing, Pending: true, Since: time.Now()})
	w.session = leaving
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	first := start(t, w, func(c *Config) { c.Limits.SendTimeout, c.Limits.ReadyWait = never, never })
	for _, c := range []struct{ method, path, body, want string }{
		{"GET", "/status", "", `"state":"READY"`}, {"POST", "/send", body, `"message_id"`},
	} {
		leaving.setSnapshot(account.Snapshot{State: account.Initializing, Pending: true, Since: time.Now()})
		w.move(51, account.OwnerLocation{Owner: "n1", Mine: true})
		woken := leaving.woken.Load()
		done := fetchAsync(t, c.method, "http://"+first.public+c.path, c.body, cliente)
		testwait.Eventually(t, "the request to reach the session", func() bool { return leaving.woken.Load() > woken })
		w.move(51, account.OwnerLocation{Owner: "n2", Address: second.peer, Placement: "n2", PlacementAddress: second.peer})
		leaving.setSnapshot(account.Snapshot{State: account.Initializing, Pending: true, Ending: true})
		if got := <-done; got.code != 200 || !strings.Contains(got.body, c.want) || got.header.Get("X-Session-Owner") != "n2" {
			t.Errorf("%s: %d %s", c.path, got.code, got.body)
		}
	}
}
