package whatsmeowdb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/store/sqlstore/upgrades"
)

// gateway is one database of another gateway.
type gateway struct {
	name string // for messages, without a password
	// reader is the connection for reading the gateway's rows. For SQLite it uses a private copy.
	reader *dbutil.Database
	location
}

// location is a SQLite file or a Postgres database.
type location interface {
	// checkIdle returns an error if another program has the database open.
	checkIdle(ctx context.Context) error
	// openLive opens the actual database, not a copy, for writing. The caller closes it.
	openLive(ctx context.Context) (*dbutil.Database, error)
}

// errRollback rolls back a read transaction.
var errRollback = errors.New("read")

// openGateway opens a gateway's database for reading. It fails if the gateway is running.
func openGateway(ctx context.Context, url string, warn func(string)) (*gateway, error) {
	var g *gateway
	var err error
	switch scheme, file, _ := strings.Cut(url, ":"); scheme {
	case "sqlite":
		g, err = openFile(ctx, strings.TrimPrefix(file, "//"), warn)
	case "postgres", "postgresql":
		g, err = openServer(ctx, url)
	default:
		return nil, errScheme(scheme)
	}
	if err != nil {
		return nil, err
	}
	if err := g.withReadTx(ctx, func(context.Context) error { return nil }); err != nil {
		return nil, errors.Join(err, g.reader.Close())
	}
	return g, nil
}

// wrap returns db with whatsmeow's migrations attached.
func wrap(db *sql.DB, dialect string) (*dbutil.Database, error) {
	wrapped, err := dbutil.NewWithDB(db, dialect)
	if err != nil {
		return nil, err
	}
	wrapped.UpgradeTable = upgrades.Table
	wrapped.VersionTable = "whatsmeow_version"
	return wrapped, nil
}

// withReadTx runs fn in a transaction that sees whatsmeow's latest schema. The transaction is rolled back, so the
// gateway's schema stays unchanged.
func (g *gateway) withReadTx(ctx context.Context, fn func(ctx context.Context) error) error {
	err := g.reader.DoTxn(ctx, &dbutil.TxnOptions{Isolation: isolation(g.reader)}, func(ctx context.Context) error {
		if err := relaxTimeouts(ctx, g.reader); err != nil {
			return err
		}
		if err := upgrade(ctx, g.reader, g.name); err != nil {
			return err
		}
		if err := fn(ctx); err != nil {
			return err
		}
		return errRollback
	})
	if errors.Is(err, errRollback) {
		return nil
	}
	return err
}

// isolation returns the level at which a transaction sees a consistent snapshot. SQLite always provides one.
func isolation(db *dbutil.Database) sql.IsolationLevel {
	if db.Dialect == dbutil.Postgres {
		return sql.LevelRepeatableRead
	}
	return sql.LevelDefault
}

// relaxTimeouts keeps Postgres from ending a transaction that runs long or waits for the other database.
func relaxTimeouts(ctx context.Context, db *dbutil.Database) error {
	if db.Dialect != dbutil.Postgres {
		return nil
	}
	_, err := db.Exec(ctx, `SET LOCAL idle_in_transaction_session_timeout = 0; SET LOCAL statement_timeout = 0; SET LOCAL lock_timeout = '5s'`)
	return err
}

// upgrade brings whatsmeow's schema up to date.
func upgrade(ctx context.Context, db *dbutil.Database, name string) error {
	columns, err := columnsOf(ctx, db)
	if isNotDatabase(err) || err == nil && columns["device"] == nil {
		return errNotWhatsmeow(name)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	err = db.Upgrade(ctx)
	if errors.Is(err, dbutil.ErrUnsupportedDatabaseVersion) {
		version, compatible, err := versionOf(ctx, db, true)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		return errSchemaTooNew(name, version, compatible)
	}
	if err != nil {
		return fmt.Errorf("%s has an old schema that can't be upgraded; start the gateway's latest release once: %w", name, err)
	}
	return nil
}
