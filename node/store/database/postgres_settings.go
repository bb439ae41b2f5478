package database

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// The store depends on some Postgres settings. It sets them per connection, because settings of a role or a database
// would also apply to other clients, such as pg_dump, and would remain after the product is removed.

// initSQL makes commits wait for the disk, whatever the default is: a ratchet step undone by a crash would be used
// twice. It keeps remote_apply, which is stricter. Its first three columns are for applySettings.
//
// It also disables JIT compilation, which on large tables adds at least 300 ms to a statement that takes 10 ms.
const initSQL = `SELECT current_setting('idle_in_transaction_session_timeout'),
	current_setting('synchronous_standby_names') <> '',
	pg_is_in_recovery(),
	set_config('synchronous_commit', CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, false),
	set_config('jit', 'off', false)`

// watchClientSQL makes the server abort a statement whose connection has closed, in place of a cancel request (replicated.go). Before
// Postgres 14, and on Windows, the server rejects the setting and runs such a statement to its end.
const watchClientSQL = `DO $$ BEGIN SET client_connection_check_interval = '100ms';
	EXCEPTION WHEN undefined_object OR invalid_parameter_value THEN END $$`

// errSettingsDropped means that settings are dropped by a pooler that was added after the store was opened.
var errSettingsDropped = errors.New("the connection's settings are not in effect")

// applySettings runs the setup statements and the store's own on a new connection, and verifies that the settings are in effect. It
// reports whether the server's commits wait for a standby.
//
// It returns ErrStandby if the server is a standby itself. During a failover, even a URL's only host can lead to one, and a connection to
// it would stay in the pool long after the host name has moved on.
func applySettings(ctx context.Context, conn *pgconn.PgConn, setup []string) (synchronous bool, err error) {
	row, err := queryRow(ctx, conn, strings.Join(append(setup, watchClientSQL, initSQL), ";"))
	if err != nil {
		return false, err
	}
	if row[0] != fmt.Sprintf("%dms", deadPeerTimeout.Milliseconds()) {
		return false, fmt.Errorf("%w: idle_in_transaction_session_timeout is %s", errSettingsDropped, row[0])
	}
	if row[2] == "t" {
		return false, ErrStandby
	}
	return row[1] == "t", nil
}

// WarnUnsafe logs if Postgres may lose commits when its machine crashes. On SQLite it does nothing.
func (d *DB) WarnUnsafe(ctx context.Context, log *slog.Logger) {
	if d.Kind != "postgres" {
		return
	}
	var fsync string
	if err := d.QueryRowContext(ctx, "SELECT current_setting('fsync')").Scan(&fsync); err == nil && fsync == "off" {
		log.Warn("Postgres runs with fsync = off; a crash of its machine can lose or duplicate messages, " +
			"and accounts may have to be linked again")
	}
}
