package chatindex

import (
	"context"
	"database/sql"
	"errors"
)

const (
	// sentEventSQL reads the event of the send of account $1 with the message ID $2.
	sentEventSQL = "SELECT sequence, event, payload FROM events WHERE cliente = $1 AND identity = 'sent:' || $2::text"
	// setSeenSQL returns no row if nothing changes.
	setSeenSQL = "UPDATE messages SET seen = $3 WHERE cliente = $1 AND sequence = $2 AND seen <> $3 RETURNING position"
	// undoReadSQL takes back the step to position $3, unless the chat has been read further. Messages with a receipt stay read.
	undoReadSQL = `UPDATE chats
		SET read_position = CASE WHEN receipt_position > previous_read_position THEN receipt_position ELSE previous_read_position END
		WHERE cliente = $1 AND chat = $2 AND read_position = $3`
)

// SetRejected records whether WhatsApp has rejected the latest attempt to send a message or a change. A reply marks its chat as read when
// it is stored. A rejection undoes that, and an accepted retry does it again.
func (w *Writer) SetRejected(ctx context.Context, id string, rejected bool) error {
	return w.guard.Transact(ctx, func(ctx context.Context) error {
		if err := w.setRejected(ctx, id, rejected); !errors.Is(err, sql.ErrNoRows) {
			return err
		}
		return nil
	})
}

func (w *Writer) setRejected(ctx context.Context, id string, rejected bool) error {
	db := w.guard.DB
	var sequence, position int64
	var event string
	var payload []byte
	if err := db.QueryRow(ctx, sentEventSQL, w.cliente(), id).Scan(&sequence, &event, &payload); err != nil {
		return err
	}

	entry := EntryOf(event, payload)
	if entry == nil || !entry.Seen {
		return nil
	}
	if err := db.QueryRow(ctx, setSeenSQL, w.cliente(), sequence, !rejected).Scan(&position); err != nil {
		return err
	}

	move := backfillReadSQL
	if rejected {
		move = undoReadSQL
	}
	_, err := db.Exec(ctx, move, w.cliente(), entry.Chat, position)
	return err
}
