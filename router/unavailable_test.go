package router

import (
	"errors"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/bubble"
	"session-manager/node/lib/testwait"
)

// If a node doesn't finish starting, requests fail with the same reason as /readyz.
func TestRequestsFailFastIfTheNodeDoesNotStart(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		why := errors.New("etcd is out of reach")
		r := &Router{cfg: Config{Operator: &fixture{ready: why}, Limits: Limits{StartWait: time.Second}}}
		r.setStarting()
		d := r.directory()
		if err := d.FailFast(); err != nil {
			t.Errorf("right after startup: got %v, want nil", err)
		}
		time.Sleep(time.Second)
		if err := d.FailFast(); !errors.Is(err, why) {
			t.Errorf("got %v", err)
		}
		changed := d.Changed()
		r.Open(&fixture{})
		select {
		case <-changed:
		default:
			t.Error("Open didn't wake the waiting requests")
		}
	})
}

// An error that waiting can't fix is returned immediately, through any node. But if an earlier attempt at a send was
// lost, the outcome stays unknown.
func TestUnavailableErrorIsReturnedImmediately(t *testing.T) {
	t.Parallel()
	unavailable := &account.UnavailableError{Code: codes.TooManyUnpaired, RetryAfter: 30 * time.Second}
	here := newFixture()
	here.locations[51] = account.OwnerLocation{Placement: "n1", PlacementMine: true}
	here.localErr = unavailable
	first := start(t, here, nil)
	second := start(t, ownedBy(first.peer), nil)
	for name, base := range map[string]string{"here": first.public, "forwarded": second.public} {
		for _, call := range []struct{ method, path, body string }{
			{"GET", "/status", ""}, {"GET", "/qr-code", ""}, {"GET", "/qr", ""}, {"POST", "/send", body}, {"POST", "/connect", ""},
			{"GET", "/api/whatsapp/51/status", ""}, {"POST", "/api/session-manager/sessions/sender_51/qr", ""}, {"GET",
				"/api/session-manager/sessions/sender_51", ""},
		} {
			got := fetch(t, call.method, "http://"+base+call.path, call.body, cliente)
			if got.code != 503 || got.header.Get("Retry-After") != "30" || !strings.Contains(got.body, `"TOO_MANY_UNPAIRED"`) {
				t.Errorf("%s: %s: %d %s", name, call.path, got.code, got.body)
			}
		}
	}
	address, _ := stub(t, hangUp, respond("503 Service Unavailable\r\nRetry-After: 1"))
	lost := start(t, ownedBy(address), nil)
	if got := fetch(t, "POST", "http://"+lost.public+"/send", body, cliente); got.code != 504 || got.header.Get("Retry-After") != "" {
		t.Errorf("lost, then 503: got %d %s %v, want 504", got.code, got.body, got.header)
	}
	address, count := stub(t, hangUp)
	moved := start(t, ownedBy(address), nil)
	moved.fixture.localErr = unavailable
	done := fetchAsync(t, "POST", "http://"+moved.public+"/send", body, cliente)
	testwait.Eventually(t, "the first attempt", func() bool { return count.Load() > 0 })
	moved.fixture.move(51, account.OwnerLocation{Placement: "n1", PlacementMine: true})
	if got := <-done; got.code != 504 {
		t.Errorf("lost, then unavailable: got %d %s, want 504", got.code, got.body)
	}
}

// If an owner stays unreachable, requests fail fast instead of each waiting for its timeout.
func TestRequestsFailFastIfTheOwnerIsUnreachable(t *testing.T) {
	t.Parallel()
	r := start(t, ownedBy(reservedAddress(t)), func(c *Config) {
		c.Limits.Unreachable, c.Limits.SendTimeout, c.Limits.RequestTimeout = time.Second, never, never
	})
	for _, call := range []struct{ method, path, body string }{{"GET", "/status", ""}, {"POST", "/send", body}, {"GET", "/qr-code", ""}} {
		got := fetch(t, call.method, "http://"+r.public+call.path, call.body, cliente)
		if got.code != 503 || got.header.Get("Retry-After") == "" || !strings.Contains(got.body, "check the network between the two nodes") {
			t.Errorf("%s: %d %s", call.path, got.code, got.body)
		}
	}
}
