package reconcile

import (
	"context"
	"errors"
	"testing"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness/livenesstest"
)

// TestFaultB6NeedsRow: a node of the previous release needs the rows. A node that runs on the store's word may need them, because
// its release is unknown.
func TestFaultB6NeedsRow(t *testing.T) {
	away := errors.New("store is away")
	is := etcd.Member{Name: "n1", Incarnation: "i1", Wire: 1}
	for name, c := range map[string]struct {
		members []etcd.Member
		riders  map[string]bool
		err     error
		want    bool
	}{
		"this release alone":          {[]etcd.Member{is}, nil, nil, false},
		"one of the release before":   {[]etcd.Member{is, {Name: "n2", Incarnation: "i2"}}, nil, nil, true},
		"somebody rides":              {[]etcd.Member{is}, map[string]bool{"i2": true}, nil, true},
		"one rode until a moment ago": {[]etcd.Member{is}, map[string]bool{"i1": true}, nil, false},
		"the store does not say":      {[]etcd.Member{is}, nil, away, true},
	} {
		p := Pairing{
			Members: func() []etcd.Member { return c.members },
			Riders:  func(context.Context, time.Duration) (map[string]bool, error) { return c.riders, c.err },
		}
		if got, err := p.NeedsRow(t.Context()); got != c.want || !errors.Is(err, c.err) {
			t.Errorf("%s: %v, %v", name, got, err)
		}
	}
}

// TestFaultB6BesideTheReleaseBefore: Retention deletes no row that a node of the previous release may be about to pair.
func TestFaultB6BesideTheReleaseBefore(t *testing.T) {
	withRetention(t, time.Hour, func(t *testing.T, _ *livenesstest.Node, _ *Retention, f *fakeStore, _ func() string) {
		f.with(func() { f.needed = true })
		time.Sleep(2 * cleanInterval)
		f.with(func() {
			if len(f.forsaken) != 0 || f.notes != 0 {
				t.Errorf("forsaken: %v; %d notes left", f.forsaken, f.notes)
			}
		})
	})
}
