package reconcile

import (
	"context"
	"log/slog"
	"time"

	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/placement"
	"session-manager/node/cluster/takeover"
	"session-manager/node/lib/lograte"
	"session-manager/node/lib/notify"
	"session-manager/node/lib/tick"
	"session-manager/node/ownership"
)

// Store is the part of the store that the reconciler needs. Its method returns the accounts that should run.
type Store interface {
	NeedingOwner(ctx context.Context, of ...ownership.Cliente) ([]ownership.Cliente, error)
}

// Reconciler starts accounts that should run here and don't: every Timing.Sweep, and soon after an owner or a node has gone (rule
// 10). It also cleans up (rule 6) this node's strays, which are keys without a session, and orphans, which are sessions without a
// key.
type Reconciler struct {
	Timing      ownership.Timing
	Schedule    tick.Schedule // of regular sweeps
	Node        string
	Keeper      *claims.Keeper
	Placement   *placement.Placement
	Records     placement.Records
	Events      <-chan etcd.Event
	Store       Store
	Grace       *takeover.Grace
	Exits       interface{ Changed() <-chan struct{} } // signals exits of other processes, from the failure detector
	Changed     *notify.Change                         // signaled when routes may have changed
	Synced      func() bool                            // reports whether Records is current
	VerifyLease func()                                 // makes the leaser check whether the lease has ended
	Recheck     func(ctx context.Context)              // checks that etcd and the store belong together (rule 1)
	Publish     func(ctx context.Context)              // publishes this node's state, which may change with time alone
	// Backlog returns the unpaired accounts with undelivered events. MarkDeliveryOnly makes the account's next session
	// only deliver them. Both may be nil.
	Backlog          func(ctx context.Context) ([]ownership.Cliente, error)
	MarkDeliveryOnly func(c ownership.Cliente)
	// PendingDeletion returns the deleted accounts whose data isn't completely erased yet. It may be nil.
	PendingDeletion func(ctx context.Context) ([]ownership.Cliente, error)
	Metrics         *Metrics
	Log             *slog.Logger
	throttle        lograte.Limiter

	lastBacklog  time.Time                       // time of the last call of Backlog
	maybeStrays  map[ownership.Cliente]int64     // keys without a session at the last check, by revision
	maybeOrphans map[ownership.Cliente]int64     // sessions without a key at the last check, by revision
	deletionSeen map[ownership.Cliente]time.Time // when PendingDeletion first returned each account
}

// Run reconciles until ctx ends. Work that is due comes before the next event, because many events may arrive together,
// and each may wait for the store. After a check for strays and orphans has found nothing, checks pause until a key or
// an entry of the keeper changes, or until the next sweep.
func (r *Reconciler) Run(ctx context.Context) {
	sweep, check := time.Now(), time.Now().Add(r.Timing.OrphanCheck) // when the next ones are due
	soon := false                                                    // the next sweep was triggered by an event
	var settled <-chan struct{}                                      // not nil while checks are paused
	exits, capacity := r.Exits.Changed(), r.Keeper.CapacityChanged()
	due := time.NewTimer(0)
	defer due.Stop()
	for ctx.Err() == nil {
		now := time.Now()
		switch {
		case isClosed(exits): // the owner that we waited for won't come back
			exits = r.Exits.Changed()
			r.Changed.Broadcast()
			soon, sweep = true, now.Add(r.Timing.SweepDebounce)
		case isClosed(capacity): // accounts may be waiting for capacity, and the other nodes must learn this node's new state
			capacity = r.Keeper.CapacityChanged()
			soon, sweep = true, now.Add(r.Timing.SweepDebounce)
		case isClosed(settled):
			settled = nil
		case settled == nil && !now.Before(check):
			check, settled = now.Add(r.Timing.OrphanCheck), r.check()
		case !now.Before(sweep):
			if !soon {
				r.Recheck(ctx)
			}
			soon, settled = false, nil
			r.Publish(ctx)
			r.Keeper.ReleaseIdleUnpaired(time.Now())
			inGrace := r.Grace.Refresh(ctx)
			r.sweep(ctx)
			if inGrace {
				sweep = time.Now().Add(r.Timing.Poll) // the former owner may return or exit
			} else {
				sweep = time.Now().Add(r.Schedule.Within(r.Timing.Sweep))
			}
		default:
			wait := sweep.Sub(now)
			if settled == nil {
				wait = min(wait, check.Sub(now))
			}
			due.Reset(wait)
			select {
			case <-ctx.Done():
			case <-exits:
			case <-capacity:
			case <-settled:
			case <-due.C:
			case e := <-r.Events:
				settled = nil
				if r.handle(ctx, e) && !soon {
					soon, sweep = true, time.Now().Add(r.Timing.SweepDebounce)
				}
			}
		}
	}
}

