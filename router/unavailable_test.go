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

// Before the router has its directory, /readyz's reason is the callers', too.
func TestCallersOfANodeThatDoesNotStart(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		why := errors.New("etcd is out of reach")
		r := &Router{cfg: Config{Operator: &world{ready: why}, Limits: Limits{Start: time.Second}}}
		r.close()
		d := r.directory()
		if err := d.InVain(); err != nil {
			t.Errorf("at once: %v", err)
		}
		time.Sleep(time.Second)
		if err := d.InVain(); !errors.Is(err, why) {
			t.Errorf("got %v", err)
		}
		changed := d.Changed()
		r.Open(&world{})
		select {
		case <-changed:
		default:
			t.Error("whoever waits is not told that the node has started")
		}
	})
}

// TestFaultB6Hindered: what waiting does not cure is answered at once, here and over the hop, and a send that
// was lost before is not called safe for it.
func TestFaultB6Hindered(t *testing.T) {
	t.Parallel()
	crowded := &account.UnavailableError{Code: codes.TooManyUnpaired, RetryAfter: 30 * time.Second}
	here := newWorld()
	here.at[51] = account.OwnerLocation{Placement: "n1", PlacementMine: true}
	here.localErr = crowded
	first := start(t, here, nil)
	second := start(t, elsewhere(first.peer), nil)
	for name, base := range map[string]string{"here": first.public, "over the hop": second.public} {
		for _, call := range []struct{ method, path, body string }{
			{"GET", "/status", ""}, {"GET", "/qr-code", ""}, {"GET", "/qr", ""}, {"POST", "/send", body}, {"POST", "/connect", ""},
			{"GET", "/api/whatsapp/51/status", ""}, {"POST", "/api/session-manager/sessions/sender_51/qr", ""}, {"GET",
				"/api/session-manager/sessions/sender_51", ""},
		} {
			got := ask(t, call.method, "http://"+base+call.path, call.body, cliente)
			if got.code != 503 || got.header.Get("Retry-After") != "30" || !strings.Contains(got.body, `"TOO_MANY_UNPAIRED"`) {
				t.Errorf("%s: %s: %d %s", name, call.path, got.code, got.body)
			}
		}
	}
	address, _ := stub(t, hangUp, respond("503 Service Unavailable\r\nRetry-After: 1"))
	lost := start(t, elsewhere(address), nil)
	if got := ask(t, "POST", "http://"+lost.public+"/send", body, cliente); got.code != 504 || got.header.Get("Retry-After") != "" {
		t.Errorf("lost before: %d %s %v", got.code, got.body, got.header)
	}
	address, count := stub(t, hangUp)
	moved := start(t, elsewhere(address), nil)
	moved.world.localErr = crowded
	done := askAsync(t, "POST", "http://"+moved.public+"/send", body, cliente)
	testwait.Eventually(t, "it was lost", func() bool { return count.Load() > 0 })
	moved.world.move(51, account.OwnerLocation{Placement: "n1", PlacementMine: true})
	if got := <-done; got.code != 504 {
		t.Errorf("lost, then hindered: %d %s", got.code, got.body)
	}
}

// A node that is out of reach, and yet owns its clientes, is not waited for by each request anew.
func TestFaultB5UnreachableOwner(t *testing.T) {
	t.Parallel()
	r := start(t, elsewhere(reservedAddress(t)), func(c *Config) {
		c.Limits.Unreachable, c.Limits.Answer, c.Limits.Look = time.Second, never, never
	})
	for _, call := range []struct{ method, path, body string }{{"GET", "/status", ""}, {"POST", "/send", body}, {"GET", "/qr-code", ""}} {
		got := ask(t, call.method, "http://"+r.public+call.path, call.body, cliente)
		if got.code != 503 || got.header.Get("Retry-After") == "" || !strings.Contains(got.body, "check the network between the two nodes") {
			t.Errorf("%s: %d %s", call.path, got.code, got.body)
		}
	}
}
