package etcd

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/node/ownership"
)

// pageSpy observes the pages that a client reads.
type pageSpy struct {
	authority
	afterFirst func() // called once, after the first page
	deadlines  []time.Time
	largest    int   // keys in the largest page
	counted    int64 // keys that the server counted for all pages
}

func spyOnPages(c *Client, size int64, afterFirst func()) *pageSpy {
	spy := &pageSpy{authority: c.kv, afterFirst: afterFirst}
	c.kv, c.pageSize = spy, size
	return spy
}

func (s *pageSpy) Get(ctx context.Context, key string, options ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	deadline, _ := ctx.Deadline()
	s.deadlines = append(s.deadlines, deadline)
	r, err := s.authority.Get(ctx, key, options...)
	if err == nil {
		s.largest, s.counted = max(s.largest, len(r.Kvs)), s.counted+r.Count
	}
	if len(s.deadlines) == 1 && s.afterFirst != nil {
		s.afterFirst()
	}
	return r, err
}

// putOwners creates the keys of n accounts from first on, and returns their create revisions.
func putOwners(t *testing.T, c *Client, lease int64, first ownership.Cliente, n int) map[ownership.Cliente]int64 {
	t.Helper()
	value, err := json.Marshal(ownerRecord(me))
	if err != nil {
		t.Fatal(err)
	}
	var clientes []ownership.Cliente
	for i := range n {
		clientes = append(clientes, first+ownership.Cliente(i))
	}
	revisions := make(map[ownership.Cliente]int64)
	for batch := range slices.Chunk(clientes, 100) {
		var puts []clientv3.Op
		for _, cliente := range batch {
			puts = append(puts, clientv3.OpPut(c.ownerKey(cliente), string(value), clientv3.WithLease(clientv3.LeaseID(lease))))
		}
		r, err := c.kv.Txn(testContext(t)).Then(puts...).Commit()
		if err != nil {
			t.Fatal(err)
		}
		for _, cliente := range batch {
			revisions[cliente] = r.Header.Revision
		}
	}
	return revisions
}

// unwatched returns a view that changes only when the test reloads it.
func unwatched(t *testing.T, c *Client) *View {
	t.Helper()
	v, err := newView(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(v.events.close)
	return v
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestPagesCoverAllKeys(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c, ctx := connect(), testContext(t)
		lease := grant(t, c)
		want := putOwners(t, c, lease, 1, 120)
		maps.Copy(want, putOwners(t, c, lease, 5491100000000, 30))
		maps.Copy(want, putOwners(t, c, lease, ownership.MaxCliente, 1))
		must(t, c.PutMember(ctx, Member{Name: "n1", Lease: lease}))
		must(t, c.PutDrain(ctx, "n1", true))
		must(t, c.PutTarget(ctx, 7, "n1"))
		for _, key := range []string{c.prefix + "told/a", c.prefix + "told/b", "/test0owners/500"} {
			_, err := c.kv.Put(ctx, key, "{}")
			must(t, err)
		}
		for _, size := range []int64{1, 7, 156, 1000} {
			reader := connect()
			spy := spyOnPages(reader, size, nil)
			v := unwatched(t, reader)
			if got := v.OwnedUnder(lease); !maps.Equal(got, want) || ownerCount(v) != len(want) {
				t.Errorf("pages of %d: %d owners, want %d", size, len(got), len(want))
			}
			if len(v.Members()) != 1 || !v.Drained("n1") || len(v.Targets()) != 1 || len(v.directives.versions) != 2 {
				t.Errorf("pages of %d: members %v, directives %v", size, v.Members(), v.directives)
			}
			if spy.largest > int(size) || size >= 156 && len(spy.deadlines) != 1 {
				t.Errorf("pages of %d: %d requests, the largest with %d keys", size, len(spy.deadlines), spy.largest)
			}
		}
	})
}

