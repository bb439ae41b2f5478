package store

import (
	"context"
	"embed"
	"fmt"
	"io/fs"

	"github.com/pressly/goose/v3"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/store/sqlstore/upgrades"

	"session-manager/node/store/database"
	"session-manager/node/store/device"
)

//go:embed migrations
var migrations embed.FS

// migrate brings whatsmeow's schema and ours up to date. It only goes forward, and one process runs it at a time.
func migrate(ctx context.Context, db *database.Client) error {
	dialects := map[string]goose.Dialect{"postgres": goose.DialectPostgres, "sqlite": goose.DialectSQLite3}
	files, err := fs.Sub(migrations, "migrations/"+db.Kind())
	if err != nil {
		return err
	}
	db.UpgradeTable = upgrades.Table
	db.VersionTable = "whatsmeow_version"
	return db.Pool.WithMigrationLock(ctx, func() error {
		ours, err := goose.NewProvider(dialects[db.Kind()], db.Pool.DB, files)
		if err != nil {
			return err
		}
		if _, err := ours.Up(ctx); err != nil {
			return fmt.Errorf("migrate: %w", err)
		}
		if err := sqlstore.NewWithWrappedDB(db.Database, nil).Upgrade(ctx); err != nil {
			return fmt.Errorf("migrate whatsmeow's tables: %w", err)
		}
		if err := device.AddSecretExpiry(ctx, db); err != nil {
			return fmt.Errorf("add an expiry to message secrets: %w", err)
		}
		return nil
	})
}
