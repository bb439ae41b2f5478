package chatindex

import (
	"context"
	_ "embed"
	"slices"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/message"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

var (
	//go:embed statements/unread_messages.sql
	unreadMessagesSQL string
	//go:embed statements/fenced/raise_read_position.sql
	raiseReadPositionSQL string
	//go:embed statements/fenced/mark_imported_unread.sql
	markImportedUnreadSQL string
)

// incomingPositionsSQL reads the incoming messages of account $1 with the IDs $2. It is a lookup by keys: see database.translator. It has
// no condition on the chat, which might make the planner walk through that chat instead.
const incomingPositionsSQL = `SELECT chat, position FROM (SELECT DISTINCT unnest($2::text[])) AS wanted (key),
	LATERAL (SELECT * FROM messages WHERE cliente = $1::bigint AND message_id = key AND kind < 1 ORDER BY message_id, kind) AS m`

// maxReceipts limits the messages for which marking a whole chat as read sends receipts. Older ones become read without one.
const maxReceipts = 2000

// Writer changes the rows of one account's chats, for its owner. A chat is given as its JIDs, of which a person may have two.
type Writer struct {
	guard *fence.Guard
	index *Index
}

// NewWriter returns the Writer of guard's account.
func NewWriter(guard *fence.Guard, index *Index) *Writer { return &Writer{guard: guard, index: index} }

func (w *Writer) cliente() int64 { return int64(w.guard.Hold.Cliente()) }

// catchUp indexes the account's latest queued events. Older ones may remain, but marks concern the end of a chat.
func (w *Writer) catchUp(ctx context.Context) error {
	_, err := w.index.CatchUp(ctx, w.guard.Hold.Cliente())
	return w.guard.Fail(ctx, err)
}

// MarkRead marks the incoming messages of a chat as read, up to the newest one that the mark covers. It ignores unknown IDs, and never
// makes a message unread.
func (w *Writer) MarkRead(ctx context.Context, mark account.ReadMark) error {
	if err := w.catchUp(ctx); err != nil {
		return err
	}
	if err := w.markCallsRead(ctx, mark); err != nil {
		return err
	}

	addresses := safeKeys(mark.Chat)
	position, err := w.lastPosition(ctx, addresses, safeKeys(mark.IDs))
	if !mark.Until.IsZero() {
		position = max(position, database.Micros(mark.Until))
	}
	var receipts int64
	if !mark.Silent {
		receipts = position
	}

	// One statement for each row, because one for both could deadlock with the backfill.
	for i := 0; err == nil && position > 0 && i < len(addresses); i++ {
		_, err = w.guard.ExecChecked(ctx, raiseReadPositionSQL, addresses[i], position, receipts)
	}
	return err
}

// lastPosition returns the position of a chat's newest incoming message with one of these IDs, or 0 if there is none.
func (w *Writer) lastPosition(ctx context.Context, addresses, ids []string) (int64, error) {
	return fence.Read(ctx, w.guard, func(ctx context.Context) (last int64, err error) {
		rows, err := w.guard.DB.Query(database.Typed(ctx), incomingPositionsSQL, w.cliente(), ids)
		if err != nil {
			return 0, err
		}
		defer rows.Close()
		for rows.Next() {
			var chat string
			var position int64
			if err := rows.Scan(&chat, &position); err != nil {
				return 0, err
			}
			if slices.Contains(addresses, chat) {
				last = max(last, position)
			}
		}
		return last, rows.Err()
	})
}

// MarkAllRead marks the messages of all chats as read, and as needing no receipts.
func (w *Writer) MarkAllRead(ctx context.Context) error {
	if err := w.catchUp(ctx); err != nil {
		return err
	}
	return w.guard.Transact(ctx, func(ctx context.Context) error {
		_, err := w.guard.DB.Exec(ctx, `UPDATE chats SET receipt_position = last_incoming,
			read_position = CASE WHEN read_position < last_incoming THEN last_incoming ELSE read_position END
			WHERE cliente = $1 AND (read_position < last_incoming OR receipt_position < last_incoming)`, w.cliente())
		return err
	})
}

// MarkImportedUnread marks the last n incoming messages of a chat, up to an imported one from the time last, as unread. It does nothing
// if the account has read or written a later message. If the chat has fewer than n, the calls for its older messages mark the rest.
func (w *Writer) MarkImportedUnread(ctx context.Context, chat address.Chat, last time.Time, n int) error {
	_, err := w.guard.ExecChecked(ctx, markImportedUnreadSQL, safeKeys(chat), database.Micros(last), int64(n))
	return err
}

// UnreadMessages returns the latest messages of a chat that need a read receipt, oldest first. Unlike the chat's unread count, it
// includes those that the account has answered.
func (w *Writer) UnreadMessages(ctx context.Context, chat address.Chat) ([]account.UnreadMessage, error) {
	if err := w.catchUp(ctx); err != nil {
		return nil, err
	}
	addresses := safeKeys(chat)
	var all []unreadRow
	for _, address := range addresses {
		found, err := fence.Read(ctx, w.guard, func(ctx context.Context) ([]unreadRow, error) {
			rows, err := w.guard.DB.Query(database.Typed(ctx), unreadMessagesSQL, w.cliente(), address, addresses, int64(maxReceipts))
			return dbutil.NewRowIterWithError(rows, scanUnread, err).AsList()
		})
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	slices.SortFunc(all, func(a, b unreadRow) int { return a.Compare(b.Place) })
	var unread []account.UnreadMessage
	for _, row := range all[max(0, len(all)-maxReceipts):] {
		if row.ID != "" { // deleting a person's data may have emptied the payload
			unread = append(unread, row.UnreadMessage)
		}
	}
	return unread, nil
}

// unreadRow is a row of unread_messages.sql.
type unreadRow struct {
	account.Place
	account.UnreadMessage
}

func scanUnread(row dbutil.Scannable) (r unreadRow, err error) {
	var e account.Event
	err = row.Scan(&r.Position, &r.Sequence, &e.Payload)

	m := message.Parse(e)
	r.UnreadMessage = account.UnreadMessage{ID: m.ID, From: m.From}
	return r, err
}

// safeKeys returns texts in the form in which the index stores them.
func safeKeys(texts []string) []string {
	keys := make([]string, len(texts))
	for i, text := range texts {
		keys[i] = database.SafeKey(text)
	}
	return keys
}
