package reconcile

import (
	"time"

	"session-manager/node/ownership"
)

// check looks for strays and orphans. If there are definitely none, it returns a channel that is closed when routes may
// have changed, as when the keeper drops an entry. Otherwise it returns nil.
func (r *Reconciler) check() (settled <-chan struct{}) {
	settled, r.checkedCount = r.Changed.Wait(), r.Keeper.Count()
	r.deleteStrays()
	if !r.endOrphans() || len(r.maybeStrays)+len(r.maybeOrphans) > 0 {
		return nil
	}
	return settled
}

// deleteStrays deletes keys under the current lease that have no entry in the keeper. Because the view lags behind the
// keeper, a key must be seen in two consecutive checks.
func (r *Reconciler) deleteStrays() {
	lease := r.Keeper.Lease()
	if lease == nil {
		return
	}
	found := make(map[ownership.Cliente]int64)
	for c, revision := range r.Records.OwnedUnder(lease.ID()) {
		if r.Keeper.Manages(c) {
			continue
		}
		if r.maybeStrays[c] == revision {
			r.Keeper.Stray(c, lease, revision)
		} else {
			found[c] = revision
		}
	}
	r.maybeStrays = found
}

// endOrphans ends sessions whose keys no longer exist. That happens if the keys disappear while the node runs on
// heartbeats, and etcd then returns with the lease still alive. An orphan, too, must be seen in two consecutive checks.
// endOrphans returns false if it couldn't check because the view isn't current.
func (r *Reconciler) endOrphans() bool {
	lease := r.Keeper.Lease()
	if lease == nil || lease.EndedAtEtcd() || lease.OnHeartbeats(time.Now()) || !r.Synced() {
		r.maybeOrphans = nil
		return false
	}
	found := make(map[ownership.Cliente]int64)
	for _, cl := range r.Keeper.Claims(lease) {
		owner, ok := r.Records.Owner(cl.Cliente)
		switch {
		case ok && owner.Lease == lease.ID() && owner.Revision == cl.Token.Revision:
		case r.maybeOrphans[cl.Cliente] == cl.Token.Revision:
			r.Keeper.KeyGone(cl.Cliente, cl.Token.Revision)
		default:
			found[cl.Cliente] = cl.Token.Revision
		}
	}
	r.maybeOrphans = found
	return true
}
