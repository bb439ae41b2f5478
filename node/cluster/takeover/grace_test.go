package takeover

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/ownership"
	"session-manager/ring/gossip"
)

var errUnavailable = errors.New("away")

// fakeCluster plays all that Grace depends on: etcd's view, gossip, the failure detector and the store.
type fakeCluster struct {
	former  etcd.Former
	members map[string]etcd.Member
	alive   []gossip.Member
	ended   bool
	riders  map[string]bool
	err     error
}

func (f *fakeCluster) Former(c ownership.Cliente) (etcd.Former, bool) { return f.former, c == 5 }
func (f *fakeCluster) AnyFormer() bool                                { return f.former.Gone != time.Time{} }
func (f *fakeCluster) Member(name string) (etcd.Member, bool)         { m, ok := f.members[name]; return m, ok }
func (f *fakeCluster) Alive() []gossip.Member                         { return f.alive }
func (f *fakeCluster) SawEnd(string) bool                             { return f.ended }
func (f *fakeCluster) Riders(context.Context, time.Duration) (map[string]bool, error) {
	return f.riders, f.err
}

// Rule 7: which former owners have a grace period, and for how long.
func TestRule7Grace(t *testing.T) {
	timing := ownership.DefaultTiming()
	for name, c := range map[string]struct {
		change func(f *fakeCluster)
		binds  bool
	}{
		"its lease ended a moment ago": {func(*fakeCluster) {}, true},
		"it is dead to gossip":         {func(f *fakeCluster) { f.alive = nil }, false},
		"its process was seen to end":  {func(f *fakeCluster) { f.ended = true }, false},
		"it has a lease again": {func(f *fakeCluster) {
			f.members["n2"] = etcd.Member{Name: "n2", Incarnation: "i2"}
		}, true},
		"its node runs another process": {func(f *fakeCluster) {
			f.members["n2"] = etcd.Member{Name: "n2", Incarnation: "i3"}
		}, false},
		"longer ago":                    {func(f *fakeCluster) { f.former.Gone = f.former.Gone.Add(-timing.Grace) }, false},
		"longer ago, with a fresh note": {func(f *fakeCluster) { f.former.Gone = f.former.Gone.Add(-timing.Grace); f.riders["i2"] = true }, true},
		"longer ago, and the store does not answer": {func(f *fakeCluster) {
			f.former.Gone, f.riders["i2"], f.err = f.former.Gone.Add(-timing.Grace), true, errUnavailable
		}, false},
		"it is this node":       {func(f *fakeCluster) { f.former.Member.Name = "n1" }, false},
		"its record is unknown": {func(f *fakeCluster) { f.former.Member = etcd.Member{} }, false},
	} {
		last := etcd.Member{Name: "n2", Incarnation: "i2", Address: "there"}
		f := &fakeCluster{
			former:  etcd.Former{Owner: etcd.Owner{Process: ownership.Process{Node: "n2", Incarnation: "i2"}}, Member: last, Gone: time.Now()},
			members: make(map[string]etcd.Member), alive: []gossip.Member{{Name: "n1"}, {Name: "n2"}}, riders: make(map[string]bool),
		}
		c.change(f)
		g := &Grace{Node: "n1", Timing: timing, Gossip: f, Records: f, Ends: f, Store: f, Log: slog.New(slog.DiscardHandler)}
		if !g.Look(context.Background()) {
			t.Errorf("%s: nobody to look for", name)
		}
		m, binds := g.Binds(5)
		if binds != c.binds || binds && m != last {
			t.Errorf("%s: binds %v to %+v, want %v", name, binds, m, c.binds)
		}
		if _, binds := g.Binds(6); binds {
			t.Errorf("%s: binds a cliente that nobody owned", name)
		}
	}
	if (&Grace{Records: &fakeCluster{}}).Look(context.Background()) {
		t.Error("looks for nobody")
	}
}
