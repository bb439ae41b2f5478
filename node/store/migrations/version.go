package migrations

import (
	"context"
	"errors"
	"fmt"

	"session-manager/node/store/database"
)

// releases has the first release of each compatibility version, starting with version 1. Add a release if it has a feature that the
// previous one would misread.
var releases = [...]string{"1.0", "1.1", "1.2"}

// Version is this program's compatibility version. A node publishes it in etcd, and birth.min_version has the lowest one that may use
// the database.
const Version = len(releases)

// ReleaseOf returns the first release that has a compatibility version, or "unknown".
func ReleaseOf(version int) string {
	if version < 1 || version > Version {
		return "unknown"
	}
	return releases[version-1]
}

// Member is what a node publishes for the version rule.
type Member struct {
	Name          string
	Version       int // 0 before release 1.0
	KeepsRollback bool
}

// ListMembers returns the nodes that etcd lists now.
type ListMembers func(context.Context) ([]Member, error)

// ErrProgramTooOld means that the database has data that this program would misread.
var ErrProgramTooOld = errors.New("this program is too old for the database")

// CheckMinimum returns ErrProgramTooOld if a database's minimum is above Version.
func CheckMinimum(minimum int) error {
	if minimum <= Version {
		return nil
	}
	return fmt.Errorf("%w: the database needs compatibility version %d, and the program has %d. "+
		"Install the newest release that has run on this database, or restore a backup from before its upgrade",
		ErrProgramTooOld, minimum, Version)
}

// CheckDatabase calls CheckMinimum with the minimum of db. It only reads, and works with any version of the schema or none.
func CheckDatabase(ctx context.Context, db *database.Client) error {
	if found, err := db.HasColumn(ctx, "birth", "min_version"); err != nil || !found {
		return err
	}

	var minimum int
	if err := db.QueryRow(ctx, "SELECT COALESCE(MAX(min_version), 0) FROM birth").Scan(&minimum); err != nil {
		return err
	}
	return CheckMinimum(minimum)
}
