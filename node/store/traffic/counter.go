// Package traffic counts each account's messages by day, for GET /usage.
//
// Triggers do the counting whenever an account's row in usage_cursors moves. This package moves the cursors in the background, and reads
// the counts. See "Usage" in the store's DESIGN.md.
package traffic

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"session-manager/node/store/database"
)

const (
	// interval is how often each node counts. The nodes share their progress, so they don't repeat each other's work.
	interval = 5 * time.Second
	// batchSize is about how many events one transaction counts. On SQLite, all other writes wait for it.
	batchSize    = 1000
	batchTimeout = 30 * time.Second
)

const (
	// isIdleSQL reports whether all events are counted. Progress beyond the time $1 must be rewritten, because the clock may have gone back.
	isIdleSQL = `SELECT COALESCE((SELECT counted_until FROM usage_progress WHERE id = 1), 0)
		BETWEEN COALESCE((SELECT MAX(created_at) FROM events), 0) AND $1`

	lockProgressSQL = `INSERT INTO usage_progress (id, counted_until) VALUES (1, 0)
		ON CONFLICT (id) DO UPDATE SET counted_until = usage_progress.counted_until RETURNING counted_until`
	putProgressSQL = "UPDATE usage_progress SET counted_until = $1 WHERE id = 1"

	// batchEndSQL returns the time of the event that follows the first $2 after time $1, or $3 if there is none.
	batchEndSQL  = "SELECT COALESCE((SELECT created_at FROM events WHERE created_at > $1 ORDER BY created_at LIMIT 1 OFFSET $2), $3)"
	newEventsSQL = `SELECT cliente, sequence FROM events
		WHERE created_at > $1 AND created_at <= $2 AND event IN ('message', 'message.sent', 'message.ack')`

	addCursorsSQL = `INSERT INTO usage_cursors (cliente, sequence)
		SELECT cliente, 0 FROM unnest($1::bigint[]) AS v (cliente) WHERE true ON CONFLICT (cliente) DO NOTHING`
	moveCursorsSQL = `INSERT INTO usage_cursors (cliente, sequence)
		SELECT cliente, sequence FROM unnest($1::bigint[], $2::bigint[]) AS v (cliente, sequence) WHERE true
		ON CONFLICT (cliente) DO UPDATE SET sequence = excluded.sequence WHERE usage_cursors.sequence < excluded.sequence`

	// oldestWriteSQL returns when the oldest open write on Postgres began, which may be the caller's own.
	oldestWriteSQL = `SELECT LEAST(now(), MIN(xact_start)) FROM pg_stat_activity
		WHERE datname = current_database() AND backend_xid IS NOT NULL`
)

// Counter counts and reports the messages of all accounts, on any node.
type Counter struct {
	db *database.Client
	// idleUntil is the horizon at which this node last found nothing to count. It isn't stored, so that an idle node doesn't write.
	idleUntil atomic.Int64
}

// NewCounter returns a Counter for db.
func NewCounter(db *database.Client) *Counter { return &Counter{db: db} }

// Run counts new events until ctx ends.
func (c *Counter) Run(ctx context.Context) {
	for pause := interval; ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}

		start := time.Now()
		hasMore, err := c.CountBatch(ctx)
		if err != nil && ctx.Err() == nil {
			c.db.Logger.Warn("counting usage failed", "err", err)
		}

		pause = interval
		if hasMore {
			pause = 3 * time.Since(start) // a backlog leaves most of the database's time to messages
		}
	}
}

// CountBatch counts the oldest events that are new, and reports whether more are ready. It touches only the accounts of those events.
func (c *Counter) CountBatch(ctx context.Context) (hasMore bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, batchTimeout)
	defer cancel()

	var from, until, horizon int64
	var isIdle bool
	err = c.db.DoTxn(ctx, nil, func(ctx context.Context) (err error) {
		if horizon, err = c.horizon(ctx); err != nil {
			return err
		}
		if err := c.db.QueryRow(ctx, isIdleSQL, horizon).Scan(&isIdle); err != nil || isIdle {
			return err
		}

		if err := c.db.QueryRow(ctx, lockProgressSQL).Scan(&from); err != nil {
			return err
		}
		if err := c.db.QueryRow(ctx, batchEndSQL, from, batchSize, horizon).Scan(&until); err != nil {
			return err
		}
		until = min(until, horizon)

		if err := c.moveCursors(ctx, from, until); err != nil {
			return err
		}
		_, err = c.db.Exec(ctx, putProgressSQL, until)
		return err
	})
	if err == nil && isIdle {
		c.idleUntil.Store(horizon)
		return false, nil
	}
	return err == nil && until < horizon, c.db.WrapError(err)
}

// horizon returns a time up to which no more events can appear, although an event gets its time before it commits. ctx must belong to a
// transaction, which on SQLite excludes all other writes.
func (c *Counter) horizon(ctx context.Context) (micros int64, err error) {
	var oldest time.Time
	if c.db.Kind() == "sqlite" {
		oldest, err = c.db.Now(ctx)
	} else {
		err = c.db.QueryRow(ctx, oldestWriteSQL).Scan(&oldest)
	}
	return database.Micros(oldest) - 1, err
}

// moveCursors moves the cursors past the events that were stored after from, up to until.
func (c *Counter) moveCursors(ctx context.Context, from, until int64) error {
	rows, err := c.db.Query(ctx, newEventsSQL, from, until)
	if err != nil {
		return err
	}
	defer rows.Close()

	last := make(map[int64]int64)
	for rows.Next() {
		var cliente, sequence int64
		if err := rows.Scan(&cliente, &sequence); err != nil {
			return err
		}
		last[cliente] = max(last[cliente], sequence)
	}
	if err := rows.Err(); err != nil || len(last) == 0 {
		return err
	}

	clientes := slices.Sorted(maps.Keys(last))
	var sequences []int64
	for _, cliente := range clientes {
		sequences = append(sequences, last[cliente])
	}
	if _, err := c.db.Exec(ctx, addCursorsSQL, clientes); err != nil {
		return err
	}
	_, err = c.db.Exec(ctx, moveCursorsSQL, clientes, sequences)
	return err
}
