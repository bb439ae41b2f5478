package database

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// The store acts on the rows that it reads: it replays a request, acknowledges a redelivery or delivers an event. So a row must not be
// visible before a synchronous standby has it. Postgres commits locally first, and hides the rows while it waits for the standby. Three
// things end that wait early and expose the rows, and the store avoids each:
//
//   - A cancel request, which pgx sends when a context ends. connectAttempt.dial closes the connection instead.
//   - The termination of the backend. EndTransactions skips backends that are committing.
//   - A restart of the server. Each new connection calls awaitStandby before it is used.

// errNoStandby means that a primary can't complete commits.
var errNoStandby = errors.New("no synchronous standby confirms commits: check that a standby is running and can reach this server")

// awaitStandbySQL commits an empty WAL record, which needs no table. A transaction that writes no WAL doesn't wait for the standby. A
// server that withholds the function stays usable.
const awaitStandbySQL = `DO $$ BEGIN PERFORM pg_logical_emit_message(true, 'session-manager', '');
	EXCEPTION WHEN insufficient_privilege THEN END $$`

// cancelTimeout limits the wait for the server to receive a cancel request.
const cancelTimeout = 250 * time.Millisecond

// awaitStandby returns nil once a synchronous standby has everything that the server had committed before the call.
//
// It also limits the abandoned commits that a server without standbys accumulates, because their connections can't be replaced. Its own
// commit exposes nothing, so pgx may cancel it.
func awaitStandby(ctx context.Context, conn *pgconn.PgConn) error {
	ctx, cancel := context.WithTimeout(ctx, HostTimeout)
	defer cancel()

	err := conn.Exec(ctx, awaitStandbySQL).Close()
	if !pgconn.Timeout(err) {
		return err
	}

	select { // a pooler drops the cancel request if the connection closes first
	case <-conn.CleanupDone():
	case <-time.After(cancelTimeout):
	}
	return errNoStandby
}
