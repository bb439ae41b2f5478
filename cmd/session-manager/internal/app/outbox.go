package app

import (
	"context"
	"slices"

	"session-manager/node/account"
	"session-manager/node/address/addresstext"
	"session-manager/node/batches"
	"session-manager/node/outbox"
	"session-manager/node/ownership"
	"session-manager/node/store/device"
	"session-manager/router/api"
	"session-manager/router/keys"
)

// buildOutbox builds the scheduler that sends the outbox items of this node's accounts, and the reader of their results.
func (a *app) buildOutbox() {
	a.outbox = outbox.New(outbox.Config{
		Store: a.store.Outbox, Describe: api.DescribeSendError, ParseChat: addresstext.Parse, LastDirectSend: a.engine.LastDirectSend,
		IsRevoked: a.isItemKeyRevoked, IsWithdrawn: a.bridge.IsWithdrawn, TenantOf: a.apiKeys.TenantOf, Metrics: a.registry, Log: a.opts.Log,
	})
	a.batches = &batches.Reader{
		Outbox: a.store.Outbox, Log: a.eventSource(), OptOuts: a.store.OptOuts, Settings: a.store.Settings, ParseChat: addresstext.Parse,
		HaveTokens: a.store.Contacts.HaveTokens,
		LastGap: func(ctx context.Context, c ownership.Cliente) (account.Gap, error) {
			return device.ReadGap(ctx, a.store.DB, c)
		},
	}
}

func (a *app) isItemKeyRevoked(ctx context.Context, key string, c ownership.Cliente) (bool, error) {
	return a.apiKeys.IsRevoked(ctx, a.store.Keys, key, c, keys.Send)
}

// withBacklog returns accounts that are unpaired or stopped, but need an owner to deliver events or to expire outbox items. It reads the
// logs of only the accounts that are placed here, so that more nodes don't mean more work for the database.
func (a *app) withBacklog(ctx context.Context) ([]ownership.Cliente, error) {
	if a.identity.isSuspended() {
		return nil, nil
	}

	expiring, err := a.store.Outbox.NeedingOwner(ctx, 0)
	if err != nil {
		return nil, err
	}
	notRunning, err := a.store.Accounts.NotRunning(ctx)
	if err != nil {
		return nil, err
	}
	placedHere := slices.DeleteFunc(notRunning, func(c ownership.Cliente) bool {
		node, ok := a.placement.Of(c)
		return !ok || node != a.opts.Name
	})
	delivering, err := a.store.Accounts.WithBacklog(ctx, placedHere...)
	return slices.Compact(slices.Sorted(slices.Values(append(expiring, delivering...)))), err
}

// hasBacklog reports whether an unpaired or stopped account still needs its owner to deliver events or to expire outbox items.
func (a *app) hasBacklog(ctx context.Context, c ownership.Cliente) (bool, error) {
	// The outbox is read first, because reporting an item turns it into an event to deliver.
	if expiring, err := a.store.Outbox.NeedingOwner(ctx, c); err != nil || len(expiring) > 0 {
		return len(expiring) > 0, err
	}
	delivering, err := a.store.Accounts.WithBacklog(ctx, c)
	return len(delivering) > 0, err
}
