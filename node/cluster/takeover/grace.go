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

// Grace is the period in which no node takes over from one that has lost its lease but is alive (rule 7). Such a node
// runs on heartbeats and will soon have a new lease. Without the grace period, an outage of etcd would needlessly move
// most sessions to the nodes that reconnect first.
//
// Grace applies to every node that wants to acquire an account, and determines where requests go meanwhile. A planned
// move isn't delayed, because the owner deletes the key itself.
type Grace struct {
	Node    string
	Timing  ownership.Timing
	Gossip  interface{ Alive() []gossip.Member }
	Records FormerOwners
	Exits   interface{ SawExit(incarnation string) bool }
	Store   interface {
		RunningOnHeartbeats(ctx context.Context, fresh time.Duration) (map[string]bool, error)
	}
	Log      *slog.Logger
	throttle lograte.Limiter

	heartbeats atomic.Pointer[map[string]bool] // incarnations with a fresh heartbeat at the last Refresh
}

// FormerOwners is the part of etcd's view that Grace needs.
type FormerOwners interface {
	Former(c ownership.Cliente) (etcd.Former, bool)
	AnyFormer() bool
	Member(name string) (etcd.Member, bool)
}

// Applies reports whether the account's last owner is in its grace period. If so, it returns that node, to which
// requests are still forwarded.
func (g *Grace) Applies(c ownership.Cliente) (etcd.Member, bool) {
	f, ok := g.Records.Former(c)
	last := f.Member
	if !ok || last.Name == g.Node || last.Incarnation != f.Owner.Process.Incarnation {
		return etcd.Member{}, false
	}
	if time.Since(f.Gone) >= g.Timing.Grace && !g.hasHeartbeat(last.Incarnation) {
		return etcd.Member{}, false
	}
	if !g.alive(last.Name) || g.Exits.SawExit(last.Incarnation) {
		return etcd.Member{}, false
	}
	if m, exists := g.Records.Member(last.Name); exists && m.Incarnation != last.Incarnation {
		return etcd.Member{}, false // the node has restarted
	}
	return last, true
}

func (g *Grace) hasHeartbeat(incarnation string) bool {
	heartbeats := g.heartbeats.Load()
	return heartbeats != nil && (*heartbeats)[incarnation]
}

func (g *Grace) alive(name string) bool {
	for _, m := range g.Gossip.Alive() {
		if m.Name == name {
			return true
		}
	}
	return false
}

// Refresh reads from the store which nodes run on heartbeats. It reports whether any account has a former owner, and
// skips the read if none does.
func (g *Grace) Refresh(ctx context.Context) bool {
	if !g.Records.AnyFormer() {
		g.heartbeats.Store(nil)
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, g.Timing.PollTimeout)
	defer cancel()
	heartbeats, err := g.Store.RunningOnHeartbeats(ctx, g.Timing.Vouch)
	if err != nil {
		g.throttle.Log(g.Log, slog.LevelWarn, "reading heartbeats from the database failed", err)
		heartbeats = nil // a node that the store doesn't vouch for stops its own sessions
	}
	g.heartbeats.Store(&heartbeats)
	return true
}
