package fence

import (
	"context"
	"errors"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// dialect has the operations that differ between Postgres and SQLite. Package database hides all other differences.
type dialect interface {
	// lineage returns the statements that identify this database.
	lineage(ctx context.Context, db *database.Client) (lineage, error)
	// raise runs fn, which raises the account's fence. It may call fn more than once.
	raise(ctx context.Context, db *database.Client, c ownership.Cliente, fn func(ctx context.Context, q querier) error) error
}

// RaiseTimeout is the time limit of one attempt to raise a fence. After that, transactions that may block it are
// terminated.
const RaiseTimeout = time.Second

type postgresDialect struct{}

// raise limits each attempt to RaiseTimeout, and then terminates the transactions that may hold the fence's lock.
func (d postgresDialect) raise(
	ctx context.Context, db *database.Client, c ownership.Cliente, fn func(ctx context.Context, q querier) error,
) error {
	for {
		err := d.tryRaise(ctx, db, fn)
		if err == nil || errors.Is(err, ownership.ErrFenced) {
			return err
		}
		current, _, readErr := Current(ctx, db, c)
		if readErr != nil || !d.unblock(ctx, db, current.Process, err) {
			return err
		}
	}
}

func (postgresDialect) tryRaise(ctx context.Context, db *database.Client, fn func(ctx context.Context, q querier) error) error {
	conn, err := db.RawDB.Conn(ctx) // the time limit doesn't include the wait for a connection
	if err != nil {
		return err
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, RaiseTimeout)
	defer cancel()
	return fn(ctx, conn)
}

// unblock handles a raise that failed with err. If it timed out, unblock terminates the former owner's transactions,
// which may hold the fence's lock. It returns false if another attempt is pointless. If the database itself was slow,
// there is nothing to terminate, and the raise may even have succeeded.
func (postgresDialect) unblock(ctx context.Context, db *database.Client, former ownership.Process, err error) bool {
	timedOut := errors.Is(err, context.DeadlineExceeded) ||
		database.IsCode(err, "57014") || database.IsCode(err, "55P03") // query_canceled, lock_not_available
	if !timedOut || ctx.Err() != nil {
		return false
	}
	if former == (ownership.Process{}) || former == db.Process {
		return true
	}
	ended, err := db.Pool.EndTransactions(ctx, former)
	db.Logger.Warn("raising the fence timed out; terminated the former owner's transactions",
		"node", former.Node, "ended", ended, "err", err)
	return err == nil
}

type sqliteDialect struct{}

// raise lets raises share a commit: after a restart there is one per account.
func (sqliteDialect) raise(
	ctx context.Context, db *database.Client, _ ownership.Cliente, fn func(ctx context.Context, q querier) error,
) error {
	ctx, cancel := context.WithTimeout(ctx, db.Timeout)
	defer cancel()
	return db.RunJob(ctx, &database.Job{Run: func(ctx context.Context) error { return fn(ctx, db.Execable(ctx)) }})
}

func dialectOf(db *database.Client) dialect {
	if db.Kind() == "sqlite" {
		return sqliteDialect{}
	}
	return postgresDialect{}
}
