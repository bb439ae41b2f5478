package etcd

import (
	"errors"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

func TestCluster(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c := connect()
		ctx := testContext(t)
		id, revision, err := c.Cluster(ctx)
		if err != nil || id != (ownership.Identity{}) || revision < 1 {
			t.Fatalf("empty: %+v %d %v", id, revision, err)
		}
		want := ownership.Identity{UUID: "u", Generation: 1}
		for range 2 {
			if err := c.CreateCluster(ctx, want); err != nil {
				t.Fatal(err)
			}
		}
		if id, _, err := c.Cluster(ctx); err != nil || id != want {
			t.Errorf("%+v, %v", id, err)
		}
		if err := c.CreateCluster(ctx, ownership.Identity{UUID: "other", Generation: 1}); !errors.Is(err, ErrOtherCluster) {
			t.Errorf("another cluster's record: %v", err)
		}
	})
}

// The counter is written by compare-and-set, so that a late write can't set it back.
func TestStoreCounter(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c, ctx := connect(), testContext(t)
		for _, step := range []struct{ old, now, want int64 }{{0, 5, 5}, {0, 3, 5}, {5, 6, 6}, {5, 4, 6}} {
			if err := c.PutStoreCounter(ctx, step.old, step.now); err != nil {
				t.Fatal(err)
			}
			if n, err := c.StoreCounter(ctx); err != nil || n != step.want {
				t.Errorf("%+v: %d, %v", step, n, err)
			}
		}
	})
}

func TestOwnerKeys(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c := connect()
		ctx := testContext(t)
		mine, theirs := grant(t, c), grant(t, c)
		revision, err := c.CreateOwner(ctx, 5, mine, me)
		if err != nil {
			t.Fatal(err)
		}
		if again, err := c.CreateOwner(ctx, 5, mine, me); err != nil || again != revision {
			t.Errorf("creating own key again: %d, %v; want %d", again, err, revision)
		}
		if _, err := c.CreateOwner(ctx, 5, theirs, ownership.Process{Node: "n2"}); !errors.Is(err, ownership.ErrTaken) {
			t.Errorf("key of another node: got %v, want ErrTaken", err)
		}
		o, ok, err := c.Owner(ctx, 5)
		if want := (Owner{Process: me, Lease: mine, Revision: revision}); err != nil || !ok || o != want {
			t.Errorf("read back: %+v, %v, %v; want %+v", o, ok, err, want)
		}
		if err := c.DeleteOwner(ctx, 5, revision-1); err != nil {
			t.Fatal(err)
		}
		if _, ok, _ := c.Owner(ctx, 5); !ok {
			t.Fatal("the key was deleted with the wrong revision")
		}
		for range 2 {
			if err := c.DeleteOwner(ctx, 5, revision); err != nil {
				t.Fatal(err)
			}
		}
		if _, ok, _ := c.Owner(ctx, 5); ok {
			t.Error("the key exists after its deletion")
		}
		if next, err := c.CreateOwner(ctx, 5, theirs, me); err != nil || next <= revision {
			t.Errorf("the next owner's revision is %d (%v), the last one's was %d", next, err, revision)
		}
	})
}

func TestLeaseEndsWithItsKeys(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c := connect()
		ctx := testContext(t)
		lease := grant(t, c)
		if _, err := c.Renew(ctx, lease); err != nil {
			t.Fatal(err)
		}
		if _, err := c.CreateOwner(ctx, 5, lease, me); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			if err := c.Revoke(ctx, lease); err != nil {
				t.Fatal(err)
			}
		}
		if _, ok, err := c.Owner(ctx, 5); ok || err != nil {
			t.Errorf("the key outlives its lease (%v)", err)
		}
		if _, err := c.Renew(ctx, lease); !errors.Is(err, ErrLeaseGone) {
			t.Errorf("renew: %v", err)
		}
		if _, err := c.CreateOwner(ctx, 6, lease, me); !errors.Is(err, ErrLeaseGone) {
			t.Errorf("create: %v", err)
		}
		if err := c.PutMember(ctx, Member{Name: "n1", Lease: lease}); !errors.Is(err, ErrLeaseGone) {
			t.Errorf("put member: %v", err)
		}
	})
}

func TestNodeNameBelongsToOneProcess(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c := connect()
		ctx := testContext(t)
		first := Member{Name: "n1", Incarnation: "i1", Address: "a:1", Lease: grant(t, c), State: "ready"}
		second := Member{Name: "n1", Incarnation: "i2", Lease: grant(t, c)}
		if err := c.PutMember(ctx, first); err != nil {
			t.Fatal(err)
		}
		first.State = "draining"
		if err := c.PutMember(ctx, first); err != nil {
			t.Fatal(err)
		}
		if err := c.PutMember(ctx, second); !errors.Is(err, ErrNameTaken) {
			t.Errorf("got %v", err)
		}
		if m, ok, err := c.Member(ctx, "n1"); err != nil || !ok || !m.Equal(first) {
			t.Errorf("%+v, %v, %v", m, ok, err)
		}
		if err := c.Revoke(ctx, first.Lease); err != nil {
			t.Fatal(err)
		}
		if err := c.PutMember(ctx, second); err != nil {
			t.Errorf("after the first lease was revoked: %v", err)
		}
	})
}

