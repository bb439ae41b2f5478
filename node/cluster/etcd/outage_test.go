package etcd

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"session-manager/node/lib/syncbuffer"
	"session-manager/node/ownership"
)

// The outage is long enough for an unbounded back-off to have grown past what is allowed here.
func TestCallsWorkSoonAfterAnOutage(t *testing.T) {
	dir := t.TempDir()
	e := embeddedIn(t, dir)
	relay := newRelay(t, e.Endpoint())
	c := client(t, relay.address())
	ctx := t.Context() // each call has a limit of its own
	if err := c.Ping(ctx); err != nil {
		t.Fatal(err)
	}
	// The longest back-off is 1 s and 20 % of jitter. gRPC's default would have reached 6.6 s by then. The rest is for a machine that stalls.
	var back time.Duration
	for try := 0; try < 3 && (try == 0 || back > 4*time.Second); try++ {
		relay.cut()
		e.Close()
		for outage := time.Now(); time.Since(outage) < 10*time.Second; {
			if err := c.Ping(ctx); err == nil {
				t.Fatal("a server that is not there answered")
			}
		}
		e = embeddedIn(t, dir)
		relay.to(e.Endpoint())
		back = eventually(t, 30*time.Second, "a call works", func() bool { return c.Ping(ctx) == nil })
	}
	if back > 4*time.Second {
		t.Errorf("calls work again %v after the server was back", back)
	}
	t.Logf("calls work again after %v", back)
}

