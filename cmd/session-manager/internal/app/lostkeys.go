package app

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/seal"
	"session-manager/router/api"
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

// watchLostKeys looks for work whose API key is gone, until ctx is done. The overview shows the last result. It is no trouble of the
// node, because keys are revoked on purpose, and a lasting alarm would mask others.
func (a *app) watchLostKeys(ctx context.Context) {
	for ctx.Err() == nil {
		start := time.Now()
		round, cancel := context.WithTimeout(ctx, lostKeyInterval)
		if accounts, err := a.outboxesWithLostKey(round); err == nil {
			a.lostItemKeys.set(accounts)
		}
		if accounts, err := a.bridgesWithLostKey(round); err == nil {
			a.lostBridgeKeys.set(accounts)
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

// accountSet holds the accounts that a background check has found. It is safe for concurrent use.
type accountSet struct {
	sorted atomic.Pointer[[]ownership.Cliente]
}

func (s *accountSet) set(accounts []ownership.Cliente) {
	slices.Sort(accounts)
	s.sorted.Store(&accounts)
}

// addTo lists an account among the problems if it is in the set.
func (s *accountSet) addTo(problems *account.Sample[account.Problem], a *api.Account) {
	if all := s.sorted.Load(); all != nil {
		if _, found := slices.BinarySearch(*all, a.Cliente); found {
			problems.Add(account.Problem{Cliente: int64(a.Cliente), Label: a.Label})
		}
	}
}
