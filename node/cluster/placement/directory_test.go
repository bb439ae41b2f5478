package placement

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/account"
	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/cluster/takeover"
	"session-manager/node/codes"
	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
	"session-manager/ring/gossip"
)

// fakeMembers is a cluster without owned accounts, as gossip and etcd's view present it.
type fakeMembers struct {
	Records
	states map[string]string    // by node name
	lacks  map[string]etcd.Lack // by node name
}

func (f *fakeMembers) Alive() (alive []gossip.Member) {
	for name := range f.states {
		alive = append(alive, gossip.Member{Name: name})
	}
	return alive
}

func (f *fakeMembers) Members() (members []etcd.Member) {
	for name, state := range f.states {
		members = append(members, etcd.Member{Name: name, State: state, Address: "at " + name})
	}
	return members
}

func (f *fakeMembers) Member(name string) (etcd.Member, bool) {
	state, ok := f.states[name]
	return etcd.Member{Name: name, State: state, Address: "at " + name, Health: etcd.Health{Lacks: f.lacks[name]}}, ok
}

func (f *fakeMembers) Owner(ownership.Cliente) (etcd.Owner, bool)   { return etcd.Owner{}, false }
func (f *fakeMembers) Target(ownership.Cliente) (string, bool)      { return "", false }
func (f *fakeMembers) Former(ownership.Cliente) (etcd.Former, bool) { return etcd.Former{}, false }
func (f *fakeMembers) Changed() <-chan struct{}                     { return nil }
func (f *fakeMembers) SeedsChanged()                                {}
func (f *fakeMembers) AnyFormer() bool                              { return false }

func (f *fakeMembers) placement(changed *notify.Change) *Placement {
	return New(Config{Gossip: f, Records: f, Targets: f, Changed: changed, Disconnect: func(string) {}})
}

func bothReady() map[string]string {
	return map[string]string{"n1": etcd.StateReady, "n2": etcd.StateReady}
}

// withDirectory runs a test on n1, with a directory that knows the given nodes.
func withDirectory(t *testing.T, states map[string]string, test func(t *testing.T, l *livenesstest.Node, d *Directory)) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) { test(t, l, directoryOf(l, states)) })
}

func directoryOf(l *livenesstest.Node, states map[string]string) *Directory {
	f := &fakeMembers{states: states}
	return &Directory{
		Node: "n1", Keeper: l.Keeper, Placement: f.placement(l.Changed), Records: f,
		Grace: &takeover.Grace{Records: f}, NotAcceptingReason: l.NotAcceptingReason, Limit: l.Timing.Failover(), Routes: l.Changed,
	}
}

// checkFailFast checks that FailFast returns an error containing reason, or nil if reason is "".
func (d *Directory) checkFailFast(t *testing.T, when, reason string) {
	t.Helper()
	switch err := d.FailFast(); {
	case reason == "" && err != nil:
		t.Errorf("%s: got %v, want nil", when, err)
	case reason != "" && (err == nil || !strings.Contains(err.Error(), reason)):
		t.Errorf("%s: got %v, want %q", when, err, reason)
	}
}

// A node that neither etcd nor the store vouches for delays callers no longer than a failover takes. It reports the reason, and
// places accounts at the other nodes meanwhile.
func TestNodeWithoutALease(t *testing.T) {
	withDirectory(t, bothReady(), func(t *testing.T, l *livenesstest.Node, d *Directory) {
		c := ownership.Cliente(1)
		for at := d.Locate(c); !at.PlacementMine; at = d.Locate(c) {
			c++
		}
		l.CutEtcd(true)
		start := time.Now()
		if _, _, err := d.Session(context.Background(), c, ownership.Urgent); !errors.Is(err, ownership.ErrNotOwner) {
			t.Errorf("got %v", err)
		}
		if elapsed := time.Since(start); elapsed > l.Timing.Failover() {
			t.Errorf("waited %v", elapsed)
		}
		if l.Keeper.Lease() != nil {
			t.Fatal("the node still has a lease")
		}
		d.checkFailFast(t, "a lease that was just lost", "")
		if at := d.Locate(c); at.PlacementMine || at.Placement != "n2" || at.PlacementAddress != "at n2" {
			t.Errorf("placed at %+v", at)
		}
		time.Sleep(l.Timing.Failover() - time.Since(start))
		d.checkFailFast(t, "after the time of a failover", "no lease: request an etcd lease")
		l.CutEtcd(false)
		time.Sleep(2 * l.Timing.Renew)
		d.checkFailFast(t, "after reconnecting", "")
		if at := d.Locate(c); !at.PlacementMine {
			t.Errorf("placed at %+v", at)
		}
	})
}

