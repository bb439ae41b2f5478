package app

import (
	"context"
	"slices"

	"session-manager/node/outbox"
	"session-manager/node/ownership"
	"session-manager/node/session"
	"session-manager/router/api"
)

// buildOutbox builds the scheduler that sends the outbox items of this node's accounts.
func (a *app) buildOutbox() {
	a.outbox = outbox.New(outbox.Config{
		Store: a.store.Outbox, Describe: api.DescribeSendError, ParseChat: session.ParseChat, LastDirectSend: a.engine.LastDirectSend,
		IsRevoked: func(ctx context.Context, key string) (bool, error) {
			return a.apiKeys.IsRevoked(ctx, a.store.Keys, key)
		},
		Metrics: a.registry, Log: a.opts.Log,
	})
}

// withBacklog returns the accounts that are unpaired or stopped, but need an owner to deliver events or to expire outbox items. Unless
// only is 0, it considers just that account.
func (a *app) withBacklog(ctx context.Context, only ownership.Cliente) ([]ownership.Cliente, error) {
	// The outbox is read first, because reporting an item turns it into an event to deliver.
	expiring, err := a.store.Outbox.NeedingOwner(ctx, only)
	if err != nil {
		return nil, err
	}
	delivering, err := a.store.Accounts.WithBacklog(ctx, only)
	return slices.Compact(slices.Sorted(slices.Values(append(expiring, delivering...)))), err
}
