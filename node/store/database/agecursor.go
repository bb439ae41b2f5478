package database

import (
	"context"
	"slices"
	"sync/atomic"

	"go.mau.fi/util/dbutil"
)

// AgeCursor deletes the old rows of one table in batches, each of which continues where the previous one ended. Postgres keeps deleted
// rows in an index until the next vacuum, by default up to a fifth of the table, and every batch would otherwise read them all first.
//
// After a batch that isn't full, the next one starts from the beginning, so no row is skipped for good. The zero value is ready to use.
type AgeCursor struct{ from atomic.Int64 }

// Delete runs one batch, and returns the number of deleted rows. The statement must delete the oldest $2 rows that $1 selects among those
// whose time is at least $3, and return their times. Delete returns errors untranslated.
func (c *AgeCursor) Delete(ctx context.Context, db *Client, statement string, cutoff int64, limit int) (int64, error) {
	var times []int64
	run := func(ctx context.Context) error {
		rows, err := db.Query(ctx, statement, cutoff, limit, c.from.Load())
		times, err = dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[int64], err).AsList()
		return err
	}
	var err error
	if db.HasWritableCTEs() {
		err = run(ctx)
	} else {
		err = db.DoTxn(ctx, nil, run) // the statement may be split up
	}
	if err != nil {
		return 0, err
	}

	c.Advance(times, limit)
	return int64(len(times)), nil
}

// From returns the time at which the next batch starts.
func (c *AgeCursor) From() int64 { return c.from.Load() }

// Advance moves the cursor past a batch that has deleted rows with these times.
func (c *AgeCursor) Advance(times []int64, limit int) {
	if len(times) < limit {
		c.from.Store(0)
	} else {
		c.from.Store(slices.Max(times))
	}
}
