package outbox

import (
	"context"
	"time"

	"session-manager/node/codes"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// EraseStatements delete the large parts of account $1's outbox, up to $2 rows each. The rest goes with the account's settings.
var EraseStatements = []string{
	database.BatchDelete("outbox_items", "cliente = $1", "cliente, id"),
	database.BatchDelete("outbox_item_files", "cliente = $1", "cliente, sha256, item"),
	database.BatchDelete("outbox_files", "cliente = $1", "cliente, sha256, part"),
}

// Prune deletes up to limit items that were finished more than age ago, and returns their number.
func (s *Store) Prune(ctx context.Context, age time.Duration, limit int) (int64, error) {
	now, err := s.db.Now(ctx)
	if err != nil {
		return 0, err
	}

	n, err := s.pruned.Delete(ctx, s.db, `DELETE FROM outbox_items WHERE (cliente, id) IN (SELECT cliente, id FROM outbox_items
		WHERE finished_at > 0 AND finished_at >= (SELECT $3::bigint) AND finished_at < (SELECT $1::bigint) AND report_at = 0
		ORDER BY finished_at LIMIT (SELECT $2::bigint)) RETURNING finished_at`, database.Micros(now.Add(-age)), limit)
	return n, s.db.WrapError(err)
}

// EraseChats ends the items whose chat is one of jids, and erases their recipient and content. The rows stay until they are pruned, so that
// a retry of a request doesn't write to the person again.
func (q *Queue) EraseChats(ctx context.Context, jids []string) error {
	db := q.guard.DB
	for after := ""; ; {
		ids, err := fence.Read(ctx, q.guard, func(ctx context.Context) ([]string, error) {
			ids, err := queryColumn[string](database.Typed(ctx), db, `SELECT id FROM outbox_items WHERE cliente + 0 = $1::bigint
				AND id > $2::text AND chat <> '' AND chat = ANY ($3::text[]) ORDER BY id LIMIT $4::bigint`, q.cliente, after, jids, batchSize)
			if err != nil {
				return nil, err
			}
			length, err := batchLength(ctx, db, q.cliente, ids)
			return ids[:length], err
		})
		if err != nil {
			return err
		}
		if err := q.erase(ctx, ids); err != nil || len(ids) == 0 {
			return err
		}
		after = ids[len(ids)-1]
	}
}

// erase implements EraseChats for some items. ids is sorted.
func (q *Queue) erase(ctx context.Context, ids []string) error {
	db := q.guard.DB
	return q.guard.Transact(ctx, func(ctx context.Context) error {
		if len(ids) == 0 {
			return nil
		}
		locked, _, err := lockQueue(ctx, db, q.guard.Hold.Cliente())
		if err != nil {
			return err
		}

		// An item that is being sent can't be canceled, because its message may have arrived.
		unfinished, err := queryColumn[string](database.Typed(ctx), db, `UPDATE outbox_items SET
			state = CASE WHEN state = 'sending' THEN 'failed' ELSE 'canceled' END,
			error_code = CASE WHEN state = 'sending' THEN $5::text ELSE '' END, `+setFinished+`
			WHERE `+inBatch+` AND state IN ('queued', 'sending') RETURNING id`, q.cliente, ids, ids[0], ids[len(ids)-1], codes.OutcomeUnknown.Name)
		if err != nil {
			return err
		}
		_, err = db.Exec(database.Typed(ctx), `UPDATE outbox_items SET recipient = '', chat = '', tag = '', error_message = '',
			message = NULL, report_at = 0 WHERE `+inBatch, q.cliente, ids, ids[0], ids[len(ids)-1])
		if err != nil {
			return err
		}

		if err := freeRoom(ctx, db, q.cliente, unfinished); err != nil {
			return err
		}
		return wake(ctx, db, locked)
	})
}
