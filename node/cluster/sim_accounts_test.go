package cluster

import (
	"context"
	"slices"
	"strconv"

	"session-manager/node/ownership"
)

// This file models the store's list of accounts. All of them need an owner.

// simPageSize is far below the reconciler's limit, so that a full pass takes several pages.
const simPageSize = 4

// importAccount adds an account without notifying any node, and returns it.
func (s *simStore) importAccount() ownership.Cliente {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.lastAccount() + 1
	s.imported = append(s.imported, c)
	return c
}

// lastAccount returns the highest account. The caller holds s.mu.
func (s *simStore) lastAccount() ownership.Cliente {
	return simAccounts + ownership.Cliente(len(s.imported))
}

func (d simDB) NeedingOwner(ctx context.Context, among []ownership.Cliente) ([]ownership.Cliente, error) {
	return among, d.call(ctx, "Wanted", func() error { return nil })
}

func (d simDB) ScanNeedingOwner(
	ctx context.Context, after ownership.Cliente, _ int,
) (needing []ownership.Cliente, next ownership.Cliente, err error) {
	err = d.call(ctx, "Scan", func() error {
		for c := after + 1; c <= min(after+simPageSize, d.lastAccount()); c++ {
			needing = append(needing, c)
		}
		if len(needing) == simPageSize {
			next = after + simPageSize
		}
		return nil
	})
	return needing, next, err
}

// Changes uses the number of imports as its cursor.
func (d simDB) Changes(ctx context.Context, cursor string, _ int) (changed []ownership.Cliente, next string, err error) {
	err = d.call(ctx, "Changes", func() error {
		if seen, err := strconv.Atoi(cursor); err == nil && d.n.sim.mutant != "changes lost" {
			changed = slices.Clone(d.imported[seen:])
		}
		next = strconv.Itoa(len(d.imported))
		return nil
	})
	return changed, next, err
}
