package app

import (
	"context"
	"time"

	"session-manager/node/events/search"
	"session-manager/node/events/webhook"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/overview"
	"session-manager/node/store/purge"
)

// erasures implements api.Erasures. Erasing an account also deletes its webhooks, and other nodes must be notified of that.
type erasures struct {
	eraser   *purge.Eraser
	webhooks *webhook.Registry
	search   *search.Index
	counters *overview.Counters
}

// Resume continues to erase an account that this node has released.
func (e erasures) Resume(ctx context.Context, c ownership.Cliente, t ownership.Token) error {
	defer e.webhooks.Invalidate(c)
	e.counters.Forget(ctx, c)
	return e.eraser.Resume(ctx, c, t)
}

// EraseRemains deletes what is stored for an account that doesn't exist.
func (e erasures) EraseRemains(ctx context.Context, c ownership.Cliente) (bool, error) {
	found, err := e.eraser.EraseRemains(ctx, c)
	if found {
		e.webhooks.Invalidate(c)
	}
	return found, err
}

// Finish waits until the latest deletion for an account is finished.
func (e erasures) Finish(ctx context.Context, c ownership.Cliente) error {
	e.search.Notify(c) // the blocks of an erased person are indexed again
	return e.eraser.Finish(ctx, c)
}

const (
	// erasurePoll is how often a node that has cached files or storage measurements looks for deletions.
	erasurePoll = time.Second
	// erasureOverlap is how far each poll reaches back before the previous one. It covers a deletion that commits late, and a download
	// that starts just after the deletion.
	erasureOverlap = database.StatementTimeout + 2*time.Second
)

// watchErasures drops what this node has cached about the accounts and people that any node has deleted, until ctx ends.
func (a *app) watchErasures(ctx context.Context) {
	tick := time.NewTicker(erasurePoll)
	defer tick.Stop()
	for checked := time.Now(); ; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		start := time.Now()
		if a.engine.HasCachedFiles() || !a.usage.IsEmpty() {
			if a.dropErased(ctx, time.Since(checked)+erasureOverlap) != nil {
				continue // the health check reports an unavailable store, and the next poll covers this one
			}
		}
		checked = start
	}
}

// dropErased applies the deletions that are more recent than age. An account that has only deleted a person keeps its measurement, because
// it could otherwise evade its storage limit by repeating that.
func (a *app) dropErased(ctx context.Context, age time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, database.StatementTimeout)
	defer cancel()
	erased, err := a.store.Eraser.RecentlyErased(ctx, age)
	if err != nil || len(erased) == 0 {
		return err
	}
	a.engine.DropFilesOf(erased)
	deleted, err := a.store.Eraser.RecentlyDeleted(ctx, age)
	a.usage.Forget(deleted)
	return err
}
