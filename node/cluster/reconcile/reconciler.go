package reconcile

import (
	"context"
	"log/slog"
	"sync/atomic"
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

// Store is the part of the store that the reconciler needs. admin.Accounts implements it and documents the methods.
type Store interface {
	NeedingOwner(ctx context.Context, among []ownership.Cliente) ([]ownership.Cliente, error)
	ScanNeedingOwner(ctx context.Context, after ownership.Cliente, limit int) (needing []ownership.Cliente, next ownership.Cliente, err error)
	Changes(ctx context.Context, cursor string, limit int) (changed []ownership.Cliente, next string, err error)
}

// Reconciler starts accounts that should run here and don't: every Timing.Sweep, and soon after an owner or a node has gone (rule
// 10). It also cleans up (rule 6) this node's strays, which are keys without a session, and orphans, which are sessions without a
// key. Its work is in proportion to what changes, apart from a rare full pass. Only Run's goroutine uses the unexported fields.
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

	Unowned atomic.Int64 // the number of accounts that needed an owner and had none at the last sweep

	unowned accountSet       // accounts that need an owner and have none; normally empty
	unsure  accountSet       // accounts that the store must be asked about
	lease   *ownership.Lease // the lease at the last sweep
	cursor  string           // position in the store's changes; empty before the first read under a lease
	pass    fullPass

	checkedCount int                             // the keeper's number of entries at the last check
	lastBacklog  time.Time                       // time of the last call of Backlog
	maybeStrays  map[ownership.Cliente]int64     // keys without a session at the last check, by revision
	maybeOrphans map[ownership.Cliente]int64     // sessions without a key at the last check, by revision
	deletionSeen map[ownership.Cliente]time.Time // when PendingDeletion first returned each account
}

// Run reconciles until ctx ends. Work that is due comes before the next event, because many events may arrive together,
// and each may wait for the store. After a check for strays and orphans has found nothing, checks pause until one of this
// node's keys or the keeper's number of entries changes, or until the next sweep.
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
			if settled = r.Changed.Wait(); r.Keeper.Count() != r.checkedCount {
				settled = nil
			}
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
		case !soon && r.pass.isReading() && !now.Before(r.pass.nextPage): // a failover's sweep doesn't wait for a page
			r.readPage(ctx)
		default:
			wait := sweep.Sub(now)
			if !soon && r.pass.isReading() {
				wait = min(wait, r.pass.nextPage.Sub(now))
			}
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
				if e.Owner.Process.Node == r.Node {
					settled = nil
				}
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
		r.unsure.add(e.Cliente)
		r.handedOver(ctx, e.Cliente)
		return false
	case e.Kind == etcd.OwnerGone:
		r.unsure.add(e.Cliente)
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