// oneFormer is a view in which every account has the same former owner, which has lost its lease.
type oneFormer struct {
	*fakeMembers
	last etcd.Former
}

func (l oneFormer) Former(ownership.Cliente) (etcd.Former, bool) { return l.last, true }

// sawNoEnds is a failure detector that has seen no process end.
type sawNoEnds struct{}

func (sawNoEnds) SawExit(string) bool { return false }

// Grace applies to requests, too: they go to the former owner first, and to the account's placement only afterwards.
func TestRule7GraceAppliesToRequests(t *testing.T) {
	states := map[string]string{"n1": etcd.StateReady}
	withDirectory(t, states, func(t *testing.T, l *livenesstest.Node, d *Directory) {
		n2 := ownership.Process{Node: "n2", Incarnation: "i2"}
		last := etcd.Former{
			Owner: etcd.Owner{Process: n2}, Member: etcd.Member{Name: "n2", Incarnation: "i2", Address: "there"}, Gone: time.Now()}
		d.Grace = &takeover.Grace{
			Node: "n1", Timing: l.Timing, Gossip: onlyAlive{names: []string{"n1", "n2"}},
			Records: oneFormer{&fakeMembers{states: states}, last}, Exits: sawNoEnds{}}
		if at := d.Locate(5); at.Owner != "n2" || at.Address != "there" {
			t.Errorf("in grace: %+v", at)
		}
		time.Sleep(l.Timing.Grace)
		if at := d.Locate(5); at.Owner != "" || !at.PlacementMine {
			t.Errorf("after grace: %+v", at)
		}
	})
}

// During an outage of etcd, running sessions continue, and requests for accounts without an owner fail quickly.
func TestOnlyUnownedAccountsFailDuringEtcdOutage(t *testing.T) {
	withDirectory(t, map[string]string{"n1": etcd.StateReady}, func(t *testing.T, l *livenesstest.Node, d *Directory) {
		l.Store.With(func() { l.Store.Cut = false })
		five := l.Own(t, 5)
		l.CutEtcd(true)
		start := time.Now()
		if _, _, err := d.Session(context.Background(), 7, ownership.Urgent); !errors.Is(err, claims.ErrEtcdUnreachable) {
			t.Errorf("got %v", err)
		}
		if elapsed := time.Since(start); elapsed < l.Timing.Failover()-l.Timing.Renew || elapsed > l.Timing.Failover()+l.Timing.Poll {
			t.Errorf("waited %v", elapsed)
		}
		start = time.Now()
		_, _, err := d.Session(context.Background(), 7, ownership.Urgent)
		if !errors.Is(err, claims.ErrEtcdUnreachable) || time.Since(start) > 0 {
			t.Errorf("the next one: %v after %v", err, time.Since(start))
		}
		d.checkFailFast(t, "riding", "cannot renew its etcd lease")
		d.checkFailFast(t, "riding", context.DeadlineExceeded.Error())
		if at := d.Locate(8); at.PlacementMine || at.Placement != "" {
			t.Errorf("account without an owner: %+v", at)
		}
		if _, _, err := d.Session(context.Background(), 5, ownership.Urgent); err != nil || !five.Runs() || !d.Locate(5).Mine {
			t.Errorf("running account: %v, runs %v, %+v", err, five.Runs(), d.Locate(5))
		}
		l.CutEtcd(false)
		time.Sleep(2 * l.Timing.Renew)
		if _, _, err := d.Session(context.Background(), 7, ownership.Urgent); err != nil || d.FailFast() != nil {
			t.Errorf("after etcd is back: %v, fail fast %v", err, d.FailFast())
		}
	})
}

