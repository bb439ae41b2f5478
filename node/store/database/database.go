package database

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"session-manager/node/ownership"
)

// ErrMisconfigured means that the configured database cannot be used, and that retrying won't help.
var ErrMisconfigured = errors.New("the database cannot be used")

// StatementTimeout is the time limit of one statement, including the wait for a connection. After that, the database counts
// as unreachable. A longer limit would let a hanging server hold up a send until its caller gives up, after 30 s.
const StatementTimeout = 8 * time.Second

// Config says where the database is and how to connect to it.
type Config struct {
	URL string // postgres://... or sqlite:FILE
	// PasswordFile holds Postgres's password. It is read for each new connection. If empty, the password in URL is
	// used.
	PasswordFile string
	Process      ownership.Process // names this node's connections
	MaxConns     int               // limit for Postgres; 0 means 16. SQLite has one for writes and two for reads

	// discover sets these.
	hosts  *hostChoice
	pooler bool // Postgres is behind a pooler

	timer statementTimer // set by Open
}

// DB is a pool of connections to Postgres or SQLite. It opens them on demand.
type DB struct {
	*sql.DB
	// Reads holds read-only connections to SQLite. They never wait for a writer, and see what was committed before the
	// read began. It is nil for Postgres.
	Reads   *sql.DB
	Kind    string // "postgres" or "sqlite"
	Address string // without the password, for messages
	File    File   // empty for Postgres

	config     Config
	pool       *pgxpool.Pool // nil for SQLite
	queue      *connQueue    // in front of pool, or of SQLite's write connection
	otherNodes func(ctx context.Context) ([]string, error)
	openPolls  func() (*sql.DB, error)
	lock       func(ctx context.Context, fn func() error) error
	trimWAL    func(ctx context.Context) // nil for Postgres
	users      *usersLock                // nil for Postgres
	wipes      wipeBudget
}

// Open prepares the connections to a database. Errors name the address, never the password.
func Open(ctx context.Context, cfg Config) (*DB, error) {
	address := withoutPassword(cfg.URL)
	var open func(Config) (*DB, error)
	switch {
	case strings.HasPrefix(cfg.URL, "postgres://"), strings.HasPrefix(cfg.URL, "postgresql://"):
		if err := cfg.discover(ctx); err != nil {
			return nil, fmt.Errorf("store %s: %w", address, err)
		}
		open = openPostgres
	case strings.HasPrefix(cfg.URL, "sqlite:"):
		open = openSQLite
	default:
		return nil, errors.New("invalid store; use postgres://... or sqlite:FILE") // a password could be anywhere in it
	}
	cfg.timer = newStatementTimer()
	db, err := open(cfg)
	if err != nil {
		return nil, fmt.Errorf("%w: store %s: %w", ErrMisconfigured, address, err)
	}
	db.Address = address
	db.config = cfg
	return db, nil
}

// Close closes all connections except those from OpenPolls.
func (d *DB) Close() error {
	if d.Reads == nil {
		return d.DB.Close()
	}
	return errors.Join(d.Reads.Close(), d.DB.Close())
}

// OpenPolls opens a separate pool that is reserved for heartbeats. The caller must close it.
func (d *DB) OpenPolls() (*sql.DB, error) { return d.openPolls() }

// OtherNodes returns the names of the other nodes that use the database.
func (d *DB) OtherNodes(ctx context.Context) ([]string, error) { return d.otherNodes(ctx) }

// TrimWAL keeps the write-ahead log of a SQLite file short. Call it after commits, one call at a time.
func (d *DB) TrimWAL(ctx context.Context) { d.trimWAL(ctx) }

// WithMigrationLock runs fn under the migration lock, so that only one process migrates at a time.
func (d *DB) WithMigrationLock(ctx context.Context, fn func() error) error { return d.lock(ctx, fn) }

func withoutPassword(text string) string {
	u, err := url.Parse(text)
	if err != nil {
		return "(unreadable URL)"
	}
	if q := u.Query(); q.Has("password") || q.Has("sslpassword") {
		q.Del("password")
		q.Del("sslpassword")
		u.RawQuery = q.Encode()
	}
	return u.Redacted()
}
