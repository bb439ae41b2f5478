package takeover

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/lib/lograte"
	"session-manager/node/ownership"
	"session-manager/ring/gossip"
)

// Grace is the period in which no node takes over from one that has lost its lease but is alive (rule 7). Such a node runs on the
// store's word and will soon have a new lease. Without the grace period, an outage of etcd would move most sessions for no reason,
// to the nodes that reconnect first.
//
// Grace applies to every node that wants to acquire an account, and tells routers which node to ask meanwhile. A planned move isn't
// delayed, because the owner deletes the key itself.
type Grace struct {
	Node    string
	Timing  ownership.Timing
	Gossip  interface{ Alive() []gossip.Member }
	Records Formers
	Ends    interface{ SawEnd(incarnation string) bool }
	Store   interface {
		Riders(ctx context.Context, fresh time.Duration) (map[string]bool, error)
	}
	Log      *slog.Logger
	throttle lograte.Lines

	riders atomic.Pointer[map[string]bool] // incarnations with a fresh note at the last Look
}

// Formers is the part of etcd's view that Grace needs.
type Formers interface {
	Former(c ownership.Cliente) (etcd.Former, bool)
	AnyFormer() bool
	Member(name string) (etcd.Member, bool)
}

// Binds reports whether the account's last owner is in its grace period, and returns that node, which can still be asked for the
// account.
func (g *Grace) Binds(c ownership.Cliente) (etcd.Member, bool) {
	f, ok := g.Records.Former(c)
	last := f.Member
	if !ok || last.Name == g.Node || last.Incarnation != f.Owner.Process.Incarnation {
		return etcd.Member{}, false
	}
	if time.Since(f.Gone) >= g.Timing.Grace && !g.rides(last.Incarnation) {
		return etcd.Member{}, false
	}
	if !g.alive(last.Name) || g.Ends.SawEnd(last.Incarnation) {
		return etcd.Member{}, false
	}
	if m, stands := g.Records.Member(last.Name); stands && m.Incarnation != last.Incarnation {
		return etcd.Member{}, false // the node has restarted
	}
	return last, true
}

func (g *Grace) rides(incarnation string) bool {
	riders := g.riders.Load()
	return riders != nil && (*riders)[incarnation]
}

func (g *Grace) alive(name string) bool {
	for _, m := range g.Gossip.Alive() {
		if m.Name == name {
			return true
		}
	}
	return false
}

// Look reads from the store which nodes run on its word. It skips that if no account has a former owner in grace, and reports
// whether any does.
func (g *Grace) Look(ctx context.Context) bool {
	if !g.Records.AnyFormer() {
		g.riders.Store(nil)
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, g.Timing.PollTimeout)
	defer cancel()
	riders, err := g.Store.Riders(ctx, g.Timing.Vouch)
	if err != nil {
		g.throttle.Log(g.Log, slog.LevelWarn, "the store does not say which nodes ride on its word", err)
		riders = nil // a node that the store doesn't vouch for stops by itself
	}
	g.riders.Store(&riders)
	return true
}
