package etcd

import (
	"context"
	"slices"
	"testing"
	"time"

	"session-manager/node/ownership"
)

func TestViewFollows(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c := connect()
		ctx := testContext(t)
		lease := grant(t, c)
		member := Member{Name: "n1", Incarnation: "i1", Lease: lease, State: "ready"}
		if err := c.PutMember(ctx, member); err != nil {
			t.Fatal(err)
		}
		watch, stop := context.WithCancel(ctx)
		defer stop()
		v, err := c.Watch(watch)
		if err != nil {
			t.Fatal(err)
		}
		if m, ok := v.Member("n1"); !ok || !m.Equal(member) {
			t.Errorf("initial member: %+v, %v", m, ok)
		}
		revision, err := c.CreateOwner(ctx, 5, lease, me)
		if err != nil {
			t.Fatal(err)
		}
		owner := Owner{Process: me, Lease: lease, Revision: revision}
		if e := next(t, v); e.Kind != OwnerSet || e.Cliente != 5 || e.Owner != owner {
			t.Errorf("%+v", e)
		}
		if o, ok := v.Owner(5); !ok || o != owner {
			t.Errorf("%+v, %v", o, ok)
		}
		if err := c.DeleteOwner(ctx, 5, revision); err != nil {
			t.Fatal(err)
		}
		if e := next(t, v); e.Kind != OwnerGone || e.Owner != owner || e.WithMember {
			t.Errorf("a planned release: %+v", e)
		}
		if _, err := c.CreateOwner(ctx, 6, lease, me); err != nil {
			t.Fatal(err)
		}
		next(t, v)
		if err := c.Revoke(ctx, lease); err != nil {
			t.Fatal(err)
		}
		kinds := map[Kind]bool{}
		for range 2 {
			e := next(t, v)
			kinds[e.Kind] = true
			if e.Kind == OwnerGone && !e.WithMember {
				t.Error("WithMember is false for a key that was deleted with its node")
			}
		}
		if !kinds[OwnerGone] || !kinds[MemberGone] || ownerCount(v)+len(v.Members()) != 0 {
			t.Errorf("after the lease: %v, %v, %v", kinds, v.OwnedCounts(), v.Members())
		}
	})
}

func TestChangedSignalsEveryChange(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c := connect()
		ctx := testContext(t)
		lease := grant(t, c)
		v := watch(t, c)
		for cliente := ownership.Cliente(1); cliente <= 3; cliente++ {
			changed := v.Changed() // taken before reading, so that no change is missed
			if _, ok := v.Owner(cliente); ok {
				t.Fatalf("%d has an owner already", cliente)
			}
			if _, err := c.CreateOwner(ctx, cliente, lease, me); err != nil {
				t.Fatal(err)
			}
			select {
			case <-changed:
			case <-ctx.Done():
				t.Fatal("Changed was not signaled")
			}
			if _, ok := v.Owner(cliente); !ok {
				t.Errorf("Changed was signaled before owner %d was visible", cliente)
			}
		}
	})
}

func TestMembersAreSorted(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c := connect()
		for _, name := range []string{"n10", "n2", "n1"} {
			if err := c.PutMember(testContext(t), Member{Name: name, Incarnation: "i", Lease: grant(t, c)}); err != nil {
				t.Fatal(err)
			}
		}
		var names []string
		for _, m := range watch(t, c).Members() {
			names = append(names, m.Name)
		}
		if want := []string{"n1", "n10", "n2"}; !slices.Equal(names, want) {
			t.Errorf("got %v, want %v", names, want)
		}
	})
}

// Invalid keys are skipped, in the initial read and in the watch, and don't end the watch.
func TestUnreadableKeys(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c := connect()
		ctx := testContext(t)
		broken := func(keys ...string) {
			for _, key := range keys {
				if _, err := c.kv.Put(ctx, c.prefix+key, "not JSON"); err != nil {
					t.Fatal(err)
				}
			}
		}
		broken("nodes/n1", "owners/1", "owners/zero", "owners/0", "other")
		v := watch(t, c)
		broken("nodes/n2", "owners/2", "owners/", "nodes/", "cluster")
		if _, err := c.kv.Delete(ctx, c.prefix+"owners/1"); err != nil {
			t.Fatal(err)
		}
		if _, err := c.CreateOwner(ctx, 3, grant(t, c), me); err != nil {
			t.Fatal(err)
		}
		if ev := next(t, v); ev.Kind != OwnerSet || ev.Cliente != 3 {
			t.Errorf("%+v", ev)
		}
		if ownerCount(v) != 1 || len(v.Members()) != 0 {
			t.Errorf("%v, %v", v.OwnedCounts(), v.Members())
		}
		if _, _, err := c.Member(ctx, "n1"); err == nil {
			t.Error("no error for an invalid node key")
		}
		if _, _, err := c.Owner(ctx, 2); err == nil {
			t.Error("no error for an invalid ownership key")
		}
		if _, _, err := c.Cluster(ctx); err == nil {
			t.Error("no error for an invalid cluster record")
		}
	})
}

// A view survives a compaction and a restart of the server.
func TestViewSurvivesARestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	e := embeddedIn(t, dir)
	relay := newRelay(t, e.Endpoint())
	c := client(t, relay.address())
	ctx := testContext(t)
	v := watch(t, c)
	direct := patientClient(t, e.Endpoint())
	relay.cut()
	lease := grant(t, direct)
	for i := range 10 {
		if _, err := direct.CreateOwner(ctx, ownership.Cliente(i+1), lease, me); err != nil {
			t.Fatal(err)
		}
	}
	_, revision, err := direct.Cluster(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := direct.kv.Compact(ctx, revision); err != nil {
		t.Fatal(err)
	}
	e.Close()
	e = embeddedIn(t, dir)
	t.Cleanup(relay.cut) // so that the server doesn't wait for the watch
	relay.to(e.Endpoint())
	for seen := 0; seen < 10; {
		if ev := next(t, v); ev.Kind == OwnerSet {
			seen++
		}
	}
}

// A renewal that reports the view's revision confirms the view. Any other revision triggers a progress request.
func TestRenewalsConfirmTheView(t *testing.T) {
	c, v, at := &Client{}, &View{revision: 5, needProgress: make(chan struct{}, 1)}, time.Now()
	c.confirm(5, at) // there is no view yet
	c.view.Store(v)
	c.confirm(5, at)
	if !v.confirmed.Equal(at) || len(v.needProgress) != 0 {
		t.Errorf("same revision: confirmed %v, %d progress requests", v.confirmed, len(v.needProgress))
	}
	for range 2 {
		c.confirm(6, at.Add(time.Second))
	}
	if !v.confirmed.Equal(at) || len(v.needProgress) != 1 {
		t.Errorf("other revision: confirmed %v, %d progress requests", v.confirmed, len(v.needProgress))
	}
}
