package reconcile

import (
	"context"
	"log/slog"
	"slices"

	"session-manager/node/ownership"
)

// This file maintains the set of accounts that need an owner and have none. An account gets there in one of two ways: its key
// disappears, which the view reports, or its row changes, which the store reports. Either makes the reconciler unsure about the account
// until a query has succeeded. An account that has an owner is forgotten, because the view will report the end of that ownership too.

// batchSize is the most accounts that one statement names or reads. Such a statement takes milliseconds.
const batchSize = 5000

// accountSet is a set of accounts. The zero value is empty.
type accountSet map[ownership.Cliente]struct{}

func (s *accountSet) add(c ownership.Cliente) {
	if *s == nil {
		*s = make(accountSet)
	}
	(*s)[c] = struct{}{}
}

// readChanges collects the accounts whose rows have changed since the last call.
func (r *Reconciler) readChanges(ctx context.Context) {
	changed, next, err := r.Store.Changes(ctx, r.cursor, batchSize)
	if err != nil {
		r.throttle.Log(r.Log, slog.LevelWarn, "listing changed accounts failed; retrying", err)
		return
	}
	if r.cursor == "" || len(changed) == batchSize { // the new cursor skips changes that weren't returned
		r.pass.request()
	}
	r.cursor = next
	for _, c := range changed {
		r.unsure.add(c)
	}
}

// startUnowned brings the set of unowned accounts up to date, and starts those that are placed here. It queries each account again
// before starting it, because acquiring a deleted account would create it again.
func (r *Reconciler) startUnowned(ctx context.Context) {
	stillUnowned := accountSet(nil) // a new map, because one that was large once stays slow to iterate
	for c := range r.unowned {
		if r.isOwned(c) {
			continue
		}
		stillUnowned.add(c)
		if r.shouldStart(c) && !r.Keeper.Manages(c) {
			r.unsure.add(c)
		}
	}
	r.unowned = stillUnowned

	var toStart, others []ownership.Cliente
	for c := range r.unsure {
		switch {
		case r.isOwned(c):
			delete(r.unsure, c)
		case r.shouldStart(c):
			toStart = append(toStart, c)
		default:
			others = append(others, c)
		}
	}
	slices.Sort(toStart) // neighbors share pages of the index
	slices.Sort(others)
	for batch := range slices.Chunk(append(toStart, others...), batchSize) {
		if !r.resolve(ctx, batch) {
			return
		}
	}
	r.unsure = nil
}

// handedOver starts an account that its owner has just released, without waiting for the next sweep, since requests may be waiting
// for it. If it can't be taken now, a later sweep does it.
func (r *Reconciler) handedOver(ctx context.Context, c ownership.Cliente) {
	if node, ok := r.Placement.Of(c); !ok || node != r.Node || r.Keeper.Lease() == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, r.Timing.Renew)
	defer cancel()
	r.resolve(ctx, []ownership.Cliente{c})
}

// resolve asks the store which of the accounts need an owner, and starts those that are placed here. If the query fails, it changes
// nothing and returns false.
func (r *Reconciler) resolve(ctx context.Context, batch []ownership.Cliente) bool {
	needing, err := r.Store.NeedingOwner(ctx, batch)
	if err != nil {
		r.throttle.Log(r.Log, slog.LevelWarn, "listing accounts that should run failed; retrying", err)
		return false
	}
	for _, c := range batch {
		delete(r.unsure, c)
		delete(r.unowned, c)
	}
	r.found(needing)
	return true
}

// found handles accounts that need an owner according to a query that has just returned.
func (r *Reconciler) found(needing []ownership.Cliente) {
	for _, c := range needing {
		if r.isOwned(c) {
			continue
		}
		r.unowned.add(c)
		if r.shouldStart(c) {
			r.Keeper.Restore(c)
		}
	}
}

func (r *Reconciler) isOwned(c ownership.Cliente) bool {
	_, owned := r.Records.Owner(c)
	return owned
}
