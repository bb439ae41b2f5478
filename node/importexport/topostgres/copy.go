package topostgres

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// progressInterval is the time between two reports on a large table.
const progressInterval = 5 * time.Second

// errDiffers means that a table doesn't have the same rows in both databases.
var errDiffers = errors.New("the two databases differ")

// copier copies and verifies tables within the target's transaction.
type copier struct {
	*Migration
	src      *source
	dst      *target
	replaced int64 // texts that were changed while copying
}

// copyAll replaces the rows of all tables, and then verifies them.
func (c *copier) copyAll(ctx context.Context) error {
	if err := c.checkVersions(ctx); err != nil {
		return err
	}
	if _, err := c.dst.conn.Exec(ctx, "TRUNCATE "+quoteAll(dataTables())); err != nil {
		return err
	}
	var tables []table
	for _, name := range dataTables() {
		t, err := c.describe(ctx, name)
		if err != nil {
			return err
		}
		tables = append(tables, t)
	}
	for _, t := range tables {
		if err := c.copy(ctx, t); err != nil {
			return fmt.Errorf("copy %s: %w", t.name, err)
		}
	}
	c.report("Verifying the copy.")
	for _, t := range tables {
		if err := c.verify(ctx, t); err != nil {
			return fmt.Errorf("verify the copy: %w", err)
		}
	}
	return nil
}

func (c *copier) copy(ctx context.Context, t table) error {
	rows, err := c.read(ctx, t)
	if err != nil {
		return err
	}
	defer rows.Close()
	// Triggers would change the rows, or count them a second time. Foreign keys are still checked.
	if _, err := c.dst.conn.Exec(ctx, "ALTER TABLE "+quote(t.name)+" DISABLE TRIGGER USER"); err != nil {
		return err
	}
	var readErr error // CopyFrom keeps only its text
	tick := c.progress("Copying", t)
	n, err := c.dst.conn.CopyFrom(ctx, pgx.Identifier{t.name}, t.columnNames(), pgx.CopyFromFunc(func() (row []any, _ error) {
		tick()
		row, readErr = rows.next()
		return row, readErr
	}))
	if readErr != nil {
		return readErr
	} else if err != nil {
		return err
	}
	c.replaced += rows.replaced
	if _, err := c.dst.conn.Exec(ctx, "ALTER TABLE "+quote(t.name)+" ENABLE TRIGGER USER"); err != nil || n == 0 {
		return err
	}
	for _, column := range t.columns {
		if column.Sequence == "" {
			continue
		}
		advance := "SELECT setval($1::text::regclass, GREATEST(max(" + quote(column.Name) + "), 1)) FROM " + quote(t.name)
		if _, err := c.dst.conn.Exec(ctx, advance, column.Sequence); err != nil {
			return err
		}
	}
	// Without statistics, the first nodes would plan their queries for an empty table.
	if _, err := c.dst.conn.Exec(ctx, "ANALYZE "+quote(t.name)); err != nil {
		return err
	}
	c.report("Copied %s (rows: %d)", t.name, n)
	return nil
}

// verify reads a table from both databases, and returns errDiffers unless they have the same rows.
func (c *copier) verify(ctx context.Context, t table) error {
	var want, got digest
	from, err := c.read(ctx, t)
	if err != nil {
		return err
	}
	defer from.Close()
	for tick := c.progress("Reading", t); ; tick() {
		row, err := from.next()
		if err != nil {
			return fmt.Errorf("%s: %w", t.name, err)
		} else if row == nil {
			break
		}
		want.add(row)
	}
	to, err := c.dst.conn.Query(ctx, "SELECT "+quoteAll(t.columnNames())+" FROM "+quote(t.name))
	if err != nil {
		return err
	}
	defer to.Close()
	for tick := c.progress("Comparing", t); to.Next(); tick() {
		row, err := to.Values()
		if err != nil {
			return err
		}
		got.add(row)
	}
	if err := to.Err(); err != nil || got == want {
		return err
	}
	return fmt.Errorf("%w in the contents of %s (rows in SQLite: %d; in Postgres: %d)", errDiffers, t.name, want.rows, got.rows)
}

// progress returns a function to call for each row, which reports the count now and then.
func (c *copier) progress(action string, t table) func() {
	rows, last := 0, time.Now()
	return func() {
		if rows++; time.Since(last) >= progressInterval {
			last = time.Now()
			c.report("%s %s: %d rows so far", action, t.name, rows)
		}
	}
}
