package app

import (
	"cmp"
	"context"
	"errors"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

const (
	// expiryHorizon is how early a batch is listed that the account's limits will probably let expire. It covers the default expiry, so that
	// a batch which is added on a Friday evening is listed while someone is still looking.
	expiryHorizon = account.DefaultOutboxTTL
	// stoppedHorizon is how early a batch is listed that is paused, or whose account is offline.
	stoppedHorizon = 6 * time.Hour
	// maxExpiringBatches limits the batches that are examined, because each takes a few queries.
	maxExpiringBatches = 500
)

// addPauses lists the outboxes and the batches that wait. It returns what each account's outbox waits for.
func (a *app) addPauses(ctx context.Context, o *account.Overview, among []ownership.Cliente) (map[int64]account.WaitReason, error) {
	outboxes, err := a.store.Problems.PausedOutboxes(ctx, among)
	if err != nil {
		return nil, err
	}
	o.PausedOutboxes.Add(outboxes...)

	waits := map[int64]account.WaitReason{}
	for _, outbox := range outboxes {
		waits[outbox.Cliente] = outbox.WaitingFor
	}

	batches, err := a.store.Problems.PausedBatches(ctx, among)
	o.PausedOutboxes.Add(batches...)
	return waits, err
}

// addExpiringBatches lists the batches that are about to lose items. offline has the accounts that aren't READY.
func (a *app) addExpiringBatches(
	ctx context.Context, o *account.Overview, among []ownership.Cliente, offline map[int64]bool, waits map[int64]account.WaitReason,
) error {
	candidates, err := a.store.Problems.ExpiringBatches(ctx, among, expiryHorizon, maxExpiringBatches)
	if err != nil {
		return err
	}

	for _, batch := range candidates {
		if batch.WaitingFor == "" && offline[batch.Cliente] {
			batch.WaitingFor = account.WaitAccount
		}

		isExpiring := batch.WaitingFor != "" && batch.ExpiresAt.Sub(o.AsOf) <= stoppedHorizon
		if !isExpiring {
			if isExpiring, err = a.mayExpire(ctx, ownership.Cliente(batch.Cliente), batch.LastID); err != nil {
				return err
			}
		}
		if isExpiring {
			batch.WaitingFor = cmp.Or(batch.WaitingFor, waits[batch.Cliente])
			o.ExpiringBatches.Add(batch)
		}
	}
	return nil
}

// mayExpire reports whether an item will probably expire.
func (a *app) mayExpire(ctx context.Context, c ownership.Cliente, id string) (bool, error) {
	item, err := a.store.Outbox.Item(ctx, c, id)
	switch {
	case errors.Is(err, account.ErrNoOutboxItem): // the account was deleted meanwhile
		return false, nil
	case err != nil:
		return false, err
	}
	return a.batches.MayExpire(ctx, c, &item)
}
