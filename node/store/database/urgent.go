package database

import (
	"context"
	"database/sql"
	"sync"
	"sync/atomic"
	"time"

	"go.mau.fi/util/dbutil"
)

// Urgent marks the context of statements that decide whether a node is healthy or keeps its accounts. They go ahead of the accounts'
// statements, so that a busy node isn't mistaken for a broken one. Urgent writes use the same connections as the accounts, so they
// still fail if those are stuck or can't be opened.
func Urgent(ctx context.Context) context.Context { return context.WithValue(ctx, urgentKey{}, true) }

type urgentKey struct{}

func isUrgent(ctx context.Context) bool { return ctx.Value(urgentKey{}) != nil }

// connQueue is a queue in front of a pool of connections. It lets only a few callers at a time wait in the pool itself, so an urgent
// caller, which skips the queue, waits only for those.
type connQueue struct {
	slots  chan struct{} // has an element for each caller that is getting a connection
	waited atomic.Int64  // total time in the queue, in nanoseconds
}

// newConnQueue returns the queue of a pool with conns connections, all of which can be opened concurrently.
func newConnQueue(conns int) *connQueue { return &connQueue{slots: make(chan struct{}, conns)} }

// enter waits until the caller may ask the pool for a connection. The caller must call leave once the pool has responded.
func (q *connQueue) enter(ctx context.Context) (leave func(), err error) {
	if isUrgent(ctx) {
		return func() {}, nil
	}

	select {
	case q.slots <- struct{}{}:
		return q.leave, nil
	default:
	}

	start := time.Now()
	select {
	case q.slots <- struct{}{}:
		q.waited.Add(int64(time.Since(start)))
		return q.leave, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (q *connQueue) leave() { <-q.slots }

// DoTxn runs fn in a transaction, or in that of ctx if there is one. On SQLite it queues for the write connection, as fifoConnector
// does on Postgres.
func (db *Client) DoTxn(ctx context.Context, opts *dbutil.TxnOptions, fn func(ctx context.Context) error) error {
	if _, nested := db.Execable(ctx).(dbutil.Transaction); nested || db.group == nil {
		return db.Database.DoTxn(ctx, opts, fn)
	}

	leave, err := db.Pool.queue.enter(ctx)
	if err != nil {
		return err
	}
	leave = sync.OnceFunc(leave)
	defer leave()

	return db.Database.DoTxn(ctx, opts, func(ctx context.Context) error {
		leave()
		return fn(ctx)
	})
}

// HeartbeatWriter returns the connections that write heartbeats. On SQLite that is the write connection without its queue, because
// another connection could only poll for the file's lock, which a busy node holds nearly all the time.
func (db *Client) HeartbeatWriter() *sql.DB {
	if db.Kind() == "sqlite" {
		return db.Pool.DB
	}
	return db.Polls
}