// A session ended because another node took over its account. Its key can't be deleted while etcd is unreachable, but callers need
// not wait for that.
func TestTakeoverWhileEtcdIsUnreachable(t *testing.T) {
	withDirectory(t, bothReady(), func(t *testing.T, l *livenesstest.Node, d *Directory) {
		l.Store.With(func() { l.Store.Cut = false })
		five := l.Own(t, 5)
		l.CutEtcd(true)
		time.Sleep(l.Timing.TTL)
		l.Store.With(func() { delete(l.Store.Owned, 5) })
		<-five.Done
		synctest.Wait()
		if at := d.Locate(5); !l.Keeper.Manages(5) || at.Mine || at.Owner != "" || at.PlacementMine || at.Placement != "n2" {
			t.Errorf("kept %v, %+v", l.Keeper.Manages(5), at)
		}
		l.CutEtcd(false)
		time.Sleep(2 * l.Timing.Renew)
		if l.Keeper.Manages(5) || l.Keys.HasKey(5) {
			t.Error("the key was not deleted")
		}
	})
}

func TestRequestsFailFastIfNoNodeIsReady(t *testing.T) {
	states := map[string]string{"n1": etcd.StateResting, "n2": etcd.StateDrained}
	withDirectory(t, states, func(t *testing.T, l *livenesstest.Node, d *Directory) {
		d.checkFailFast(t, "at first", "")
		time.Sleep(l.Timing.Failover())
		d.checkFailFast(t, "after the time of a failover", errNoReadyNode.Error())
		l.Keeper.SetRejection(liveness.ErrFlapping)
		d.checkFailFast(t, "with a local reason", liveness.ErrFlapping.Error())
		d.Records.(*fakeMembers).states["n2"] = etcd.StateReady
		d.Placement.rebuild()
		d.checkFailFast(t, "one node is ready", "")
	})
}

// A node that can't reach the others because of its TLS settings immediately rejects requests that it would have to
// forward.
func TestTLSMismatchFailsFast(t *testing.T) {
	withDirectory(t, bothReady(), func(t *testing.T, l *livenesstest.Node, d *Directory) {
		d.checkFailFast(t, "before", "")
		l.Keeper.SetRejection(fmt.Errorf("%w: %w (n1: require; n2: none)", liveness.ErrBarred, liveness.ErrPeerTLS))
		if err := d.FailFast(); !errors.Is(err, liveness.ErrPeerTLS) || strings.Contains(err.Error(), "n2") {
			t.Errorf("got %v", err)
		}
	})
}

// A request that would exceed the limit of unpaired accounts fails immediately.
func TestUnpairedLimitFailsRequestsImmediately(t *testing.T) {
	livenesstest.WithLimits(t, 0, 1, func(t *testing.T, l *livenesstest.Node) {
		d := directoryOf(l, bothReady())
		l.Own(t, 1)
		start := time.Now()
		_, _, err := d.Session(t.Context(), 2, ownership.Urgent)
		var unavailable *account.UnavailableError
		if !errors.As(err, &unavailable) || unavailable.Code != codes.TooManyUnpaired || unavailable.RetryAfter <= 0 || time.Since(start) > 0 {
			t.Errorf("%v after %v", err, time.Since(start))
		}
	})
}

// If the store or etcd prevents acquisition, requests fail immediately with a Retry-After.
func TestFailedAcquisitionFailsRequestsImmediately(t *testing.T) {
	for code, cause := range map[*codes.Code]error{
		codes.StoreUnavailable: fmt.Errorf("%w: read-only", account.ErrStoreUnavailable), codes.EtcdRefuses: ownership.ErrRefused,
	} {
		withDirectory(t, map[string]string{"n1": etcd.StateReady}, func(t *testing.T, l *livenesstest.Node, d *Directory) {
			l.Keys.SetCreateError(cause)
			start := time.Now()
			_, _, err := d.Session(t.Context(), 51, ownership.Urgent)
			var unavailable *account.UnavailableError
			if !errors.As(err, &unavailable) || unavailable.Code != code || unavailable.RetryAfter <= 0 || time.Since(start) > 0 {
				t.Errorf("%s: %v after %v", code.Name, err, time.Since(start))
			}
		})
	}
}
