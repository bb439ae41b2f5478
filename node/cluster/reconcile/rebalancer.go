package reconcile

import (
	"context"
	"log/slog"
	"maps"
	"time"

	"session-manager/node/account"
	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness"
	"session-manager/node/cluster/placement"
	"session-manager/node/lib/tick"
	"session-manager/node/ownership"
)

// Rebalancer hands over accounts that should run at another node. It applies an operator's moves and drains
// immediately. Moves that follow from the ring are slow, start with idle accounts, and happen only while the cluster is
// stable. A changed ring never cuts a session off: the session is closed cleanly, and the next owner starts it when its
// watch reports the deleted key. A node that is cut off hands over all its accounts, like a drained one.
type Rebalancer struct {
	Timing     ownership.Timing
	Schedule   tick.Schedule
	Node       string
	Rate       int        // accounts moved per second; 0: none
	DrainRate  func() int // accounts released per second at an operator's request
	CutOffRate func() int // the same for a node whose accounts don't work, or can't be reached
	Keeper     *claims.Keeper
	Leaser     *liveness.Leaser
	Placement  *placement.Placement
	Records    interface {
		Changed() <-chan struct{}
		Synced() bool
		Drained(node string) bool
		Targets() map[ownership.Cliente]string
	}
	Log     *slog.Logger
	Metrics *Metrics

	balanced time.Time // when a search last found no misplaced account; zero if this node's share may have changed since
}

// Run hands accounts over until ctx ends.
func (r *Rebalancer) Run(ctx context.Context) {
	tick := time.NewTimer(r.Timing.Renew)
	defer tick.Stop()
	ring, since := r.Placement.Ring(), time.Now() // time of the last change of the ring
	var targets map[ownership.Cliente]string
	var count int
	for {
		tick.Reset(r.Schedule.Within(r.Timing.Renew))
		changed := r.Records.Changed()
		// Most changes of the view concern other nodes' keys, and don't justify another search of this node's accounts.
		if t, n := r.Records.Targets(), r.Keeper.Count(); n != count || !maps.Equal(t, targets) {
			targets, count, r.balanced = t, n, time.Time{}
		}
		r.applyDirectives(ctx, targets)
		if current := r.Placement.Ring(); current != ring {
			ring, since, r.balanced = current, time.Now(), time.Time{}
		}
		if r.handOverIfCutOff(ctx) {
			since = time.Now() // the ring changes when this node is back
		}
		if time.Since(since) >= r.Timing.RingSettle && !r.rebalance(ctx) {
			since = time.Now() // no node took the account: wait before the next move
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-tick.C:
		}
	}
}

// applyDirectives applies the operator's drains and moves. It also drains a node with a TLS mismatch.
func (r *Rebalancer) applyDirectives(ctx context.Context, targets map[ownership.Cliente]string) {
	if drain := r.Records.Drained(r.Node); r.Leaser.SetDrained(ctx, drain) && drain {
		r.Log.Info("draining at operator's request", "node", r.Node)
		r.Keeper.Drain(ctx, r.DrainRate())
		return
	}
	if r.Leaser.HasTLSMismatch() && r.Keeper.Count() > 0 {
		r.Keeper.Drain(ctx, r.CutOffRate())
		return
	}
	for c := range targets {
		to, ok := r.Placement.Pinned(c)
		if _, runs := r.Keeper.Owned(c); runs && ok && to != r.Node {
			r.handOver(ctx, c, to)
		}
	}
}

// handOverIfCutOff hands over this node's accounts if it is cut off and another node can take them. It reports whether
// the node is cut off. An account that is READY through its own proxy stays if only WhatsApp is unreachable.
func (r *Rebalancer) handOverIfCutOff(ctx context.Context) bool {
	r.Leaser.Assess(ctx)
	if !r.Leaser.Verdict().IsCutOff {
		return false
	}
	released := r.Keeper.HandOver(ctx, r.CutOffRate(), func(s claims.Session) bool {
		verdict := r.Leaser.Verdict() // may have changed since the last move
		staysOnline := verdict.Lacks == etcd.LacksWhatsApp && s != nil && s.HasOwnProxy() && s.Snapshot().State == account.Ready
		return verdict.IsCutOff && len(verdict.Targets) > 0 && r.isVouchedFor() && !staysOnline
	})
	if released > 0 {
		r.Log.Info("handed over accounts because this node is cut off", "node", r.Node, "clientes", released)
		r.Metrics.moved.Add(float64(released))
	}
	return true
}

// rebalance hands over up to one second's worth of misplaced accounts. It returns false if no node took over one of
// them. A search scans all of this node's accounts, so one that found nothing isn't repeated for Timing.Sweep.
func (r *Rebalancer) rebalance(ctx context.Context) bool {
	if r.Rate == 0 || time.Since(r.balanced) < r.Timing.Sweep || !r.isStable() {
		return true
	}
	pace := time.NewTicker(time.Second / time.Duration(r.Rate))
	defer pace.Stop()
	for range r.Rate {
		c, to, ok := r.misplaced()
		if !ok {
			r.balanced = time.Now()
			return true
		}
		if !r.handOver(ctx, c, to) {
			return false
		}
		select {
		case <-ctx.Done():
			return true
		case <-pace.C:
		}
	}
	return true
}

// isStable reports whether the cluster is stable enough for a move.
func (r *Rebalancer) isStable() bool {
	return r.isVouchedFor() && r.Keeper.Queued() == 0
}

// isVouchedFor reports whether etcd vouches for this node, and the view of the others is current.
func (r *Rebalancer) isVouchedFor() bool {
	lease := r.Keeper.Lease()
	return lease != nil && !lease.OnHeartbeats(time.Now()) && r.Records.Synced()
}

// misplaced returns the least recently used account that should run at another node. It skips accounts that are not READY, because
// a user may be scanning their QR code.
func (r *Rebalancer) misplaced() (c ownership.Cliente, to string, ok bool) {
	for _, c := range r.Keeper.LeastRecentlyUsed() {
		to, ok := r.Placement.MoveTarget(c, r.Node)
		if !ok {
			continue
		}
		if s, runs := r.Keeper.Peek(c); runs && s.Snapshot().State == account.Ready {
			return c, to, true
		}
	}
	return 0, "", false
}

// handOver releases an account and reports whether another node has taken it within Timing.Sweep.
func (r *Rebalancer) handOver(ctx context.Context, c ownership.Cliente, to string) bool {
	start := time.Now()
	token, _ := r.Keeper.Owned(c)
	gone := r.Keeper.Release(c, ownership.ErrHandedOver)
	if gone == nil {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, r.Timing.Sweep)
	defer cancel()
	select {
	case <-gone:
	case <-ctx.Done():
		return false
	}
	for {
		changed := r.Records.Changed()
		if owner, ok := r.Placement.Records.Owner(c); ok && owner.Revision != token.Revision {
			if owner.Process.Node == r.Node {
				r.Log.Info("handover failed: account came back to this node", "cliente", c, "node", r.Node, "to", to)
				return false
			}
			r.Log.Info("account handed over", "cliente", c, "node", r.Node, "to", owner.Process.Node,
				"took", time.Since(start).Round(time.Millisecond).String())
			r.Metrics.moved.Inc()
			return true
		}
		select {
		case <-changed:
		case <-ctx.Done():
			r.Log.Warn("account released for handover has no new owner yet", "cliente", c, "node", r.Node, "to", to)
			return false
		}
	}
}
