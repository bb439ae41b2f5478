package migrations

import (
	"context"
	"fmt"

	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/store/sqlstore/upgrades"

	"session-manager/node/store/database"
	"session-manager/node/store/device"
	"session-manager/node/store/seal"
)

// Options holds what a process knows apart from the database. All fields are optional.
type Options struct {
	// MasterKeys is the content of the key file. The upgrade of an encrypted database needs it.
	MasterKeys *seal.MasterKeys
	// Members is nil in a command, which knows no etcd.
	Members ListMembers
	// DataDir is the data directory that this process has locked.
	DataDir string
	// DryRun forbids the upgrade to 1.0, which can't be undone.
	DryRun bool
}

// Run brings whatsmeow's schema and ours up to date. It only goes forward, and one process runs it at a time. If the error is ErrOldNodes,
// ErrDryRun, ErrProgramTooOld or one about the key file, nothing was changed.
func Run(ctx context.Context, db *database.Client, o Options) error {
	db.UpgradeTable = upgrades.Table
	db.VersionTable = "whatsmeow_version"

	return db.Pool.WithMigrationLock(ctx, func() error {
		if err := db.Pool.CheckNotBlocked(ctx); err != nil {
			return err
		}
		if err := CheckDatabase(ctx, db); err != nil {
			return err
		}

		if err := migrateOwnTables(ctx, db, o); err != nil {
			return err
		}
		if err := sqlstore.NewWithWrappedDB(db.Database, nil).Upgrade(ctx); err != nil {
			return fmt.Errorf("migrate whatsmeow's tables: %w", err)
		}
		if err := device.ExtendTables(ctx, db); err != nil {
			return fmt.Errorf("extend whatsmeow's tables: %w", err)
		}
		if err := seal.Prepare(ctx, db, o.MasterKeys); err != nil {
			return fmt.Errorf("prepare encryption: %w", err)
		}
		return nil
	})
}

func migrateOwnTables(ctx context.Context, db *database.Client, o Options) error {
	provider, err := NewProvider(db.Pool.DB, db.Kind())
	if err != nil {
		return err
	}
	schema, latest, err := provider.GetVersions(ctx)
	if err != nil {
		return fmt.Errorf("read the schema's version: %w", err)
	}

	if schema > latest {
		db.Logger.Warn("a newer release has migrated the database; this one can still use it", "schema", schema, "known", latest)
	}
	if schema < v1Schema {
		if err := upgradeToV1(ctx, db, provider, schema, o); err != nil {
			return err
		}
	}

	if _, err := provider.Up(ctx); err != nil {
		return fmt.Errorf("migrate: %w", err)
	}
	return nil
}
