package database

import (
	"context"
	"database/sql"
	"errors"
	"math"
	"time"
)

// secure_delete overwrites a row where it is stored when it is deleted. Three kinds of copies escape that:
//
//   - The write-ahead log has earlier versions of the row's page.
//   - When SQLite moves rows between pages, it may leave their bytes in the unused part of the old page. That affects about one row in
//     a thousand.
//   - Earlier releases deleted and updated rows without secure_delete.
//
// VACUUM would remove them all, but it blocks writes while it rewrites the whole file, and needs twice the file's size in free space.

const (
	// wipeBatch is the number of pages that one statement reads or one transaction rewrites, which takes a few milliseconds.
	wipeBatch = 256
	// truncateRetry is the pause after readers have kept the log from being truncated. Writes run meanwhile.
	truncateRetry = time.Second

	pagesSQL = `WITH RECURSIVE n (i) AS (SELECT $1 UNION ALL SELECT i + 1 FROM n WHERE i < $2)
		SELECT pgno, data FROM n CROSS JOIN sqlite_dbpage ON pgno = i`
)

// Wipe removes what is left of deleted rows from a SQLite file and its log. It reads the whole file, but other statements run meanwhile.
// It waits for readers that still use the log, until ctx ends. On Postgres it does nothing.
func (d *DB) Wipe(ctx context.Context) error {
	if d.Kind != "sqlite" {
		return nil
	}
	var l layout
	err := inTransaction(ctx, d.Reads, &sql.TxOptions{ReadOnly: true}, func(tx *sql.Tx) (err error) {
		l, err = readLayout(ctx, tx, 0, math.MaxUint32)
		return err
	})
	if err != nil {
		return err
	}
	var dirty []uint32
	for first := uint32(2); first <= l.pages; first += wipeBatch { // the first page holds only the schema
		last := min(first+wipeBatch-1, l.pages)
		if dirty, err = d.appendDirtyPages(ctx, dirty, l, first, last); err != nil {
			return err
		}
		if len(dirty) >= wipeBatch || len(dirty) > 0 && last == l.pages {
			if err := d.clearPages(ctx, dirty); err != nil {
				return err
			}
			dirty = dirty[:0]
		}
	}
	return d.emptyWAL(ctx)
}

// appendDirtyPages appends the pages from first to last whose unused bytes aren't all zero.
func (d *DB) appendDirtyPages(ctx context.Context, dirty []uint32, l layout, first, last uint32) ([]uint32, error) {
	rows, err := d.Reads.QueryContext(ctx, pagesSQL, first, last)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var number uint32
		var page sql.RawBytes // the driver's own copy
		if err := rows.Scan(&number, &page); err != nil {
			return nil, err
		}
		if l.clearUnused(number, page) {
			dirty = append(dirty, number)
		}
	}
	return dirty, rows.Err()
}

// clearPages zeroes the unused bytes of pages, which are in ascending order. It reads them and the freelist again under the write lock,
// because they may have come into use since they were found.
func (d *DB) clearPages(ctx context.Context, numbers []uint32) error {
	return inTransaction(ctx, d.DB, nil, func(tx *sql.Tx) error {
		l, err := readLayout(ctx, tx, numbers[0], numbers[len(numbers)-1])
		if err != nil {
			return err
		}
		for _, number := range numbers {
			page, err := readPage(ctx, tx, number)
			if err == nil && l.clearUnused(number, page) {
				_, err = tx.ExecContext(ctx, "UPDATE sqlite_dbpage SET data = $2 WHERE pgno = $1", number, page)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func inTransaction(ctx context.Context, db *sql.DB, options *sql.TxOptions, fn func(*sql.Tx) error) error {
	tx, err := db.BeginTx(ctx, options)
	if err != nil {
		return err
	}
	if err := fn(tx); err != nil {
		_ = tx.Rollback() // err says what went wrong
		return err
	}
	return tx.Commit()
}

// emptyWAL copies the log into the file and truncates it.
func (d *DB) emptyWAL(ctx context.Context) error {
	for {
		if done, err := d.tryTruncateWAL(ctx); done || err != nil {
			return err
		}
		select {
		case <-time.After(truncateRetry):
		case <-ctx.Done():
			return errors.Join(errors.New("a reader of the SQLite file keeps its log from being truncated"), ctx.Err())
		}
	}
}

// tryTruncateWAL limits only the wait for readers, during which writes are blocked. A limit for the whole checkpoint could be too short
// for a slow disk every time.
func (d *DB) tryTruncateWAL(ctx context.Context) (done bool, err error) {
	conn, err := d.DB.Conn(ctx)
	if err != nil {
		return false, err
	}
	defer conn.Close()
	ctx = context.WithoutCancel(ctx) // the connection must get its usual timeout back
	if _, err := conn.ExecContext(ctx, "PRAGMA "+busyTimeout(truncateTimeout)); err != nil {
		return false, err
	}
	var busy, frames, copied int
	err = conn.QueryRowContext(ctx, "PRAGMA wal_checkpoint(TRUNCATE)").Scan(&busy, &frames, &copied)
	_, resetErr := conn.ExecContext(ctx, "PRAGMA "+busyTimeout(lockWait))
	return busy == 0, errors.Join(err, resetErr)
}
