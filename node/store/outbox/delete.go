package outbox

import (
	"cmp"
	"context"
	"time"

	"session-manager/node/codes"
	"session-manager/node/store/database"
)

// EraseStatements delete the large parts of account $1's outbox, up to $2 rows each. The rest goes with the account's settings.
var EraseStatements = []string{
	database.BatchDelete("outbox_items", "cliente = $1", "cliente, id"),
	database.BatchDelete("outbox_item_files", "cliente = $1", "cliente, item, sha256"),
	database.BatchDelete("outbox_files", "cliente = $1", "cliente, sha256"),
}

// Prune deletes up to limit items that were finished more than age ago, and returns their number.
func (s *Store) Prune(ctx context.Context, age time.Duration, limit int) (int64, error) {
	n, err := database.RowsAffected(s.db.Exec(ctx, `DELETE FROM outbox_items WHERE (cliente, id) IN (SELECT cliente, id FROM outbox_items
		WHERE finished_at > 0 AND finished_at < $1 AND NOT unreported ORDER BY finished_at LIMIT $2)`,
		database.Micros(time.Now().Add(-age)), limit))
	return n, s.db.WrapError(err)
}

// EraseChats deletes the items, in any state, whose chat is one of jids.
func (q *Queue) EraseChats(ctx context.Context, jids []string) error {
	db := q.guard.DB
	for more := true; more; {
		err := q.guard.Transact(ctx, func(ctx context.Context) error {
			locked, found, err := lockQueue(ctx, db, q.guard.Hold.Cliente())
			if more = found; !found {
				return err
			}
			ids, err := queryIDs(database.Typed(ctx), db, `DELETE FROM outbox_items WHERE cliente = $1::bigint AND id IN (SELECT id
				FROM outbox_items WHERE cliente = $1::bigint AND chat = ANY ($2::text[]) LIMIT $3::bigint) RETURNING id`, q.cliente, jids, batchSize)
			if more = len(ids) == batchSize; err != nil || len(ids) == 0 {
				return err
			}
			return cmp.Or(releaseFiles(ctx, db, q.cliente, ids), wake(ctx, db, locked))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// FailRestored fails the due items of all accounts in a store that was restored from a backup, because they may have been sent after the
// backup was made. Call it in the transaction that accepts the backup. It returns errors untranslated.
func FailRestored(ctx context.Context, db *database.Client) error {
	if _, err := db.Exec(ctx, `UPDATE outbox_items SET state = 'failed', error_code = $1, error_message = $2, unreported = true, `+
		setFinished+" WHERE finished_at = 0 AND send_at <= "+nowSQL, codes.OutboxRestored.Name, codes.OutboxRestored.Text); err != nil {
		return err
	}
	for _, statement := range []string{
		`DELETE FROM outbox_item_files WHERE EXISTS (SELECT 1 FROM outbox_items i
			WHERE i.cliente = outbox_item_files.cliente AND i.id = outbox_item_files.item AND i.finished_at > 0)`,
		`DELETE FROM outbox_files WHERE NOT EXISTS (SELECT 1 FROM outbox_item_files u
			WHERE u.cliente = outbox_files.cliente AND u.sha256 = outbox_files.sha256)`,
		"UPDATE outbox_queues SET due_at = " + nowSQL + " WHERE cliente IN (SELECT cliente FROM outbox_items WHERE unreported)",
	} {
		if _, err := db.Exec(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}
