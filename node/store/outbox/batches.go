package outbox

import (
	"context"
	"errors"
	"slices"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

const (
	// ofBatch selects the items of account $1 with the tag $2.
	ofBatch = " FROM outbox_items WHERE cliente = $1 AND tag <> '' AND tag = $2"
	// changeItemsSQL gives the queued items among inBatch the expiry $5, unless that is 0, and pauses them if $6 is true or else resumes
	// them. A paused item stops waiting for anything else, so that it doesn't hold up its chat.
	changeItemsSQL = `UPDATE outbox_items SET
		expires_at = ` + newExpiry + `, deadline = ` + newExpiry + `,
		paused = $6::boolean,
		retry_at = CASE WHEN $6::boolean THEN 0 ELSE retry_at END,
		waiting_for = CASE WHEN $6::boolean THEN '' ELSE waiting_for END,
		held = held AND NOT $6::boolean
		WHERE ` + inBatch + ` AND state = 'queued' AND deadline > ` + nowSQL + ` AND ($5::bigint > 0 OR paused <> $6::boolean)`
	// newExpiry spares an item that was scheduled for a later time while the change was in progress.
	newExpiry = "CASE WHEN $5::bigint > send_at THEN $5::bigint ELSE expires_at END"
)

// Batches returns up to limit batches, starting with the one that has most recently gained an item. Unless before is "", it returns those
// whose last item precedes the item with that ID.
func (s *Store) Batches(ctx context.Context, c ownership.Cliente, before string, limit int) ([]account.BatchRef, error) {
	rows, err := s.db.Query(ctx, `SELECT tag, MAX(id) FROM outbox_items WHERE cliente = $1 AND tag <> '' GROUP BY tag
		HAVING $2::text = '' OR MAX(id) < $2::text ORDER BY 2 DESC LIMIT $3`, int64(c), database.SafeKey(before), limit)
	list, err := dbutil.ConvertRowFn[account.BatchRef](func(row dbutil.Scannable) (b account.BatchRef, err error) {
		err = row.Scan(&b.Tag, &b.LastID)
		return b, err
	}).NewRowIter(rows, err).AsList()
	return list, s.db.WrapError(err)
}

// IsPaused reports whether new items with a tag are paused.
func (s *Store) IsPaused(ctx context.Context, c ownership.Cliente, tag string) (bool, error) {
	paused, err := s.isPaused(ctx, int64(c), tag)
	return paused, s.db.WrapError(err)
}

func (s *Store) isPaused(ctx context.Context, cliente int64, tag string) (paused bool, err error) {
	err = s.db.QueryRow(ctx, "SELECT EXISTS (SELECT 1 FROM paused_batches WHERE cliente = $1 AND tag = $2)", cliente, tag).Scan(&paused)
	return paused, err
}

// ChangeBatch changes the queued items of a batch. Once it has paused them, no send can claim one. It fails with ErrNoBatch or
// ErrBatchExpiresEarly. It works in steps, so after another error some items may be changed; the error then wraps
// ownership.ErrUnknownOutcome.
func (s *Store) ChangeBatch(ctx context.Context, c ownership.Cliente, tag string, change account.BatchChange) error {
	if err := s.checkChange(ctx, c, tag, change); err != nil {
		return err
	}
	if change.Paused != nil {
		if err := s.setPaused(ctx, c, tag, *change.Paused); err != nil {
			return err
		}
	}

	if err := s.changeItems(ctx, c, tag, change); err != nil {
		return errors.Join(ownership.ErrUnknownOutcome, err)
	}
	return nil
}

// checkChange returns the error with which a change must be rejected.
func (s *Store) checkChange(ctx context.Context, c ownership.Cliente, tag string, change account.BatchChange) error {
	var exists, isEarly bool
	err := s.db.QueryRow(ctx, `SELECT EXISTS (SELECT 1`+ofBatch+`) OR EXISTS (SELECT 1 FROM paused_batches WHERE cliente = $1 AND tag = $2),
		$3::bigint <> 0 AND ($3::bigint <= `+nowSQL+` OR EXISTS (SELECT 1`+ofBatch+` AND state = 'queued' AND send_at >= $3::bigint))`,
		int64(c), tag, database.Micros(change.ExpiresAt)).Scan(&exists, &isEarly)

	switch {
	case err != nil:
		return s.db.WrapError(err)
	case !exists:
		return account.ErrNoBatch
	case isEarly:
		return account.ErrBatchExpiresEarly
	}
	return nil
}

// setPaused stores whether a batch is paused. That affects only the items that are added afterwards.
func (s *Store) setPaused(ctx context.Context, c ownership.Cliente, tag string, paused bool) error {
	return s.transact(ctx, func(ctx context.Context) error {
		q, found, err := lockQueue(ctx, s.db, c)
		switch {
		case err != nil:
		case !found:
			err = rejection{account.ErrNoAccount}
		case paused:
			_, err = s.db.Exec(ctx, "INSERT INTO paused_batches (cliente, tag, paused_at) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING",
				q.cliente, tag, q.now)
		default:
			_, err = s.db.Exec(ctx, "DELETE FROM paused_batches WHERE cliente = $1 AND tag = $2", q.cliente, tag)
		}
		return err
	})
}

// changeItems applies a change to the queued items. Each step follows the stored pause, so the last of two concurrent changes wins for all
// items.
func (s *Store) changeItems(ctx context.Context, c ownership.Cliente, tag string, change account.BatchChange) error {
	var steps [][]string
	for after := ""; ; {
		ids, err := s.queuedIDs(ctx, c, account.OutboxFilter{Tag: tag}, after)
		if err != nil {
			return err
		}
		if len(ids) == 0 {
			break
		}
		steps = append(steps, ids)
		after = ids[len(ids)-1]
	}
	if change.Paused != nil && *change.Paused { // otherwise a chat's later items could pass its paused ones
		slices.Reverse(steps)
	}

	for _, ids := range steps {
		err := s.transact(ctx, func(ctx context.Context) error {
			q, _, err := lockQueue(ctx, s.db, c)
			if err != nil {
				return err
			}
			paused, err := s.isPaused(ctx, q.cliente, tag)
			if err != nil {
				return err
			}

			_, err = s.db.Exec(database.Typed(ctx), changeItemsSQL,
				q.cliente, ids, ids[0], ids[len(ids)-1], database.Micros(change.ExpiresAt), paused)
			if err != nil {
				return err
			}
			return wake(ctx, s.db, q)
		})
		if err != nil {
			return err
		}
	}
	return nil
}
