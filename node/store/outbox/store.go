package outbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// nowSQL is the database's clock in microseconds.
const nowSQL = "(extract(epoch FROM clock_timestamp()) * 1000000)::bigint"

// never is the due_at of an outbox without work.
const never = math.MaxInt64

// Store reads and changes the outbox of any account. It is safe for concurrent use.
//
// If the database fails during a write, the error wraps ownership.ErrUnknownOutcome unless the write certainly had no effect.
type Store struct {
	db     *database.Client
	pruned database.AgeCursor

	// MaxItems and MaxBytes are the limits of one account. They must not change once the Store is in use.
	MaxItems, MaxBytes int64
	// Storage can reject new items too. It must not change either.
	Storage StorageLimit
}

// NewStore returns the outboxes in db.
func NewStore(db *database.Client) *Store {
	return &Store{db: db, MaxItems: account.MaxOutboxItems, MaxBytes: account.MaxOutboxBytes, Storage: noStorageLimit{}}
}

// Due returns the outboxes of all accounts that need their owner within the given time, the most overdue first. It leaves out those that
// are overdue by more than maxOverdue.
func (s *Store) Due(ctx context.Context, within, maxOverdue time.Duration) ([]account.DueOutbox, error) {
	rows, err := s.db.Query(ctx, `SELECT cliente, version, due_at - `+nowSQL+`,
			COALESCE((SELECT suspended_at FROM plans p WHERE p.cliente = outbox_queues.cliente), 0) > 0
		FROM outbox_queues
		WHERE due_at BETWEEN (SELECT `+nowSQL+` - $2) AND (SELECT `+nowSQL+` + $1) ORDER BY due_at`,
		within.Microseconds(), maxOverdue.Microseconds())
	all, err := dbutil.ConvertRowFn[account.DueOutbox](func(row dbutil.Scannable) (d account.DueOutbox, err error) {
		var wait int64
		err = row.Scan(&d.Cliente, &d.Version, &wait, &d.IsSuspended)
		d.Wait = time.Duration(wait) * time.Microsecond
		return d, err
	}).NewRowIter(rows, err).AsList()
	return all, s.db.WrapError(err)
}

// NeedingOwner returns the accounts that are unlinked or stopped, but have items to expire or to report, which only an owner can do.
// Unless only is 0, it considers just that account.
func (s *Store) NeedingOwner(ctx context.Context, only ownership.Cliente) ([]ownership.Cliente, error) {
	now, err := s.db.Now(ctx)
	if err != nil {
		return nil, err
	}
	all, err := queryColumn[ownership.Cliente](ctx, s.db, needingOwnerSQL, int64(only), database.Micros(now))
	return all, s.db.WrapError(err)
}

// Wake makes the account's owner look at the waiting items again, for example after its settings have changed.
func (s *Store) Wake(ctx context.Context, c ownership.Cliente) error {
	return s.transact(ctx, func(ctx context.Context) error {
		q, found, err := lockQueue(ctx, s.db, c)
		if err != nil || !found {
			return err
		}
		return wake(ctx, s.db, q)
	})
}

// rejection wraps an error that is the caller's fault. It rolls the transaction back like any other error.
type rejection struct{ error }

// transact runs fn in a transaction, which on SQLite shares its commit with other writes. There, fn may run more than once, and may
// still be running when transact returns an error.
func (s *Store) transact(ctx context.Context, fn func(ctx context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, s.db.Timeout)
	defer cancel()
	var mayCommit atomic.Bool
	run := func(ctx context.Context) error {
		mayCommit.Store(!s.db.HasWritableCTEs()) // a job that has started is committed even if its caller gives up
		err := fn(ctx)
		mayCommit.Store(err == nil)
		return err
	}
	var err error
	if s.db.HasWritableCTEs() {
		err = s.db.DoTxn(ctx, nil, run)
	} else {
		err = s.db.RunJob(ctx, &database.Job{Run: run})
	}
	if rejected, ok := errors.AsType[rejection](err); ok {
		return rejected.error
	}
	if err != nil && mayCommit.Load() {
		return fmt.Errorf("%w: %w", ownership.ErrUnknownOutcome, s.db.WrapError(err))
	}
	return s.db.WrapError(err)
}

// lockedQueue is an account's row in outbox_queues, which the current transaction has locked.
type lockedQueue struct {
	cliente   int64
	version   int64
	dueAt     int64
	open      int64 // the number of unfinished items
	fileBytes int64
	now       int64 // when the lock was acquired
}

// lockQueue locks the account's row, and raises its version so that the owner can't overlook the change that follows.
func lockQueue(ctx context.Context, db *database.Client, c ownership.Cliente) (q lockedQueue, found bool, err error) {
	q.cliente = int64(c)
	err = db.QueryRow(ctx, `UPDATE outbox_queues SET version = CASE WHEN version < `+nowSQL+` THEN `+nowSQL+` ELSE version END + 1
		WHERE cliente = $1 RETURNING version, due_at, open_items, file_bytes, `+nowSQL, q.cliente).
		Scan(&q.version, &q.dueAt, &q.open, &q.fileBytes, &q.now)
	if errors.Is(err, sql.ErrNoRows) {
		return q, false, nil
	}
	return q, err == nil, err
}

// wake makes an outbox due as soon as it has work. An outbox that remains overdue keeps its time, which shows for how long it has been
// stuck.
func wake(ctx context.Context, db *database.Client, q lockedQueue) error {
	_, err := db.Exec(ctx, rescheduleSQL, q.cliente, min(q.dueAt, q.now), int64(never))
	return err
}

// freeRoom gives back the room of items that the current transaction has just finished, or has deleted while they were unfinished. The
// caller has locked the account's row.
func freeRoom(ctx context.Context, db *database.Client, cliente int64, items []string) error {
	if len(items) == 0 {
		return nil
	}
	freed, err := releaseFiles(ctx, db, cliente, items)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, "UPDATE outbox_queues SET open_items = open_items - $2, file_bytes = file_bytes - $3 WHERE cliente = $1",
		cliente, len(items), freed)
	return err
}

// queryColumn runs a statement that returns one column.
func queryColumn[T any](ctx context.Context, db *database.Client, query string, args ...any) ([]T, error) {
	rows, err := db.Query(ctx, query, args...)
	return dbutil.ConvertRowFn[T](dbutil.ScanSingleColumn[T]).NewRowIter(rows, err).AsList()
}