// A node whose lease was lost puts its key under the next one, and the key then outlives the first.
func TestNodeKeyMovesToTheNextLease(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c := connect()
		ctx := testContext(t)
		m := Member{Name: "n1", Incarnation: "i1", Lease: grant(t, c)}
		former := m.Lease
		if err := c.PutMember(ctx, m); err != nil {
			t.Fatal(err)
		}
		m.Lease = grant(t, c)
		if err := c.PutMember(ctx, m); err != nil {
			t.Fatal(err)
		}
		if err := c.Revoke(ctx, former); err != nil {
			t.Fatal(err)
		}
		if existing, ok, err := c.Member(ctx, "n1"); err != nil || !ok || !existing.Equal(m) {
			t.Errorf("%+v, %v, %v; want %+v", existing, ok, err, m)
		}
	})
}

// A key under our lease that belongs to another incarnation doesn't count as ours.
func TestOwnerKeyMustMatchLeaseAndIncarnation(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c := connect()
		ctx := testContext(t)
		lease := grant(t, c)
		if _, err := c.CreateOwner(ctx, 5, lease, ownership.Process{Node: "n1", Incarnation: "i0"}); err != nil {
			t.Fatal(err)
		}
		_, err := c.CreateOwner(ctx, 5, lease, me)
		wantErr(t, "another incarnation's key", err, ownership.ErrTaken)
		if _, err := c.kv.Put(ctx, c.ownerKey(6), "not JSON"); err != nil {
			t.Fatal(err)
		}
		_, err = c.CreateOwner(ctx, 6, lease, me)
		wantErr(t, "an unreadable key", err, ownership.ErrTaken)
	})
}

func TestLeaseExpires(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c := connect()
		ctx := testContext(t)
		lease, granted, err := c.Grant(ctx, 6*time.Second)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.CreateOwner(ctx, 5, lease, me); err != nil {
			t.Fatal(err)
		}
		v := watch(t, c)
		var renewed time.Time
		for start := time.Now(); renewed.Sub(start) < granted+time.Second; { // renewals extend it past its first expiry
			time.Sleep(100 * time.Millisecond)
			renewed = time.Now()
			if _, err := c.Renew(ctx, lease); err != nil {
				t.Fatal(err)
			}
		}
		testwait.Eventually(t, "the key to expire with its lease", func() bool { _, ok := v.Owner(5); return !ok })
		if lived := time.Since(renewed); lived < granted-500*time.Millisecond {
			t.Errorf("the key expired %v after the last renewal of %v", lived, granted)
		}
		_, err = c.Renew(ctx, lease)
		wantErr(t, "renew", err, ErrLeaseGone)
		if err := c.Revoke(ctx, lease); err != nil {
			t.Errorf("revoke: %v", err)
		}
	})
}

func TestRevokePeerLease(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c := connect()
		ctx := testContext(t)
		m := Member{Name: "n1", Incarnation: "i1", Lease: grant(t, c)}
		if err := c.PutMember(ctx, m); err != nil {
			t.Fatal(err)
		}
		stale := m
		stale.Lease++
		if err := c.RevokePeerLease(ctx, stale, "n2"); err != nil {
			t.Fatal(err)
		}
		if revoked, err := c.WasRevoked(ctx, "i1"); revoked || err != nil {
			t.Fatalf("revoked with a stale lease ID: %v, %v", revoked, err)
		}
		if err := c.RevokePeerLease(ctx, m, "n2"); err != nil {
			t.Fatal(err)
		}
		if revoked, err := c.WasRevoked(ctx, "i1"); !revoked || err != nil {
			t.Errorf("%v, %v", revoked, err)
		}
		_, err := c.Renew(ctx, m.Lease)
		wantErr(t, "renew after revocation", err, ErrLeaseGone)
	})
}

func TestOpen(t *testing.T) {
	timing := ownership.DefaultTiming()
	for prefix, want := range map[string]string{"": DefaultPrefix, "/x": "/x/", "/x/": "/x/"} {
		c, err := Open(Config{Endpoints: []string{closedPort(t)}, Prefix: prefix, Timing: timing, Log: quiet})
		if err != nil {
			t.Fatal(err)
		}
		if got := c.ownerKey(5); got != want+"owners/5" {
			t.Errorf("prefix %q: %s", prefix, got)
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}
	if _, err := Open(Config{Timing: timing, Log: quiet}); err == nil {
		t.Error("Open succeeded without endpoints")
	}
	if _, err := Open(Config{Endpoints: []string{closedPort(t)}, Log: quiet}); err == nil {
		t.Error("Open succeeded with a zero Timing")
	}
}
