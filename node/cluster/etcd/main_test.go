package etcd

import (
	"context"
	"errors"
	"flag"
	"log/slog"
	"testing"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/goleak"

	"session-manager/bench/testkit/ports"
	"session-manager/node/cluster/etcd/etcdtest"
	"session-manager/node/cluster/etcd/local"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

func TestMain(m *testing.M) {
	// These tests mostly wait for timeouts, so run more of them concurrently than there are processors. The -parallel flag
	// overrides this.
	if err := flag.Set("test.parallel", "8"); err != nil {
		panic(err)
	}
	goleak.VerifyTestMain(m)
}

var quiet = slog.New(slog.DiscardHandler)

// embedded starts an etcd that ends with the test.
func embedded(t *testing.T) *etcdtest.Server { return embeddedIn(t, t.TempDir()) }

func embeddedIn(t *testing.T, dir string, change ...func(*embed.Config)) *etcdtest.Server {
	t.Helper()
	e, err := etcdtest.Start(testContext(t), dir, change...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(e.Close)
	return e
}

// onEachBackend runs a test against a real etcd and against a local.Authority, which must behave the same. connect returns a new
// client of the test's own backend.
func onEachBackend(t *testing.T, test func(t *testing.T, connect func() *Client)) {
	t.Run("etcd", func(t *testing.T) {
		t.Parallel()
		e := embedded(t)
		test(t, func() *Client { return patientClient(t, e.Endpoint()) })
	})
	t.Run("local", func(t *testing.T) {
		t.Parallel()
		a, err := local.Open(testContext(t), local.Config{Dir: t.TempDir(), Log: quiet})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(a.Close)
		test(t, func() *Client {
			c, err := Open(Config{Local: a, Prefix: "/test/", Timing: patientTiming(), Log: quiet})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() {
				if err := c.Close(); err != nil {
					t.Error(err)
				}
			})
			return c
		})
	})
}

// patientTiming has a request timeout that a busy machine doesn't exceed. It is for clients whose requests should all get a response.
func patientTiming() ownership.Timing {
	timing := ownership.DefaultTiming()
	timing.RenewTimeout = testwait.Timeout
	timing.Renew, timing.HeartbeatLead, timing.TTL = 2*testwait.Timeout, 2*testwait.Timeout, 5*testwait.Timeout
	return timing
}

func openClient(t *testing.T, endpoint string, timing ownership.Timing, log *slog.Logger) *Client {
	t.Helper()
	c, err := Open(Config{Endpoints: []string{endpoint}, Prefix: "/test/", Timing: timing, Log: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// client returns a client with the default timing, for tests that wait for its requests to time out.
func client(t *testing.T, endpoint string) *Client {
	t.Helper()
	return openClient(t, endpoint, ownership.DefaultTiming(), quiet)
}

func patientClient(t *testing.T, endpoint string) *Client {
	t.Helper()
	return openClient(t, endpoint, patientTiming(), quiet)
}

// closedPort returns a loopback address that refuses connections until the test ends.
func closedPort(t *testing.T) string {
	t.Helper()
	port, err := ports.Reserve(ports.Loopback)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { port.Close() })
	return port.Address()
}

// fastClient returns a client that checks its view four times a second, and gives up on a watch after the given
// silence.
func fastClient(t *testing.T, endpoint string, silence time.Duration, log *slog.Logger) *Client {
	t.Helper()
	timing := ownership.DefaultTiming()
	timing.TTL, timing.Margin, timing.Exit, timing.Stop = silence, 1200*time.Millisecond, time.Second, 500*time.Millisecond
	timing.Renew, timing.RenewTimeout, timing.HeartbeatLead = 250*time.Millisecond, 240*time.Millisecond, 500*time.Millisecond
	return openClient(t, endpoint, timing, log)
}

func testContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), 5*testwait.Timeout)
	t.Cleanup(cancel)
	return ctx
}

// grant grants a lease that outlives the test.
func grant(t *testing.T, c *Client) int64 {
	t.Helper()
	id, ttl, err := c.Grant(testContext(t), 10*time.Minute)
	if err != nil || ttl < 10*time.Minute {
		t.Fatalf("grant: %v, ttl %v", err, ttl)
	}
	return id
}

var me = ownership.Process{Node: "n1", Incarnation: "i1"}

// watch returns a view that ends with the test.
func watch(t *testing.T, c *Client) *View {
	t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	t.Cleanup(stop)

	var v *View
	var err error
	testwait.Eventually(t, "etcd to respond within the client's timeout", func() bool {
		v, err = c.Watch(ctx)
		return !errors.Is(err, ErrUnreachable) && !errors.Is(err, context.DeadlineExceeded)
	})
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func ownerCount(v *View) int {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.owners.len()
}

// next reads one event.
func next(t *testing.T, v *View) Event {
	t.Helper()
	select {
	case e := <-v.Events():
		return e
	case <-time.After(testwait.Timeout):
		t.Fatal("no event")
		return Event{}
	}
}

func wantErr(t *testing.T, what string, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Errorf("%s: got %v, want %v", what, err, want)
	}
}
