package migrations

import (
	"context"

	"session-manager/node/store/database"
)

// ResetRole removes the timeouts that release 0.2 set for the database role. It keeps values that an operator has set. On SQLite it does
// nothing.
func ResetRole(ctx context.Context, db *database.Client) {
	if db.Kind() != "postgres" {
		return
	}

	for _, name := range []string{"idle_in_transaction_session_timeout", "tcp_user_timeout"} {
		var ours bool
		err := db.QueryRow(ctx, "SELECT coalesce($1 = ANY (rolconfig), false) FROM pg_roles WHERE rolname = current_user", name+"=1500ms").
			Scan(&ours)
		if err == nil && ours {
			_, err = db.Exec(ctx, "ALTER ROLE CURRENT_USER RESET "+name)
		}
		if err != nil && !database.IsCode(err, "XX000") { // "tuple concurrently updated": by another node
			db.Logger.Warn("resetting a role timeout from an earlier release failed; it may affect other clients, "+
				"so run ALTER ROLE ... RESET manually", "setting", name, "err", err)
		}
	}
}
