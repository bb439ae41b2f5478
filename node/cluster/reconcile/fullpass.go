package reconcile

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"time"

	"session-manager/node/ownership"
)

const (
	// FullPassInterval is the minimum time between regular full passes. Up to 25% of jitter keeps the nodes' passes apart.
	FullPassInterval = 10 * time.Minute
	// pagePause is the time between two pages, in which the reconciler handles events.
	pagePause = 10 * time.Millisecond
)

// fullPass is the progress of reading all accounts, one page at a time. A pass finds the unowned accounts that the store's changes don't
// report: those from before the lease, and those of a bulk change. Regular passes are only a safety net.
type fullPass struct {
	due      time.Time         // when the next pass begins; zero: as soon as no other is in progress
	after    ownership.Cliente // the last account that was read; 0: no pass is in progress
	nextPage time.Time         // earliest time for the next page
}

// request asks for another pass. A pass in progress finishes first, so that repeated requests cannot keep it from the last accounts.
func (p *fullPass) request() { p.due = time.Time{} }

func (p *fullPass) isReading() bool { return p.after != 0 }

// beginFullPassIfDue reads the first page of a pass. Run reads the others.
func (r *Reconciler) beginFullPassIfDue(ctx context.Context) {
	if r.pass.isReading() || time.Now().Before(r.pass.due) {
		return
	}
	for c := range r.unowned { // a pass doesn't show that a row was deleted
		r.unsure.add(c)
	}
	if r.readPage(ctx) {
		r.pass.due = time.Now().Add(FullPassInterval + rand.N(FullPassInterval/4))
	}
}

// readPage reads the next page of the pass, and reports whether that succeeded.
func (r *Reconciler) readPage(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, r.Timing.Sweep)
	defer cancel()
	needing, next, err := r.Store.ScanNeedingOwner(ctx, r.pass.after, batchSize)
	if err != nil {
		r.throttle.Log(r.Log, slog.LevelWarn, "reading all accounts failed; retrying", err)
		r.pass.nextPage = time.Now().Add(r.Timing.Sweep)
		return false
	}
	r.found(needing)
	r.pass.after, r.pass.nextPage = next, time.Now().Add(pagePause)
	return true
}
