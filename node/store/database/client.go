package database

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"go.mau.fi/util/dbutil"
	"golang.org/x/time/rate"

	"session-manager/node/lib/tally"
	"session-manager/node/ownership"
)

// Client is the database as the store's packages use it. It runs statements and transactions, translates and logs their
// errors, and on SQLite lets small writes share a commit. It is safe for concurrent use, but its exported fields must not
// change once statements run.
type Client struct {
	*dbutil.Database // runs statements, within the transaction of their context if there is one

	Pool       *DB
	Polls      *sql.DB           // connections reserved for heartbeats, and on SQLite for urgent reads
	Process    ownership.Process // this process, as recorded in fences and events
	Logger     *slog.Logger
	Timeout    time.Duration // time limit of one write, or of one read by an owner
	OnRejected func()        // if set, called for each value of an account that the database rejects
	Results    *tally.Tally  // may be nil
	Breaker    Breaker

	failureLog   rate.Sometimes // limits log lines about failed statements
	rejectionLog rate.Sometimes // limits log lines about rejected values
	group        *groupCommit   // nil on Postgres
	damaged      atomic.Bool
}

// failureLogInterval is the minimum time between two log lines about failed statements.
const failureLogInterval = 10 * time.Second

// CommandLogger is the logger of commands. It prints only warnings, such as the one that follows an upgrade.
var CommandLogger = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))

// NewClient returns a client that uses pool. If it succeeds, closing the client closes pool.
func NewClient(pool *DB, process ownership.Process, log *slog.Logger) (*Client, error) {
	dialect := "pgx" // dbutil's name for Postgres
	if pool.Kind == "sqlite" {
		dialect = "sqlite3"
	}
	wrapped, err := dbutil.NewWithDB(pool.DB, dialect)
	if err != nil {
		return nil, err
	}
	polls, err := pool.OpenPolls()
	if err != nil {
		return nil, err
	}
	return &Client{
		Database: wrapped, Pool: pool, Polls: polls, Process: process, Logger: log, Timeout: StatementTimeout,
		failureLog: rate.Sometimes{Interval: failureLogInterval}, rejectionLog: rate.Sometimes{First: 1, Interval: failureLogInterval},
	}, nil
}

// Close stops the group commit and closes all connections.
func (db *Client) Close() error {
	if db.group != nil {
		db.group.close()
	}
	return errors.Join(db.Polls.Close(), db.Pool.Close())
}

// Kind returns "postgres" or "sqlite".
func (db *Client) Kind() string { return db.Pool.Kind }

// HasWritableCTEs reports whether one statement can write to several tables and read what it has written. If not, writes
// share transactions instead: see RunJob.
func (db *Client) HasWritableCTEs() bool { return db.group == nil }

// RunJob runs j in a transaction that it may share with other jobs, and returns its error untranslated. It requires
// EnableGroupCommit. If ctx ends first, the outcome is unknown.
func (db *Client) RunJob(ctx context.Context, j *Job) error { return db.group.submit(ctx, j) }

// OtherNodes returns the names of the other nodes that use the database.
func (db *Client) OtherNodes(ctx context.Context) ([]string, error) {
	others, err := db.Pool.OtherNodes(ctx)
	return others, db.WrapError(err)
}

// Ping returns nil if the database responds.
func (db *Client) Ping(ctx context.Context) error { return db.WrapError(db.RawDB.PingContext(ctx)) }

// Now returns the time by the database's clock, which account.Position uses too. Everything stored after the call has a
// later time.
func (db *Client) Now(ctx context.Context) (time.Time, error) {
	var now int64
	err := db.QueryRow(ctx, "SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint").Scan(&now)
	return FromMicros(now - 1), db.WrapError(err) // SQLite's clock has a resolution of one millisecond
}

// Exists reports whether query, whose only parameter is an account, returns a row.
func (db *Client) Exists(ctx context.Context, query string, c ownership.Cliente) (bool, error) {
	var one int
	err := db.QueryRow(ctx, query, int64(c)).Scan(&one)
	if errors.Is(err, sql.ErrNoRows) {
		return false, nil
	}
	return err == nil, db.WrapError(err)
}

// HasColumn reports whether a table exists and has a column. It returns errors untranslated.
func (db *Client) HasColumn(ctx context.Context, table, column string) (bool, error) {
	query := "SELECT count(*) FROM pragma_table_info($1) WHERE name = $2"
	if db.Kind() == "postgres" {
		query = "SELECT count(*) FROM pg_attribute WHERE attrelid = to_regclass($1) AND attname = $2"
	}

	var n int
	err := db.QueryRow(ctx, query, table, column).Scan(&n)
	return n > 0, err
}
