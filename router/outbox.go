package router

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/api/outbox"
)

func (r *Router) outboxConfig() outbox.Config {
	return outbox.Config{FileGuard: r.cfg.FileGuard, Snapshot: r.ownerSnapshot, Stores: func() outbox.Stores {
		s := r.cfg.Stores()
		return outbox.Stores{Outbox: s.Outbox, Addresses: s.Addresses, OptOuts: s.OptOuts, Settings: s.Settings, Reports: s.Batches}
	}}
}

// ownerSnapshot implements outbox.Config.Snapshot. It queries the store only if another node owns the account.
func (r *Router) ownerSnapshot(ctx context.Context, c ownership.Cliente) (account.Snapshot, error) {
	if s, _, ok := r.directory().Running(c); ok {
		return s.Snapshot(), nil
	}
	at, sessions := r.directory().Locate(c), r.cfg.Sessions()
	if at.Owner == "" || sessions == nil {
		return account.Snapshot{}, nil
	}
	found, _, err := sessions.List(ctx, c-1, 1, func(*api.Account) bool { return true }) // Get would also count the account's queues
	if len(found) == 0 || found[0].Cliente != c {
		return account.Snapshot{}, err
	}
	return found[0].Snapshot, err
}

// wakeOutbox makes an account's owner look at its outbox again.
func (r *Router) wakeOutbox(ctx context.Context, c ownership.Cliente) error {
	store := r.cfg.Stores().Outbox
	if store == nil {
		return errStarting
	}
	return store.Wake(ctx, c)
}