// A view keeps serving reads while it is disconnected, reports that it is stale, and catches up even if the history was
// compacted.
func TestViewThroughACutWithCompaction(t *testing.T) {
	e := embedded(t)
	relay := newRelay(t, e.Endpoint())
	c, direct := client(t, relay.address()), client(t, e.Endpoint())
	ctx := testContext(t)
	// A node with two accounts, and a third account whose owner stays.
	leaving, staying := grantLong(t, direct), grantLong(t, direct)
	if err := direct.PutMember(ctx, Member{Name: me.Node, Incarnation: me.Incarnation, Lease: leaving}); err != nil {
		t.Fatal(err)
	}
	var revisions [4]int64
	for i, lease := range map[int]int64{1: leaving, 2: leaving, 3: staying} {
		var err error
		if revisions[i], err = direct.CreateOwner(ctx, ownership.Cliente(i), lease, me); err != nil {
			t.Fatal(err)
		}
	}
	v := watch(t, c)
	for range 4 {
		next(t, v)
	}
	if !v.Synced() {
		t.Errorf("not synced at the start, age %v", v.Age())
	}

	relay.cut()
	if err := direct.DeleteOwner(ctx, 1, revisions[1]); err != nil {
		t.Fatal(err)
	}
	again, err := direct.CreateOwner(ctx, 1, staying, me) // a new ownership of the same account
	if err != nil {
		t.Fatal(err)
	}
	if err := direct.Revoke(ctx, leaving); err != nil {
		t.Fatal(err)
	}
	_, revision, err := direct.Cluster(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := direct.kv.Compact(ctx, revision); err != nil {
		t.Fatal(err)
	}
	eventually(t, 30*time.Second, "the view to become stale", func() bool { return !v.Synced() })
	if o, ok := v.Owner(2); !ok || o.Revision != revisions[2] {
		t.Errorf("the disconnected view lost owner 2: %+v, %v", o, ok)
	}

	relay.to(e.Endpoint())
	var gone, set = map[ownership.Cliente]Event{}, map[ownership.Cliente]Event{}
	memberGone := false
	for range 4 {
		switch ev := next(t, v); ev.Kind {
		case OwnerGone:
			gone[ev.Cliente] = ev
		case OwnerSet:
			set[ev.Cliente] = ev
		case MemberGone:
			memberGone = true
		}
	}
	if !memberGone || len(gone) != 2 || len(set) != 1 || set[1].Owner.Revision != again || !gone[2].WithMember {
		t.Errorf("member gone %v, gone %+v, set %+v", memberGone, gone, set)
	}
	if _, ok := v.Owner(2); ok || v.Revision() < revision || !v.Synced() {
		t.Errorf("owner 2 exists: %v, revision %d, age %v", ok, v.Revision(), v.Age())
	}
}

// A server that hangs keeps its connections. The view notices that, and recovers when the server does.
func TestViewOfASilentServer(t *testing.T) {
	e := embedded(t)
	relay := newRelay(t, e.Endpoint())
	c, direct := fastClient(t, relay.address(), 2*time.Second, quiet), client(t, e.Endpoint())
	ctx := testContext(t)
	v := watch(t, c)
	eventually(t, 30*time.Second, "the view to sync", v.Synced)
	relay.loseReplies()
	if _, err := direct.CreateOwner(ctx, 5, grantLong(t, direct), me); err != nil {
		t.Fatal(err)
	}
	eventually(t, 30*time.Second, "the view to become stale", func() bool { return v.Age() > 3*time.Second })
	relay.heal(e.Endpoint())
	if ev := next(t, v); ev.Kind != OwnerSet || ev.Cliente != 5 {
		t.Errorf("%+v", ev)
	}
	eventually(t, 30*time.Second, "the view to sync", v.Synced)
}

// An idle view stays fresh through progress notifications: from the start, after changes, and after a reconnect.
func TestViewOfAnIdleServer(t *testing.T) {
	e := embedded(t)
	relay := newRelay(t, e.Endpoint())
	var logs syncbuffer.Buffer
	c, direct := fastClient(t, relay.address(), 30*time.Second, slog.New(slog.NewTextHandler(&logs, nil))), client(t, e.Endpoint())
	v := watch(t, c)
	waitFresh := func(when string) {
		t.Helper()
		for range 3 {
			before := time.Now()
			eventually(t, 30*time.Second, "a progress notification "+when, func() bool { return v.Age() < time.Since(before) })
		}
	}
	waitFresh("from the start")
	if _, err := direct.CreateOwner(testContext(t), 5, grantLong(t, direct), me); err != nil {
		t.Fatal(err)
	}
	next(t, v)
	waitFresh("after a change")
	relay.heal(e.Endpoint())
	waitFresh("after a cut")
	if logs.String() != "" {
		t.Errorf("the watch broke: %s", logs.String())
	}
	select {
	case ev := <-v.Events():
		t.Errorf("unexpected event: %+v", ev)
	default:
	}
}

// The connection stalls for longer than a watch may be silent, and then delivers everything in a burst. The view misses
// nothing.
func TestViewAfterStalls(t *testing.T) {
	e := embedded(t)
	relay := newRelay(t, e.Endpoint())
	c, direct := fastClient(t, relay.address(), 30*time.Second, quiet), client(t, e.Endpoint())
	v, lease := watch(t, c), grantLong(t, direct)
	for id := ownership.Cliente(1); id <= 8; id++ {
		var created int64
		relay.stall(func() {
			var err error
			if created, err = direct.CreateOwner(testContext(t), id, lease, me); err != nil {
				t.Fatal(err)
			}
		}, 2*c.timing.Renew+rand.N(c.timing.Renew))
		eventually(t, 30*time.Second, "the view to catch up", func() bool { return v.Revision() >= created })
		if _, ok := v.Owner(id); !ok {
			t.Fatalf("the view is at revision %d, and lacks owner %d of revision %d", v.Revision(), id, created)
		}
	}
}

// If the server rejects every watch, the view retries at a limited rate.
func TestRejectedWatchIsRetriedSlowly(t *testing.T) {
	e := authServer(t, t.TempDir())
	enableAuth(t, client(t, e.Endpoint()).remote)
	password := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(password, []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	relay := newRelay(t, e.Endpoint())
	var logs syncbuffer.Buffer
	timing := ownership.DefaultTiming()
	c, err := Open(Config{Endpoints: []string{relay.address()}, Prefix: "/test/", Username: "node", PasswordFile: password, Timing: timing,
		Log: slog.New(slog.NewTextHandler(&logs, nil))})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	v := watch(t, c)
	eventually(t, 30*time.Second, "the view to sync", v.Synced)
	start := time.Now()
	if err := os.Remove(password); err != nil { // each stream logs in
		t.Fatal(err)
	}
	relay.heal(e.Endpoint())
	tries := func() int { return strings.Count(logs.String(), "reading all keys again") }
	eventually(t, 30*time.Second, "three rejected watches", func() bool { return tries() >= 3 })
	if n, limit := tries(), 2+int(time.Since(start)/timing.Renew); n > limit {
		t.Errorf("%d watches in %v", n, time.Since(start))
	}
}

// Closing a client stops its views.
func TestCloseEndsViews(t *testing.T) {
	e := embedded(t)
	c, err := Open(Config{Endpoints: []string{e.Endpoint()}, Timing: ownership.DefaultTiming(), Log: quiet})
	if err != nil {
		t.Fatal(err)
	}
	v, err := c.Watch(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Close(); err != nil {
		t.Error(err)
	}
	if len(v.Owners()) != 0 || len(v.Members()) != 0 {
		t.Error("Close changed the view")
	}
}