// handle reacts to an event. It reports whether a sweep should follow soon.
func (r *Reconciler) handle(ctx context.Context, e etcd.Event) (sweep bool) {
	switch {
	case e.Kind == etcd.OwnerGone && !e.WithMember:
		r.Keeper.KeyGone(e.Cliente, e.Owner.Revision)
		r.handedOver(ctx, e.Cliente)
		return false
	case e.Kind == etcd.MemberGone && e.Member.Name == r.Node:
		r.VerifyLease() // the lease may be gone with all its keys; the leaser checks that
	}
	return e.Kind != etcd.OwnerSet
}

func isClosed(changed <-chan struct{}) bool {
	select {
	case <-changed:
		return true
	default:
		return false
	}
}

func (r *Reconciler) sweep(ctx context.Context) {
	if r.Keeper.Lease() == nil {
		r.Metrics.unowned.Set(0) // only nodes with a lease report this
		return
	}
	ctx, cancel := context.WithTimeout(ctx, r.Timing.Sweep)
	defer cancel()
	r.restore(ctx)
	if r.PendingDeletion != nil {
		r.resumeDeletions(ctx, time.Now())
	}
	if r.Backlog != nil && time.Since(r.lastBacklog) >= backlogInterval {
		r.lastBacklog = time.Now()
		r.startDeliveryOnly(ctx)
	}
}

// resumeDeletions acquires deleted accounts whose owner died before it could erase them. A healthy owner erases its
// account within moments, so resumeDeletions first waits for one sweep interval. Otherwise the next owner would find no
// data and create the account again.
func (r *Reconciler) resumeDeletions(ctx context.Context, now time.Time) {
	clientes, err := r.PendingDeletion(ctx)
	if err != nil {
		r.throttle.Log(r.Log, slog.LevelWarn, "listing accounts pending deletion failed; retrying", err)
		return
	}
	since := make(map[ownership.Cliente]time.Time, len(clientes))
	for _, c := range clientes {
		since[c] = now
		if seen, ok := r.deletionSeen[c]; ok {
			since[c] = seen
		}
		if now.Sub(since[c]) >= r.Timing.Sweep-r.Schedule.Every && r.shouldStart(c) {
			r.Keeper.Restore(c)
		}
	}
	r.deletionSeen = since
}

// backlogInterval is the interval between calls of Backlog. No request depends on it, and each account costs a query of
// its own.
const backlogInterval = time.Minute

// startDeliveryOnly acquires accounts that need an owner only to deliver their remaining events.
func (r *Reconciler) startDeliveryOnly(ctx context.Context) {
	clientes, err := r.Backlog(ctx)
	if err != nil {
		r.throttle.Log(r.Log, slog.LevelWarn, "listing accounts with undelivered events failed; retrying", err)
		return
	}
	for _, c := range clientes {
		if r.shouldStart(c) {
			r.MarkDeliveryOnly(c)
			r.Keeper.Restore(c)
		}
	}
}

// handedOver starts an account that its owner has just released, without waiting for the next sweep, since requests may be waiting
// for it. If it can't be taken now, a later sweep does it.
func (r *Reconciler) handedOver(ctx context.Context, c ownership.Cliente) {
	if node, ok := r.Placement.Of(c); !ok || node != r.Node || r.Keeper.Lease() == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, r.Timing.Renew)
	defer cancel()
	r.restore(ctx, c)
}

// restore starts accounts that should run, have no owner, and are placed here. Without arguments it considers all accounts.
func (r *Reconciler) restore(ctx context.Context, of ...ownership.Cliente) {
	clientes, err := r.Store.NeedingOwner(ctx, of...)
	if err != nil {
		r.throttle.Log(r.Log, slog.LevelWarn, "listing accounts that should run failed; retrying", err)
		return
	}
	unowned := 0
	var halted []ownership.Cliente
	for _, c := range clientes {
		if s, here := r.Keeper.Peek(c); here && s.Halted() {
			halted = append(halted, c)
		}
		if _, owned := r.Records.Owner(c); !owned {
			unowned++
		}
		if r.shouldStart(c) {
			r.Keeper.Restore(c)
		}
	}
	if len(of) == 0 {
		r.Metrics.unowned.Set(float64(unowned))
	}
	if len(halted) > 0 {
		r.restartHalted(ctx, halted)
	}
}

// restartHalted releases accounts that are stopped here but should run, because an import has stored them since. Their
// next owner loads them again. It queries the store a second time, because an account may have been stopped after the
// first query.
func (r *Reconciler) restartHalted(ctx context.Context, halted []ownership.Cliente) {
	clientes, err := r.Store.NeedingOwner(ctx, halted...)
	if err != nil {
		return // the next sweep retries
	}
	for _, c := range clientes {
		r.Keeper.Release(c, ownership.ErrReleased)
	}
}

// shouldStart reports whether the account has no owner, is placed here, and isn't in its former owner's grace period.
func (r *Reconciler) shouldStart(c ownership.Cliente) bool {
	if _, owned := r.Records.Owner(c); owned {
		return false
	}
	if node, ok := r.Placement.Of(c); !ok || node != r.Node {
		return false
	}
	_, inGrace := r.Grace.Applies(c)
	return !inGrace
}
