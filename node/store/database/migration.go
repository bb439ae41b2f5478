package database

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/jackc/pgx/v5"
)

// MigrationTable exists only in a database that the migrate command has blocked: in the SQLite file whose data has moved, and in the
// Postgres database until the data is complete. Package node/importexport/topostgres creates it.
const MigrationTable = "store_migration"

var (
	// ErrMigrated means that the data of a SQLite file has moved to Postgres.
	ErrMigrated = errors.New("this database was migrated to Postgres")
	// ErrMigrationIncomplete means that a Postgres database is the target of a migration that was undone or hasn't finished.
	ErrMigrationIncomplete = errors.New("the migration to this database was undone or is incomplete: " +
		"use the SQLite database, wait for session-manager migrate, or run it again")
	// ErrNeverUsed means that a database has no cluster's identity.
	ErrNeverUsed = errors.New("no node has ever used this database")
)

// CheckNotBlocked returns ErrMigrated or ErrMigrationIncomplete if the migrate command has blocked the database. IsUnusable is
// true for both.
func (d *DB) CheckNotBlocked(ctx context.Context) error {
	if found, err := d.hasTable(ctx, MigrationTable); err != nil || !found {
		return err
	}
	if d.Kind == "postgres" {
		return ErrMigrationIncomplete
	}
	var target string
	if err := d.QueryRowContext(ctx, "SELECT target FROM "+MigrationTable).Scan(&target); err != nil {
		return err
	}
	return fmt.Errorf("%w: pass --store %s, or go back with session-manager migrate --undo", ErrMigrated, target)
}

// CheckUsed returns ErrNeverUsed unless a node has used the database. It only reads, and works with any version of the schema or none.
func (d *DB) CheckUsed(ctx context.Context) error {
	if err := d.CheckNotBlocked(ctx); err != nil { // a blocked database hides its identity
		return err
	}
	used, err := d.hasTable(ctx, "birth")
	if used {
		err = d.QueryRowContext(ctx, "SELECT count(*) > 0 FROM birth").Scan(&used)
	}
	if err == nil && !used {
		return ErrNeverUsed
	}
	return err
}

func (d *DB) hasTable(ctx context.Context, name string) (bool, error) {
	query := "SELECT count(*) FROM sqlite_master WHERE name = $1"
	if d.Kind == "postgres" {
		query = "SELECT count(*) FROM pg_tables WHERE schemaname = current_schema() AND tablename = $1"
	}
	var found int
	err := d.QueryRowContext(ctx, query, name).Scan(&found)
	return found > 0, err
}

// ConnectBulk opens one connection to Postgres for copying whole tables. It lacks the short timeouts of a node's connections, because
// either side may be busy for longer than those allow.
func ConnectBulk(ctx context.Context, cfg Config) (*pgx.Conn, error) {
	if err := cfg.discover(ctx); err != nil {
		return nil, err
	}
	pool, err := postgresConfig(cfg)
	if err != nil {
		return nil, err
	}
	c := pool.ConnConfig
	c.ConnectTimeout, c.DialFunc = StatementTimeout, (&net.Dialer{Timeout: StatementTimeout}).DialContext
	if err := cfg.beforeConnect(ctx, c); err != nil {
		return nil, err
	}
	conn, err := pgx.ConnectConfig(ctx, c)
	if err != nil {
		return nil, Explain(err)
	}
	_, err = conn.Exec(ctx, "SET idle_in_transaction_session_timeout = 0; SET tcp_user_timeout = 0; SET statement_timeout = 0")
	if err != nil {
		return nil, errors.Join(err, conn.Close(ctx))
	}
	return conn, nil
}
