package app

import (
	"context"
	"fmt"
	"slices"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/seal"
)

// Each check for lost keys reads all queued items and all webhooks, so a large database is checked less often.
const (
	lostKeyInterval = time.Minute
	lostKeyPause    = 200 // the pause after a check is at least this many times its duration
	maxLostKeyPause = time.Hour
)

// masterKeyError returns why the node couldn't start again with its key file. A running node has the keys in memory.
func (a *app) masterKeyError() error {
	if a.opts.StoreKeyFile == "" {
		return nil
	}

	masters, err := seal.ReadKeyFile(a.opts.StoreKeyFile)
	if needed := a.identity.get().Master; err == nil && needed != "" {
		err = masters.Require(needed)
	}
	if err != nil {
		return fmt.Errorf("the next start would fail, so put --store-key-file back before this node stops: %w", err)
	}
	return nil
}

// watchLostKeys looks for work whose API key is gone, until ctx is done. /cluster shows the last result, because it must respond without
// the store.
func (a *app) watchLostKeys(ctx context.Context) {
	for ctx.Err() == nil {
		start := time.Now()
		round, cancel := context.WithTimeout(ctx, lostKeyInterval)
		if accounts, err := a.outboxesWithLostKey(round); err == nil {
			a.lostItemKeys.Set(accountsError("queued items will fail, because the API key that created them is gone", accounts))
		}
		if accounts, err := a.bridgesWithLostKey(round); err == nil {
			a.lostBridgeKeys.Set(accountsError("agents can't send, because the API key that set up the bridge is gone", accounts))
		}

		cancel()

		select {
		case <-time.After(min(max(lostKeyInterval, lostKeyPause*time.Since(start)), maxLostKeyPause)):
		case <-ctx.Done():
		}
	}
}

func (a *app) outboxesWithLostKey(ctx context.Context) (accounts []ownership.Cliente, err error) {
	byKey, err := a.store.Outbox.QueuedByKey(ctx)
	if err != nil {
		return nil, err
	}

	for key, users := range byKey {
		for _, c := range users {
			if revoked, err := a.isItemKeyRevoked(ctx, key, c); err != nil {
				return nil, err
			} else if revoked {
				accounts = append(accounts, c)
			}
		}
	}
	return accounts, nil
}

func (a *app) bridgesWithLostKey(ctx context.Context) (accounts []ownership.Cliente, err error) {
	bridges, err := a.store.Webhooks.EnabledBridges(ctx)
	if err != nil {
		return nil, err
	}

	for _, w := range bridges {
		if problem, err := a.apiKeys.BridgeProblem(ctx, a.store.Keys, &w); err != nil {
			return nil, err
		} else if problem != "" {
			accounts = append(accounts, ownership.Cliente(w.Cliente))
		}
	}
	return accounts, nil
}

// accountsError returns a problem with the first few accounts that have it, or nil if there are none.
func accountsError(problem string, accounts []ownership.Cliente) error {
	const maxListed = 10

	slices.Sort(accounts)
	switch accounts = slices.Compact(accounts); {
	case len(accounts) == 0:
		return nil
	case len(accounts) > maxListed:
		return fmt.Errorf("%s; accounts: %d and %d more", problem, accounts[:maxListed], len(accounts)-maxListed)
	}
	return fmt.Errorf("%s; accounts: %d", problem, accounts)
}
