package database

import (
	"context"

	"go.mau.fi/util/dbutil"

	"session-manager/node/ownership"
)

// ConnectedProcesses returns the processes that are connected to a Postgres database, including this one. Long node names are truncated.
func (d *DB) ConnectedProcesses(ctx context.Context) ([]ownership.Process, error) {
	rows, err := d.QueryContext(ctx, `SELECT DISTINCT regexp_replace(application_name, '^sm1 \S+ ', ''), split_part(application_name, ' ', 2)
		FROM pg_stat_activity WHERE datname = current_database() AND application_name LIKE 'sm1 %' ORDER BY 1`)
	return dbutil.ConvertRowFn[ownership.Process](func(row dbutil.Scannable) (p ownership.Process, err error) {
		err = row.Scan(&p.Node, &p.Incarnation)
		return p, err
	}).NewRowIter(rows, err).AsList()
}
