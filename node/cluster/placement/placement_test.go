package placement

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/codes"
	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
	"session-manager/ring/gossip"
)

// onlyAlive is a gossip in which only the given nodes are alive.
type onlyAlive struct {
	Membership
	names []string
}

func (h onlyAlive) Alive() (alive []gossip.Member) {
	for _, name := range h.names {
		alive = append(alive, gossip.Member{Name: name})
	}
	return alive
}

// A ring member is alive in gossip, has a key, and is ready. Any two of these are not enough.
func TestRule8RingMembers(t *testing.T) {
	f := &fakeMembers{states: map[string]string{
		"ready": etcd.StateReady, "silent": etcd.StateReady,
		"full": etcd.StateFull, "resting": etcd.StateResting, "draining": etcd.StateDraining, "drained": etcd.StateDrained,
	}}
	p := New(Config{
		Gossip:  onlyAlive{f, []string{"ready", "without a key", "full", "resting", "draining", "drained"}},
		Records: f, Targets: f, Changed: &notify.Change{}, Disconnect: func(string) {},
	})
	if members := p.RingMembers(); !slices.Equal(members, []string{"ready"}) {
		t.Errorf("ring members = %q, want only the ready node", members)
	}
}

// A request for another account at a full node fails immediately, and the node publishes that it is full.
func TestFullNodeRejectsAndPublishesItsState(t *testing.T) {
	livenesstest.WithLimits(t, 2, 0, func(t *testing.T, l *livenesstest.Node) {
		d := directoryOf(l, map[string]string{"n1": etcd.StateReady})
		changed := l.Keeper.CapacityChanged()
		l.Own(t, 1)
		l.Own(t, 2)
		start := time.Now()
		_, _, err := d.Session(t.Context(), 3, ownership.Urgent)
		var unavailable *account.UnavailableError
		if !errors.As(err, &unavailable) || unavailable.Code != codes.NodeFull || unavailable.RetryAfter <= 0 || time.Since(start) > 0 {
			t.Errorf("%v after %v", err, time.Since(start))
		}
		select {
		case <-changed: // this makes the reconciler publish it
		default:
			t.Error("no signal that the node is full")
		}
		l.Publish(t.Context())
		if m, _, _ := l.Etcd.Member(t.Context(), "n1"); m.State != etcd.StateFull {
			t.Errorf("published state = %q, want full", m.State)
		}
		<-l.Keeper.Release(1, ownership.ErrReleased)
		l.Publish(t.Context())
		if m, _, _ := l.Etcd.Member(t.Context(), "n1"); m.State != etcd.StateReady {
			t.Errorf("with room again: published state = %q, want ready", m.State)
		}
		if _, _, err := d.Session(context.Background(), 3, ownership.Urgent); err != nil {
			t.Errorf("with room again: %v", err)
		}
	})
}

// New accounts aren't placed at a full node. The accounts that it has stay, and none are handed over to it.
func TestFullNodeGetsNoNewAccounts(t *testing.T) {
	f := &fakeMembers{states: map[string]string{"n1": etcd.StateReady, "n2": etcd.StateReady}}
	p := f.placement(&notify.Change{})
	var here []ownership.Cliente // accounts that belong to n1
	for c := range ownership.Cliente(50) {
		if at, _ := p.Of(c); at == "n1" {
			here = append(here, c)
		}
	}
	if len(here) == 0 {
		t.Fatal("a ring that places nothing at n1 proves nothing")
	}
	f.states["n1"] = etcd.StateFull
	p.rebuild()
	for _, c := range here {
		if at, _ := p.Of(c); at != "n2" {
			t.Errorf("%d is placed at %q", c, at)
		}
		for _, runs := range []string{"n1", "n2"} {
			if to, ok := p.MoveTarget(c, runs); ok {
				t.Errorf("%d is handed over from %s to %s", c, runs, to)
			}
		}
	}
	f.states["n2"] = etcd.StateFull
	p.rebuild()
	if at, _ := p.Of(here[0]); at != "n1" || p.EmptyFor() != 0 {
		t.Errorf("all nodes full: placed at %q, want its home n1", at)
	}
	if to, ok := p.MoveTarget(here[0], "n2"); ok {
		t.Errorf("handed over to %s, which is full", to)
	}
	f.states["n1"] = etcd.StateReady
	p.rebuild()
	if to, _ := p.MoveTarget(here[0], "n2"); to != "n1" {
		t.Errorf("with room at its home: moves to %q, want n1", to)
	}
}

// In an outage for most nodes, those that lack something stay on the ring, but no running account is handed over to them.
func TestRule8NothingMovesToDisconnectedNode(t *testing.T) {
	f := &fakeMembers{states: bothReady()}
	p := f.placement(&notify.Change{})
	moves := func() (n int) {
		for c := range ownership.Cliente(50) {
			if _, ok := p.MoveTarget(c, "n1"); ok {
				n++
			}
		}
		return n
	}
	if moves() == 0 {
		t.Fatal("a ring that places nothing at n2 proves nothing")
	}
	f.lacks = map[string]etcd.Lack{"n2": etcd.LacksWhatsApp}
	if n := moves(); n != 0 {
		t.Errorf("%d accounts are handed over to a node that doesn't reach WhatsApp", n)
	}
}
