package admin

import (
	"context"
	"database/sql"
	_ "embed"

	"go.mau.fi/util/dbutil"

	"session-manager/node/ownership"
)

// This file finds the accounts that need an owner (rule 10). No statement here reads the whole table.

var (
	//go:embed statements/changes.postgres.sql
	postgresChangesSQL string
	//go:embed statements/changes.sqlite.sql
	sqliteChangesSQL string
)

const (
	needsOwner      = "(jid IS NOT NULL AND desired = 'running')"
	needingOwnerSQL = "SELECT cliente FROM clientes WHERE " + needsOwner + " AND cliente = ANY ($1::bigint[])"
	// The condition is a column instead of a filter, so that the limit bounds the work.
	scanSQL            = "SELECT cliente, " + needsOwner + " FROM clientes WHERE cliente > $1 ORDER BY cliente LIMIT $2"
	pendingDeletionSQL = "SELECT cliente FROM clientes WHERE desired = 'deleted'"
)

// NeedingOwner returns those of the given accounts that need an owner, because they are paired and neither stopped nor deleted.
func (a *Accounts) NeedingOwner(ctx context.Context, among []ownership.Cliente) ([]ownership.Cliente, error) {
	list := make([]int64, len(among))
	for i, c := range among {
		list[i] = int64(c)
	}
	return a.queryClientes(ctx, needingOwnerSQL, list)
}

// ScanNeedingOwner examines up to limit accounts whose ID is greater than after, and returns those that need an owner, in order. next is
// the value of after for the next page, or 0 if this page is the last.
func (a *Accounts) ScanNeedingOwner(
	ctx context.Context, after ownership.Cliente, limit int,
) (needing []ownership.Cliente, next ownership.Cliente, err error) {
	rows, err := a.db.Query(ctx, scanSQL, int64(after), limit)
	if err != nil {
		return nil, 0, a.db.WrapError(err)
	}
	defer rows.Close()
	var id int64
	var needs bool
	examined := 0
	for ; rows.Next(); examined++ {
		if err := rows.Scan(&id, &needs); err != nil {
			return nil, 0, a.db.WrapError(err)
		}
		if needs {
			needing = append(needing, ownership.Cliente(id))
		}
	}
	if examined == limit {
		next = ownership.Cliente(id)
	}
	return needing, next, a.db.WrapError(rows.Err())
}

// Changes returns the accounts whose device or desired state was written since the call that returned cursor, and the next cursor. An
// empty cursor returns no accounts. Deleted rows aren't reported. If limit accounts are returned there may be more, and the next cursor
// skips those too.
func (a *Accounts) Changes(ctx context.Context, cursor string, limit int) (changed []ownership.Cliente, next string, err error) {
	query := postgresChangesSQL
	if a.db.Kind() == "sqlite" {
		query = sqliteChangesSQL
	}
	rows, err := a.db.Query(ctx, query, cursor, limit)
	if err != nil {
		return nil, "", a.db.WrapError(err)
	}
	defer rows.Close()
	for rows.Next() {
		var id sql.NullInt64
		if err := rows.Scan(&next, &id); err != nil {
			return nil, "", a.db.WrapError(err)
		}
		if id.Valid {
			changed = append(changed, ownership.Cliente(id.Int64))
		}
	}
	return changed, next, a.db.WrapError(rows.Err())
}

// PendingDeletion returns the accounts that an operator has deleted and whose data hasn't been completely erased.
func (a *Accounts) PendingDeletion(ctx context.Context) ([]ownership.Cliente, error) {
	return a.queryClientes(ctx, pendingDeletionSQL)
}

func (a *Accounts) queryClientes(ctx context.Context, query string, args ...any) ([]ownership.Cliente, error) {
	rows, err := a.db.Query(ctx, query, args...)
	all, err := dbutil.ConvertRowFn[ownership.Cliente](dbutil.ScanSingleColumn[ownership.Cliente]).NewRowIter(rows, err).AsList()
	return all, a.db.WrapError(err)
}
