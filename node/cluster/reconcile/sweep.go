package reconcile

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"session-manager/node/ownership"
)

// sweep starts the accounts that need an owner and are placed here (rule 10).
func (r *Reconciler) sweep(ctx context.Context) {
	lease := r.Keeper.Lease()
	if lease == nil {
		r.Metrics.unowned.Set(0) // only nodes with a lease report this
		return
	}
	if lease != r.lease { // the database may have been replaced since the last lease, which would invalidate the cursor
		r.lease, r.cursor = lease, ""
	}
	ctx, cancel := context.WithTimeout(ctx, r.Timing.Sweep)
	defer cancel()
	r.readChanges(ctx)
	r.startUnowned(ctx)
	r.beginFullPassIfDue(ctx)
	r.restartHalted(ctx, lease)
	if r.PendingDeletion != nil {
		r.resumeDeletions(ctx, time.Now())
	}
	if r.Backlog != nil && time.Since(r.lastBacklog) >= backlogInterval {
		r.lastBacklog = time.Now()
		r.startDeliveryOnly(ctx)
	}
	r.Unowned.Store(int64(len(r.unowned)))
	r.Metrics.unowned.Set(float64(len(r.unowned)))
}

// restartHalted releases accounts that are stopped here but should run, because an import has stored them since. Their next owner loads
// them again. It doesn't rely on the store's changes, because a session may halt only after the import's change was read.
func (r *Reconciler) restartHalted(ctx context.Context, lease *ownership.Lease) {
	var halted []ownership.Cliente
	for _, cl := range r.Keeper.Claims(lease) {
		if s, here := r.Keeper.Peek(cl.Cliente); here && s.Halted() {
			halted = append(halted, cl.Cliente)
		}
	}
	for batch := range slices.Chunk(halted, batchSize) {
		runnable, err := r.Store.NeedingOwner(ctx, batch)
		if err != nil {
			r.throttle.Log(r.Log, slog.LevelWarn, "checking stopped accounts failed; retrying", err)
			return
		}
		for _, c := range runnable {
			r.Keeper.Release(c, ownership.ErrReleased)
		}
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

// shouldStart reports whether the account has no owner, is placed here, and isn't in its former owner's grace period.
func (r *Reconciler) shouldStart(c ownership.Cliente) bool {
	if r.isOwned(c) {
		return false
	}
	if node, ok := r.Placement.Of(c); !ok || node != r.Node {
		return false
	}
	_, inGrace := r.Grace.Applies(c)
	return !inGrace
}
