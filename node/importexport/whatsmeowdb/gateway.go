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
	// readable has the gateway's rows. For SQLite it is a private copy.
	readable *dbutil.Database
	place
}

// place is where a database is.
type place interface {
	// idle returns an error if another program has the database open.
	idle(ctx context.Context) error
	// live opens the database itself, to change it. The caller closes it.
	live(ctx context.Context) (*dbutil.Database, error)
}

// errRead ends the transaction of a read, which changes nothing.
var errRead = errors.New("read")

// openGateway opens a gateway's database for reading. It fails if the gateway runs.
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
	if err := g.reading(ctx, func(context.Context) error { return nil }); err != nil {
		return nil, errors.Join(err, g.readable.Close())
	}
	return g, nil
}

// wrap gives a connection whatsmeow's schema.
func wrap(db *sql.DB, dialect string) (*dbutil.Database, error) {
	wrapped, err := dbutil.NewWithDB(db, dialect)
	if err != nil {
		return nil, err
	}
	wrapped.UpgradeTable = upgrades.Table
	wrapped.VersionTable = "whatsmeow_version"
	return wrapped, nil
}

// reading runs fn in a transaction that sees whatsmeow's latest schema. It is rolled back, so the gateway keeps its own.
func (g *gateway) reading(ctx context.Context, fn func(ctx context.Context) error) error {
	err := g.readable.DoTxn(ctx, &dbutil.TxnOptions{Isolation: isolation(g.readable)}, func(ctx context.Context) error {
		if err := patient(ctx, g.readable); err != nil {
			return err
		}
		if err := upgrade(ctx, g.readable, g.name); err != nil {
			return err
		}
		if err := fn(ctx); err != nil {
			return err
		}
		return errRead
	})
	if errors.Is(err, errRead) {
		return nil
	}
	return err
}

// isolation returns the level at which a transaction sees one state of the database. SQLite knows no other.
func isolation(db *dbutil.Database) sql.IsolationLevel {
	if db.Dialect == dbutil.Postgres {
		return sql.LevelRepeatableRead
	}
	return sql.LevelDefault
}

// patient keeps Postgres from ending a transaction that has much to do, or waits for the other database.
func patient(ctx context.Context, db *dbutil.Database) error {
	if db.Dialect != dbutil.Postgres {
		return nil
	}
	_, err := db.Exec(ctx, `SET LOCAL idle_in_transaction_session_timeout = 0; SET LOCAL statement_timeout = 0; SET LOCAL lock_timeout = '5s'`)
	return err
}

// upgrade brings whatsmeow's schema up to date.
func upgrade(ctx context.Context, db *dbutil.Database, name string) error {
	there, err := columnsOf(ctx, db)
	if isForeign(err) || err == nil && there["device"] == nil {
		return errForeign(name)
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
		return errNew(name, version, compatible)
	}
	if err != nil {
		return fmt.Errorf("%s has an old schema, which can't be upgraded: start the gateway's newest release once: %w", name, err)
	}
	return nil
}
