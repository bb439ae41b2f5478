package reconcile

import (
	"time"

	"session-manager/node/ownership"
)

// check looks for strays and orphans. If there are certainly none, it returns a channel that is closed when routes may have changed, as
// when the keeper drops an entry. Otherwise it returns nil.
func (r *Reconciler) check() (settled <-chan struct{}) {
	settled = r.Changed.Wait()
	r.strays()
	if !r.orphans() || len(r.maybeStrays)+len(r.maybeOrphans) > 0 {
		return nil
	}
	return settled
}

// strays deletes keys under the current lease that have no entry in the keeper. Because the view lags behind the keeper, a key must
// be seen in two consecutive checks.
func (r *Reconciler) strays() {
	lease := r.Keeper.Lease()
	if lease == nil {
		return
	}
	found := make(map[ownership.Cliente]int64)
	for c, owner := range r.Records.Owners() {
		if owner.Lease != lease.ID() || r.Keeper.Kept(c) {
			continue
		}
		if r.maybeStrays[c] == owner.Revision {
			r.Keeper.Stray(c, lease, owner.Revision)
		} else {
			found[c] = owner.Revision
		}
	}
	r.maybeStrays = found
}

// orphans ends sessions whose keys no longer exist. That happens if the keys vanish while the store vouches for the sessions, and
// etcd then resumes a lease that had never ended. An orphan, too, must be seen in two consecutive checks. orphans reports
// whether it could look.
func (r *Reconciler) orphans() bool {
	lease := r.Keeper.Lease()
	if lease == nil || lease.Lapsed() || lease.Riding(time.Now()) || !r.Synced() {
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
