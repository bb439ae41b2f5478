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

// fakeCluster implements all dependencies of Grace: etcd's view, gossip, the failure detector and the store.
type fakeCluster struct {
	former     etcd.Former
	members    map[string]etcd.Member
	alive      []gossip.Member
	ended      bool
	heartbeats map[string]bool
	err        error
}

func (f *fakeCluster) Former(c ownership.Cliente) (etcd.Former, bool) { return f.former, c == 5 }
func (f *fakeCluster) AnyFormer() bool                                { return f.former.Gone != time.Time{} }
func (f *fakeCluster) Member(name string) (etcd.Member, bool)         { m, ok := f.members[name]; return m, ok }
func (f *fakeCluster) Alive() []gossip.Member                         { return f.alive }
func (f *fakeCluster) SawExit(string) bool                            { return f.ended }
func (f *fakeCluster) RunningOnHeartbeats(context.Context, time.Duration) (map[string]bool, error) {
	return f.heartbeats, f.err
}

// Rule 7: which former owners have a grace period, and for how long.
func TestRule7Grace(t *testing.T) {
	timing := ownership.DefaultTiming()
	for name, c := range map[string]struct {
		change  func(f *fakeCluster)
		applies bool
	}{
		"its lease ended a moment ago": {func(*fakeCluster) {}, true},
		"gossip reports it dead":       {func(f *fakeCluster) { f.alive = nil }, false},
		"its process was seen to end":  {func(f *fakeCluster) { f.ended = true }, false},
		"it has a lease again": {func(f *fakeCluster) {
			f.members["n2"] = etcd.Member{Name: "n2", Incarnation: "i2"}
		}, true},
		"its node runs another process": {func(f *fakeCluster) {
			f.members["n2"] = etcd.Member{Name: "n2", Incarnation: "i3"}
		}, false},
		"after Grace": {func(f *fakeCluster) { f.former.Gone = f.former.Gone.Add(-timing.Grace) }, false},
		"after Grace, fresh heartbeat": {func(f *fakeCluster) {
			f.former.Gone = f.former.Gone.Add(-timing.Grace)
			f.heartbeats["i2"] = true
		}, true},
		"after Grace, store unavailable": {func(f *fakeCluster) {
			f.former.Gone, f.heartbeats["i2"], f.err = f.former.Gone.Add(-timing.Grace), true, errUnavailable
		}, false},
		"it is this node":       {func(f *fakeCluster) { f.former.Member.Name = "n1" }, false},
		"its record is unknown": {func(f *fakeCluster) { f.former.Member = etcd.Member{} }, false},
	} {
		last := etcd.Member{Name: "n2", Incarnation: "i2", Address: "there"}
		f := &fakeCluster{
			former:  etcd.Former{Owner: etcd.Owner{Process: ownership.Process{Node: "n2", Incarnation: "i2"}}, Member: last, Gone: time.Now()},
			members: make(map[string]etcd.Member), alive: []gossip.Member{{Name: "n1"}, {Name: "n2"}}, heartbeats: make(map[string]bool),
		}
		c.change(f)
		g := &Grace{Node: "n1", Timing: timing, Gossip: f, Records: f, Exits: f, Store: f, Log: slog.New(slog.DiscardHandler)}
		if !g.Refresh(context.Background()) {
			t.Errorf("%s: no former owner was found", name)
		}
		m, applies := g.Applies(5)
		if applies != c.applies || applies && !m.Equal(last) {
			t.Errorf("%s: applies %v to %+v, want %v", name, applies, m, c.applies)
		}
		if _, applies := g.Applies(6); applies {
			t.Errorf("%s: grace applies to an account without a former owner", name)
		}
	}
	if (&Grace{Records: &fakeCluster{}}).Refresh(context.Background()) {
		t.Error("a former owner was found in an empty view")
	}
}
