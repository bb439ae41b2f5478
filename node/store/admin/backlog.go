package admin

import (
	"context"
	_ "embed"

	"go.mau.fi/util/dbutil"

	"session-manager/node/ownership"
)

//go:embed statements/backlog.sql
var backlogSQL string

// NotRunning returns the accounts that are unpaired or stopped.
func (a *Accounts) NotRunning(ctx context.Context) ([]ownership.Cliente, error) {
	// The condition is that of the index clientes_not_running.
	rows, err := a.db.Query(ctx, "SELECT cliente FROM clientes WHERE jid IS NULL OR desired = 'stopped'")
	all, err := dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[ownership.Cliente], err).AsList()
	return all, a.db.WrapError(err)
}

// WithBacklog returns those of the given accounts that are unpaired or stopped but have undelivered events for a webhook. They need an
// owner, too.
func (a *Accounts) WithBacklog(ctx context.Context, among ...ownership.Cliente) ([]ownership.Cliente, error) {
	if len(among) == 0 {
		return nil, nil
	}
	list := make([]int64, len(among))
	for i, c := range among {
		list[i] = int64(c)
	}
	rows, err := a.db.Query(ctx, backlogSQL, list)
	all, err := dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[ownership.Cliente], err).AsList()
	return all, a.db.WrapError(err)
}
