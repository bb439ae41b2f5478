package etcd

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/bubble"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

func TestRequestsSucceedAfterAnOutage(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	e := embeddedIn(t, dir)
	relay := newRelay(t, e.Endpoint())
	c, ctx := client(t, relay.address()), t.Context()
	responds := func() bool { return c.Ping(ctx) == nil }
	testwait.Eventually(t, "a request to succeed", responds)
	relay.cut()
	e.Close()
	for range 2 {
		if responds() {
			t.Fatal("a request succeeded while the server was down")
		}
	}
	relay.to(embeddedIn(t, dir).Endpoint())
	testwait.Eventually(t, "a request to succeed after the restart", responds)
}

// However long an outage lasts, the client redials at least every second, plus 20% jitter. gRPC's default backoff would grow to 120 s.
func TestReconnectBackoffIsBounded(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		dialed := make(chan time.Time, 1)
		dial := func(ctx context.Context, _ string) (net.Conn, error) {
			select {
			case dialed <- time.Now():
			case <-ctx.Done():
			}
			return nil, errors.New("server is down")
		}
		conn, err := grpc.NewClient("passthrough:///etcd", append(dialOptions(&authInterceptor{}),
			grpc.WithContextDialer(dial), grpc.WithTransportCredentials(insecure.NewCredentials()))...)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		conn.Connect()
		start := <-dialed
		for last := start; last.Sub(start) < 5*time.Minute; {
			next := <-dialed
			if gap := next.Sub(last); gap > 1200*time.Millisecond {
				t.Fatalf("%v between two dials, %v into the outage; want at most 1.2s", gap, last.Sub(start))
			}
			last = next
		}
	})
}

// A view keeps serving reads while it is disconnected, reports that it is stale, and catches up even if the history was
// compacted.
func TestViewThroughACutWithCompaction(t *testing.T) {
	t.Parallel()
	e := embedded(t)
	relay := newRelay(t, e.Endpoint())
	c, direct := client(t, relay.address()), patientClient(t, e.Endpoint())
	ctx := testContext(t)
	// A node with two accounts, and a third account whose owner stays.
	leaving, staying := grant(t, direct), grant(t, direct)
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
	start := time.Now()
	v := watch(t, c)
	if v.Age() > time.Since(start) {
		t.Error("the initial read did not confirm the view")
	}
	testwait.Eventually(t, "the view to sync", v.Synced)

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
	testwait.Eventually(t, "the view to become stale", func() bool { return !v.Synced() })
	if o, ok := v.Owner(2); !ok || o.Revision != revisions[2] {
		t.Errorf("the disconnected view lost owner 2: %+v, %v", o, ok)
	}

	reconnected := time.Now()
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
	if _, ok := v.Owner(2); ok || v.Revision() < revision {
		t.Errorf("owner 2 exists: %v, revision %d", ok, v.Revision())
	}
	if v.Age() > time.Since(reconnected) {
		t.Error("reading all keys again did not confirm the view")
	}
	testwait.Eventually(t, "the view to sync again", v.Synced)
}

// A server that hangs keeps its connections. The view notices that, and recovers when the server does.
func TestViewOfASilentServer(t *testing.T) {
	t.Parallel()
	e := embedded(t)
	relay := newRelay(t, e.Endpoint())
	c, direct := fastClient(t, relay.address(), 2*time.Second, quiet), patientClient(t, e.Endpoint())
	ctx := testContext(t)
	v := watch(t, c)
	testwait.Eventually(t, "the view to sync", v.Synced)
	relay.loseReplies()
	if _, err := direct.CreateOwner(ctx, 5, grant(t, direct), me); err != nil {
		t.Fatal(err)
	}
	testwait.Eventually(t, "the view to become stale", func() bool { return v.Age() > 3*time.Second })
	relay.heal(e.Endpoint())
	if ev := next(t, v); ev.Kind != OwnerSet || ev.Cliente != 5 {
		t.Errorf("%+v", ev)
	}
	testwait.Eventually(t, "the view to sync", v.Synced)
}

// An idle view stays fresh through progress notifications: from the start, after changes, and after a reconnect.
func TestViewOfAnIdleServer(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	e := embedded(t)
	relay := newRelay(t, e.Endpoint())
	var logs syncbuffer.Buffer
	c, direct := fastClient(t, relay.address(), 30*time.Second, slog.New(slog.NewTextHandler(&logs, nil))), patientClient(t, e.Endpoint())
	v := watch(t, c)
	waitFresh := func(when string) {
		t.Helper()
		for range 3 {
			before := time.Now()
			testwait.Eventually(t, "a progress notification "+when, func() bool { return v.Age() < time.Since(before) })
		}
	}
	waitFresh("from the start")
	if _, err := direct.CreateOwner(testContext(t), 5, grant(t, direct), me); err != nil {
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
	testbin.Full(t)
	t.Parallel()
	e := embedded(t)
	relay := newRelay(t, e.Endpoint())
	c, direct := fastClient(t, relay.address(), 30*time.Second, quiet), patientClient(t, e.Endpoint())
	v, lease := watch(t, c), grant(t, direct)
	for id := ownership.Cliente(1); id <= 8; id++ {
		var created int64
		relay.stall(func() {
			var err error
			if created, err = direct.CreateOwner(testContext(t), id, lease, me); err != nil {
				t.Fatal(err)
			}
		}, 2*c.timing.Renew+rand.N(c.timing.Renew))
		testwait.Eventually(t, "the view to catch up", func() bool { return v.Revision() >= created })
		if _, ok := v.Owner(id); !ok {
			t.Fatalf("the view is at revision %d, and lacks owner %d of revision %d", v.Revision(), id, created)
		}
	}
}

// If the server rejects every watch, the view retries at a limited rate.
func TestRejectedWatchIsRetriedSlowly(t *testing.T) {
	t.Parallel()
	e := authServer(t, t.TempDir())
	enableAuth(t, patientClient(t, e.Endpoint()).remote)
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
	testwait.Eventually(t, "the view to sync", v.Synced)
	start := time.Now()
	if err := os.Remove(password); err != nil { // each stream logs in
		t.Fatal(err)
	}
	relay.heal(e.Endpoint())
	tries := func() int { return strings.Count(logs.String(), "reloading all keys") }
	testwait.Eventually(t, "three rejected watches", func() bool { return tries() >= 3 })
	if n, limit := tries(), 2+int(time.Since(start)/timing.Renew); n > limit {
		t.Errorf("%d watches in %v", n, time.Since(start))
	}
}

// Closing a client stops its views.
func TestCloseEndsViews(t *testing.T) {
	t.Parallel()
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
	if ownerCount(v) != 0 || len(v.Members()) != 0 {
		t.Error("Close changed the view")
	}
}
