package device

import (
	"context"
	"fmt"

	"session-manager/node/store/database"
)

// ExtendTables adds our own columns and index to whatsmeow's tables if they are missing. This can't be one of our migrations: those run
// before whatsmeow creates its tables, and they would not run again if whatsmeow rebuilt one. Neither database rewrites a table for it.
func ExtendTables(ctx context.Context, db *database.Client) error {
	// SQLite allows only constant defaults here. purge.Pruner.Sweep replaces NULL.
	binary, expiry := "BLOB", "BIGINT"
	if db.Kind() == "postgres" {
		// Postgres evaluates now() once for all existing rows.
		binary, expiry = "BYTEA", fmt.Sprintf("BIGINT DEFAULT (extract(epoch FROM now()) * 1000000)::bigint + %d", PollSecretTTL.Microseconds())
	}
	for _, c := range []struct{ table, name, definition string }{
		// This column has no index, because building one on a large table would block incoming messages on all nodes.
		{"whatsmeow_message_secrets", "expires_at", expiry},
		{DeviceKeys.Table, "sealed", binary},
		{PreKeys.Table, "sealed", binary},
	} {
		if err := addColumn(ctx, db, c.table, c.name, c.definition); err != nil {
			return fmt.Errorf("%s.%s: %w", c.table, c.name, err)
		}
	}
	return addMACIndex(ctx, db)
}

// addMACIndex indexes whatsmeow's app state MACs by entry. Its primary key has the version before the entry, so each mutation of a patch
// would read its whole collection. While the index is built, only changes of app state wait.
func addMACIndex(ctx context.Context, db *database.Client) error {
	exists := "SELECT count(*) FROM sqlite_master WHERE name = 'app_state_macs_by_index'"
	if db.Kind() == "postgres" {
		exists = "SELECT count(to_regclass('app_state_macs_by_index'))"
	}
	var found int
	if err := db.QueryRow(ctx, exists).Scan(&found); err != nil || found > 0 {
		return err
	}
	return alter(ctx, db, "CREATE INDEX app_state_macs_by_index ON whatsmeow_app_state_mutation_macs (jid, name, index_mac, version)")
}

func addColumn(ctx context.Context, db *database.Client, table, name, definition string) error {
	if found, err := db.HasColumn(ctx, table, name); err != nil || found {
		return err
	}
	return alter(ctx, db, "ALTER TABLE "+table+" ADD COLUMN "+name+" "+definition)
}

// alter runs a statement that locks a table. It gives up after a second, because incoming messages queue up behind a statement that waits
// for its lock. The node tries again.
func alter(ctx context.Context, db *database.Client, statement string) error {
	return db.DoTxn(ctx, nil, func(ctx context.Context) error {
		if db.Kind() == "postgres" {
			if _, err := db.Exec(ctx, "SET LOCAL lock_timeout = '1s'"); err != nil {
				return err
			}
		}
		_, err := db.Exec(ctx, statement)
		return err
	})
}
