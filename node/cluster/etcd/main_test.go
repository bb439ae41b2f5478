package etcd

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/goleak"

	"session-manager/node/cluster/etcd/etcdtest"
	"session-manager/node/cluster/etcd/local"
	"session-manager/node/ownership"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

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

// isLone makes server and servers use a local.Authority.
var isLone bool

// server starts an etcd, and returns a client of it.
func server(t *testing.T) *Client {
	t.Helper()
	return servers(t)()
}

// servers starts an etcd, and returns a function that creates clients of it.
func servers(t *testing.T) func() *Client {
	t.Helper()
	if !isLone {
		e := embedded(t)
		return func() *Client { return client(t, e.Endpoint()) }
	}
	a, err := local.Open(testContext(t), local.Config{Dir: t.TempDir(), Log: quiet})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(a.Close)
	return func() *Client {
		c, err := Open(Config{Lone: a, Prefix: "/test/", Timing: ownership.DefaultTiming(), Log: quiet})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := c.Close(); err != nil {
				t.Error(err)
			}
		})
		return c
	}
}

func client(t *testing.T, endpoint string) *Client {
	t.Helper()
	c, err := Open(Config{Endpoints: []string{endpoint}, Prefix: "/test/", Timing: ownership.DefaultTiming(), Log: quiet})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// fastClient returns a client that checks its view four times a second, and gives up on a watch after the given
// silence.
func fastClient(t *testing.T, endpoint string, silence time.Duration, log *slog.Logger) *Client {
	t.Helper()
	timing := ownership.DefaultTiming()
	timing.TTL, timing.Margin, timing.Exit, timing.Stop = silence, 1200*time.Millisecond, time.Second, 500*time.Millisecond
	timing.Renew, timing.RenewTimeout, timing.NoteLead = 250*time.Millisecond, 240*time.Millisecond, 500*time.Millisecond
	c, err := Open(Config{Endpoints: []string{endpoint}, Prefix: "/test/", Timing: timing, Log: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func testContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	t.Cleanup(cancel)
	return ctx
}

func grant(t *testing.T, c *Client) int64 {
	t.Helper()
	id, ttl, err := c.Grant(testContext(t), 5*time.Second)
	if err != nil || ttl < 5*time.Second {
		t.Fatalf("grant: %v, ttl %v", err, ttl)
	}
	return id
}

// grantLong grants a lease that outlives the test.
func grantLong(t *testing.T, c *Client) int64 {
	t.Helper()
	id, _, err := c.Grant(testContext(t), 10*time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	return id
}

var me = ownership.Process{Node: "n1", Incarnation: "i1"}

// watch returns a view that ends with the test.
func watch(t *testing.T, c *Client) *View {
	t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	t.Cleanup(stop)
	v, err := c.Watch(ctx)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// next reads one event.
func next(t *testing.T, v *View) Event {
	t.Helper()
	select {
	case e := <-v.Events():
		return e
	case <-time.After(30 * time.Second):
		t.Fatal("no event")
		return Event{}
	}
}

// eventually waits for what a view or a server comes to by itself.
func eventually(t *testing.T, within time.Duration, what string, ok func() bool) time.Duration {
	t.Helper()
	start := time.Now()
	for !ok() {
		if time.Since(start) > within {
			t.Fatalf("not within %v: %s", within, what)
		}
		time.Sleep(10 * time.Millisecond)
	}
	return time.Since(start)
}

func wantErr(t *testing.T, what string, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Errorf("%s: got %v, want %v", what, err, want)
	}
}
