package database

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"strings"
)

// EnableGroupCommit routes all statements outside of transactions, including those of whatsmeow's stores. SQLite has
// one writer at a time, and its commits wait for the disk, so small writes share commits and reads use their own
// connections. Bulk deletions get their own transactions, because they may take long.
//
// EnableGroupCommit is for SQLite only, and must be called before the client is used concurrently.
func (db *Client) EnableGroupCommit() {
	db.group = startGroupCommit(db)
	db.ReadOnlyDB = db.Pool.Reads
	db.LoggingDB.UnderlyingExecable = sqliteRouter{db}
}

// sqliteRouter sends each statement to the group commit, the write connection or the read connections.
type sqliteRouter struct{ db *Client }

// ExecContext executes a statement. Small ones share a transaction, unless they are urgent.
func (s sqliteRouter) ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error) {
	var result sql.Result
	var err error
	run := func(ctx context.Context) (err error) {
		res, err := s.db.Execable(ctx).ExecContext(ctx, query, args...)
		if err != nil {
			return err
		}
		n, err := res.RowsAffected() // calling this later would wait for the connection
		result = driver.RowsAffected(n)
		return err
	}
	switch word := firstWord(query); {
	case isUrgent(ctx):
		return s.db.Pool.ExecContext(ctx, query, args...)
	case IsSmallWrite(query):
		err = s.db.group.submit(ctx, &Job{single: true, Run: run})
	case word == "DELETE", word == "WITH":
		err = s.db.DoTxn(ctx, nil, run)
	default: // PRAGMA and VACUUM, for example, can't run in transactions
		return s.db.Pool.ExecContext(ctx, query, args...)
	}
	if err != nil {
		return nil, err
	}
	return result, nil
}

// IsSmallWrite reports whether a write touches few rows: it is an INSERT or UPDATE, or begins by checking a fence, like the writes
// of accounts.
func IsSmallWrite(query string) bool {
	query = withoutComments(query)
	return strings.HasPrefix(query, "INSERT") || strings.HasPrefix(query, "UPDATE") || strings.HasPrefix(query, "WITH f AS")
}

// QueryContext executes a statement that returns rows.
func (s sqliteRouter) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	return s.poolFor(ctx, query).QueryContext(ctx, query, args...)
}

// QueryRowContext executes a statement that returns a row.
func (s sqliteRouter) QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row {
	return s.poolFor(ctx, query).QueryRowContext(ctx, query, args...)
}

// poolFor returns the connections to use for a statement that returns rows.
func (s sqliteRouter) poolFor(ctx context.Context, query string) *sql.DB {
	switch {
	case !isRead(query):
		return s.db.Pool.DB
	case isUrgent(ctx):
		return s.db.Polls
	}
	return s.db.Pool.Reads
}

// isRead reports whether a statement certainly writes nothing.
func isRead(query string) bool {
	switch firstWord(query) {
	case "SELECT":
		return true
	case "WITH":
		return !strings.Contains(query, "INSERT ") && !strings.Contains(query, "UPDATE ") && !strings.Contains(query, "DELETE ")
	}
	return false
}

// withoutComments returns a statement without the comments before it.
func withoutComments(query string) string {
	for query = strings.TrimSpace(query); strings.HasPrefix(query, "--"); query = strings.TrimSpace(query) {
		_, query, _ = strings.Cut(query, "\n")
	}
	return query
}

// firstWord returns the first word of a statement after its comments.
func firstWord(query string) string {
	query = withoutComments(query)
	end := strings.IndexFunc(query, func(r rune) bool { return r < 'A' || r > 'Z' })
	if end < 0 {
		return query
	}
	return query[:end]
}
