package database

import (
	"context"
	"errors"
	"fmt"
)

// minPostgresVersion is the oldest usable major version.
const minPostgresVersion = 12

// errOldPostgres means that Postgres has to be upgraded.
var errOldPostgres = errors.New("this version of Postgres is too old")

// CheckVersion returns an error if Postgres is too old. IsUnusable is true for that error.
func (d *DB) CheckVersion(ctx context.Context) error {
	if d.Kind != "postgres" {
		return nil
	}
	var version int
	if err := d.QueryRowContext(ctx, "SELECT current_setting('server_version_num')::int").Scan(&version); err != nil {
		return err
	}
	return checkVersionNum(version)
}

// checkVersionNum checks a value of server_version_num, which is 150004 for 15.4.
func checkVersionNum(version int) error {
	if major := version / 10_000; major < minPostgresVersion {
		return fmt.Errorf("%w: %d: upgrade it to %d or newer", errOldPostgres, major, minPostgresVersion)
	}
	return nil
}