// Requesting the whole rest for each page would make the server count every key 50 times on average.
func TestPagesCountEachKeyOncePerDigit(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c := connect()
		putOwners(t, c, grant(t, c), 1, 999)
		spy := spyOnPages(c, 10, nil)
		if v := unwatched(t, c); ownerCount(v) != 999 || spy.counted > 4*999 {
			t.Errorf("%d keys were counted to read %d", spy.counted, ownerCount(v))
		}
		if first, last := spy.deadlines[0], spy.deadlines[len(spy.deadlines)-1]; !last.After(first) {
			t.Error("the pages share one timeout")
		}
	})
}

// Changes between two pages are missing from the read, and the watch delivers each of them. The initial keys cause no
// events.
func TestKeysChangeBetweenPages(t *testing.T) {
	t.Parallel()
	e := embedded(t)
	c, other := patientClient(t, e.Endpoint()), patientClient(t, e.Endpoint())
	ctx, lease := testContext(t), grant(t, other)
	before := putOwners(t, other, lease, 11, 50)
	spyOnPages(c, 5, func() { // the first page has 11 to 15
		must(t, other.DeleteOwner(ctx, 12, before[12]))
		must(t, other.DeleteOwner(ctx, 40, before[40]))
		putOwners(t, other, lease, 10, 1)
		putOwners(t, other, lease, 70, 1)
	})
	v := unwatched(t, c)
	if got := v.OwnedUnder(lease); !maps.Equal(got, before) || v.Revision() != before[11] {
		t.Fatalf("at revision %d: %v, want %v", v.Revision(), got, before)
	}
	watching, stop := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- v.watch(watching) }()
	defer func() { stop(); <-ended }()
	changes := []Event{
		{Kind: OwnerGone, Cliente: 12}, {Kind: OwnerGone, Cliente: 40}, {Kind: OwnerSet, Cliente: 10}, {Kind: OwnerSet, Cliente: 70},
	}
	for _, want := range changes {
		if e := next(t, v); e.Kind != want.Kind || e.Cliente != want.Cliente {
			t.Errorf("got %+v, want kind %d for account %d", e, want.Kind, want.Cliente)
		}
	}
}

func TestCompactionBetweenPagesRestartsTheRead(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c, other := connect(), connect()
		ctx, lease := testContext(t), grant(t, other)
		want := putOwners(t, other, lease, 11, 50)
		spyOnPages(c, 5, func() {
			must(t, other.DeleteOwner(ctx, 12, want[12])) // it was in the first page
			delete(want, 12)
			maps.Copy(want, putOwners(t, other, lease, 10, 1))
			_, err := other.kv.Compact(ctx, want[10])
			must(t, err)
		})
		v := unwatched(t, c)
		if got := v.OwnedUnder(lease); !maps.Equal(got, want) || v.Revision() != want[10] {
			t.Errorf("at revision %d: %v, want %v", v.Revision(), got, want)
		}
	})
}

// A reload changes nothing until it has all pages, and then reports only the difference.
func TestReloadIsAppliedAtOnce(t *testing.T) {
	t.Parallel()
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c, other := connect(), connect()
		ctx, lease := testContext(t), grant(t, other)
		before := putOwners(t, other, lease, 11, 50)
		v := unwatched(t, c)
		must(t, other.DeleteOwner(ctx, 12, before[12]))
		putOwners(t, other, lease, 70, 1)

		interrupted, interrupt := context.WithCancel(ctx)
		spyOnPages(c, 5, func() {
			if !maps.Equal(v.OwnedUnder(lease), before) {
				t.Error("the view changed during the read")
			}
			interrupt()
		})
		if c.remote != nil { // a local.Authority never waits, so it ignores the context
			if err := v.reload(interrupted); err == nil || !maps.Equal(v.OwnedUnder(lease), before) {
				t.Errorf("an interrupted reload returned %v and left %d owners", err, ownerCount(v))
			}
		}
		must(t, v.reload(ctx))
		if gone, set := next(t, v), next(t, v); gone.Kind != OwnerGone || gone.Cliente != 12 || set.Kind != OwnerSet || set.Cliente != 70 {
			t.Errorf("%+v, %+v", gone, set)
		}
	})
}
