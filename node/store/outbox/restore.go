package outbox

import (
	"context"

	"session-manager/node/codes"
	"session-manager/node/store/database"
)

const whereDue = " WHERE finished_at = 0 AND NOT paused AND send_at <= " + nowSQL

// CountDue counts the items that FailRestored would fail.
func (s *Store) CountDue(ctx context.Context) (n int, err error) {
	err = s.db.QueryRow(ctx, "SELECT count(*) FROM outbox_items"+whereDue).Scan(&n)
	return n, s.db.WrapError(err)
}

// FailRestored fails the due items of all accounts in a store that was restored from a backup, because they may have been sent after the
// backup was made. Paused items stay paused, for a person to decide. Call it in the transaction that accepts the backup. It returns
// errors untranslated.
func FailRestored(ctx context.Context, db *database.Client) error {
	if _, err := db.Exec(ctx, `UPDATE outbox_items SET state = 'failed', error_code = $1, error_message = $2, report_at = `+nowSQL+`,
		`+setFinished+whereDue,
		codes.OutboxRestored.Name, codes.OutboxRestored.Text); err != nil {
		return err
	}
	for _, statement := range []string{
		`DELETE FROM outbox_item_files WHERE EXISTS (SELECT 1 FROM outbox_items i
			WHERE i.cliente = outbox_item_files.cliente AND i.id = outbox_item_files.item AND i.finished_at > 0)`,
		`DELETE FROM outbox_files WHERE NOT EXISTS (SELECT 1 FROM outbox_item_files u
			WHERE u.cliente = outbox_files.cliente AND u.sha256 = outbox_files.sha256)`,
		`UPDATE outbox_queues SET due_at = ` + nowSQL + `,
			open_items = (SELECT count(*) FROM outbox_items i WHERE i.cliente = outbox_queues.cliente AND i.finished_at = 0),
			file_bytes = (SELECT COALESCE(SUM(size), 0) FROM outbox_files f WHERE f.cliente = outbox_queues.cliente)
			WHERE cliente IN (SELECT cliente FROM outbox_items WHERE report_at > 0 AND finished_at > 0)`,
	} {
		if _, err := db.Exec(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

// ReplaceAPIKey gives the unfinished items of one API key to another, given the references to both. It works in steps, so that no
// statement times out.
func ReplaceAPIKey(ctx context.Context, db *database.Client, from, to string) error {
	for {
		n, err := database.RowsAffected(db.Exec(ctx, `UPDATE outbox_items SET api_key = $2 WHERE (cliente, id) IN (
			SELECT cliente, id FROM outbox_items WHERE finished_at = 0 AND api_key = $1 LIMIT 5000)`, from, to))
		if err != nil || n == 0 {
			return db.WrapError(err)
		}
	}
}
