package store

import (
	"context"
	"database/sql"
	"embed"
	"fmt"
	"io/fs"

	"github.com/pressly/goose/v3"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/store/sqlstore/upgrades"

	"session-manager/node/store/database"
	"session-manager/node/store/device"
	"session-manager/node/store/seal"
)

//go:embed migrations
var migrations embed.FS

// UpgradeSchema brings the schema up to date as Open does, for a command that works on whole tables and needs no Store.
func UpgradeSchema(ctx context.Context, db *database.Client) error { return migrate(ctx, db, nil) }

// migrate brings whatsmeow's schema and ours up to date. It only goes forward, and one process runs it at a time.
func migrate(ctx context.Context, db *database.Client, masters *seal.MasterKeys) error {
	dialects := map[string]goose.Dialect{"postgres": goose.DialectPostgres, "sqlite": goose.DialectSQLite3}
	files, err := fs.Sub(migrations, "migrations/"+db.Kind())
	if err != nil {
		return err
	}
	db.UpgradeTable = upgrades.Table
	db.VersionTable = "whatsmeow_version"
	var options []goose.ProviderOption
	if db.Kind() == "postgres" {
		options = append(options, goose.WithSessionLocker(lockTimeout{}))
	}
	return db.Pool.WithMigrationLock(ctx, func() error {
		if err := db.Pool.CheckNotBlocked(ctx); err != nil {
			return err
		}
		ours, err := goose.NewProvider(dialects[db.Kind()], db.Pool.DB, files, options...)
		if err != nil {
			return err
		}
		if _, err := ours.Up(ctx); err != nil {
			return fmt.Errorf("migrate: %w", err)
		}
		if err := sqlstore.NewWithWrappedDB(db.Database, nil).Upgrade(ctx); err != nil {
			return fmt.Errorf("migrate whatsmeow's tables: %w", err)
		}
		if err := device.ExtendTables(ctx, db); err != nil {
			return fmt.Errorf("extend whatsmeow's tables: %w", err)
		}
		if err := seal.Prepare(ctx, db, masters); err != nil {
			return fmt.Errorf("prepare encryption: %w", err)
		}
		return nil
	})
}

// lockTimeout makes a migration give up after waiting a second for a table, and the node tries again later. A backup
// may hold a table for hours, and the queries of all running nodes would queue up behind a waiting ALTER TABLE.
//
// It implements goose's SessionLocker only because those hooks run on the migrations' connection. It takes no lock.
type lockTimeout struct{}

func (lockTimeout) SessionLock(ctx context.Context, conn *sql.Conn) error {
	_, err := conn.ExecContext(ctx, "SET lock_timeout = '1s'")
	return err
}

func (lockTimeout) SessionUnlock(ctx context.Context, conn *sql.Conn) error {
	_, err := conn.ExecContext(ctx, "RESET lock_timeout")
	return err
}
