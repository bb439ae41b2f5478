package seal

import (
	"context"

	"session-manager/node/store/database"
)

// Release 03a8744c knows nothing about encryption, and would log in with the zeros that replace a device's keys. It can't be asked to
// check a flag, but it reads birth.counted_at before it takes a lease. This release doesn't use that column, so renaming it stops only
// the older one.

// lockOut makes older releases unable or able to run on the store. It does nothing if that is already so. It returns errors
// untranslated.
func lockOut(ctx context.Context, db *database.Client, locked bool) error {
	isLocked, err := isLockedOut(ctx, db)
	if err != nil || isLocked == locked {
		return err
	}
	rename := "ALTER TABLE birth RENAME COLUMN locked_by_encryption TO counted_at"
	if locked {
		rename = "ALTER TABLE birth RENAME COLUMN counted_at TO locked_by_encryption"
	}
	return db.DoTxn(ctx, nil, func(ctx context.Context) error {
		if db.Kind() == "postgres" {
			// A backup may hold the table for hours, and the heartbeats of all nodes would queue up behind the ALTER TABLE.
			if _, err := db.Exec(ctx, "SET LOCAL lock_timeout = '1s'"); err != nil {
				return err
			}
		}
		_, err := db.Exec(ctx, rename)
		return err
	})
}

func isLockedOut(ctx context.Context, db *database.Client) (bool, error) {
	return hasColumn(ctx, db, "birth", "locked_by_encryption")
}

// hasColumn reports whether a table exists and has a column.
func hasColumn(ctx context.Context, db *database.Client, table, column string) (bool, error) {
	query := "SELECT count(*) FROM pragma_table_info($1) WHERE name = $2"
	if db.Kind() == "postgres" {
		query = "SELECT count(*) FROM pg_attribute WHERE attrelid = to_regclass($1) AND attname = $2"
	}
	var n int
	err := db.QueryRow(ctx, query, table, column).Scan(&n)
	return n > 0, err
}
