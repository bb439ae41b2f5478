package migrations

import (
	"context"
	_ "embed"
	"errors"
	"fmt"

	"github.com/pressly/goose/v3"

	"session-manager/node/store/database"
	"session-manager/node/store/seal"
)

// v1Schema is the first schema that the releases before 1.0 can't use. Release 0.5 has the one before it.
const v1Schema = 43

//go:embed shared/00043_v1.sql
var v1SQL string

// ErrDryRun means that Options.DryRun has prevented the upgrade.
var ErrDryRun = errors.New("the database is from a release before 1.0, and a dry run doesn't upgrade it. " +
	"Back it up, and start a node of 1.0 first")

// step is a part of a transaction.
type step func(context.Context, *database.Client) error

// upgradeToV1 takes a database from an older schema to v1Schema. An empty database has the schema 0.
func upgradeToV1(ctx context.Context, db *database.Client, provider *goose.Provider, schema int64, o Options) error {
	if schema > 0 {
		if err := checkNoOldNodes(ctx, db, o); err != nil {
			return err
		}
		if err := seal.Check(ctx, db, o.MasterKeys); err != nil {
			return fmt.Errorf("%w. Nothing was changed. To upgrade the database to 1.0, start a node with --store-key-file", err)
		}
		if o.DryRun {
			return ErrDryRun
		}
		db.Logger.Info("upgrading the database to 1.0", "schema", schema)
	}

	// The first transaction locks the old programs out. From 0.5, it is also the only one, so a failure leaves the database as it was.
	if schema < v1Schema-1 {
		if err := transact(ctx, db, lockOutNodes, lockOutCommands); err != nil {
			return fmt.Errorf("lock out earlier releases: %w", err)
		}
		if _, err := provider.UpTo(ctx, v1Schema-1); err != nil {
			return fmt.Errorf("migrate: %w", err)
		}
	}

	if err := transact(ctx, db, lockOutNodes, lockOutCommands, convertSettings, o.convertWebhooks, alterTables); err != nil {
		return fmt.Errorf("upgrade to 1.0: %w", err)
	}

	if schema > 0 {
		db.Logger.Warn("upgraded the database to 1.0; to go back to an earlier release, restore a backup with that release's program")
	}
	return nil
}

// transact runs steps in one transaction. goose can't do that here, because package seal must use the same transaction.
func transact(ctx context.Context, db *database.Client, steps ...step) error {
	return db.DoTxn(ctx, nil, func(ctx context.Context) error {
		if db.Kind() == "postgres" {
			// A backup may hold a table for hours, while autovacuum gives way after a second. The steps compute between their statements.
			err := execAll(ctx, db, "SET LOCAL lock_timeout = '2s'", "SET LOCAL idle_in_transaction_session_timeout = '1min'",
				"SET LOCAL statement_timeout = 0")
			if err != nil {
				return err
			}
		}

		for _, run := range steps {
			if err := run(ctx, db); err != nil {
				return err
			}
		}
		return nil
	})
}

func execAll(ctx context.Context, db *database.Client, statements ...string) error {
	for _, statement := range statements {
		if _, err := db.Exec(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

// lockOutNodes stops the nodes of all releases before 1.0, unless that is done already. They check no version, but they read birth.born
// before they take a lease. A node that still has a lease finds its fences raised.
//
// Unlike the command new-generation, lockOutNodes keeps the recorded revision and lineage, so rule 1 still detects an empty etcd and
// another database.
func lockOutNodes(ctx context.Context, db *database.Client) error {
	if found, err := db.HasColumn(ctx, "birth", "born"); err != nil || !found {
		return err
	}
	err := execAll(ctx, db,
		"ALTER TABLE birth RENAME COLUMN born TO bootstrapped",
		"UPDATE birth SET generation = generation + 1, bootstrapped = false")
	if err != nil {
		return err
	}

	// An interrupted import can be completed only while its token equals the fence.
	const raise = " SET generation = (SELECT generation FROM birth), revision = 0 WHERE EXISTS (SELECT 1 FROM birth)"
	hasImports, err := db.HasColumn(ctx, "portings", "generation")
	if hasImports {
		const isCurrent = "(cliente, generation, revision) IN (SELECT cliente, generation, revision FROM fences)"
		_, err = db.Exec(ctx, "UPDATE portings"+raise+" AND "+isCurrent)
	}
	if err != nil {
		return err
	}

	_, err = db.Exec(ctx, "UPDATE fences"+raise)
	return err
}

// lockOutCommands stops the commands of 0.4 and 0.5 that never read birth.born, such as export and encrypt. All of them read
// encryption.marker when they open the database.
func lockOutCommands(ctx context.Context, db *database.Client) error {
	found, err := db.HasColumn(ctx, "encryption", "marker")
	if found {
		_, err = db.Exec(ctx, "ALTER TABLE encryption RENAME COLUMN marker TO value_marker")
	}
	return err
}

// alterTables runs the migration's SQL file and records its version.
func alterTables(ctx context.Context, db *database.Client) error {
	dropTrigger := "DROP TRIGGER outbox_items_added"
	if db.Kind() == "postgres" {
		dropTrigger = "DROP FUNCTION pause_new_item CASCADE"
	}

	// Encryption renamed this column to lock out release 0.3.
	unused := "counted_at"
	if renamed, err := db.HasColumn(ctx, "birth", "locked_by_encryption"); err != nil {
		return err
	} else if renamed {
		unused = "locked_by_encryption"
	}

	return execAll(ctx, db, dropTrigger, "ALTER TABLE birth DROP COLUMN "+unused, v1SQL,
		fmt.Sprintf("INSERT INTO goose_db_version (version_id, is_applied) VALUES (%d, true)", v1Schema))
}
