package contacts

import (
	"context"
	_ "embed"

	"go.mau.fi/util/dbutil"

	"session-manager/node/store/database"
)

var (
	//go:embed statements/delete_unknown_pairs.sql
	deleteUnknownPairsSQL string
	//go:embed statements/delete_unknown_marks.sql
	deleteUnknownMarksSQL string
)

// lockPairsByLIDSQL takes the locks in the order in which pairs are stored. An account that is learning one of the pairs holds its lock,
// so the statements that follow see that account's row.
const lockPairsByLIDSQL = "SELECT 1 FROM whatsmeow_lid_map WHERE lid = ANY ($1::text[]) ORDER BY pn FOR UPDATE"

// ForgetKnown runs a statement that deletes rows of known_numbers, and then deletes those of their pairs that no account knows any more.
// It returns how many rows the statement deleted. It must run in a transaction, and returns errors untranslated.
func ForgetKnown(ctx context.Context, db *database.Client, statement string, args ...any) (int64, error) {
	rows, err := db.Query(ctx, statement+" RETURNING lid", args...)
	lids, err := dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[string], err).AsList()
	if err != nil {
		return 0, err
	}
	return int64(len(lids)), DeleteUnknownPairs(ctx, db, lids)
}

// DeleteUnknownPairs deletes the pairs of those LIDs that no account knows. A pair that is older than known_numbers stays, because nothing
// records who knows it. DeleteUnknownPairs must run in a transaction, and returns errors untranslated.
//
// No cache has to be cleared, because an account caches only the pairs that it knows.
func DeleteUnknownPairs(ctx context.Context, db *database.Client, lids []string) error {
	if len(lids) == 0 {
		return nil
	}
	statements := []string{lockPairsByLIDSQL, deleteUnknownPairsSQL, deleteUnknownMarksSQL}
	if !db.HasWritableCTEs() { // a transaction on SQLite has locked everything
		statements = statements[1:]
	}
	for _, statement := range statements {
		if _, err := db.Exec(database.Typed(ctx), statement, lids); err != nil {
			return err
		}
	}
	return nil
}
