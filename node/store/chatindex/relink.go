package chatindex

import (
	"context"

	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
)

// MarkPreviousChatsRead marks the chats of an account's previous numbers as read, because the linked phone doesn't have their messages.
// Call it in the transaction that has assigned a device to the account. It returns errors untranslated.
func MarkPreviousChatsRead(ctx context.Context, db *database.Client, c ownership.Cliente) error {
	_, err := db.Exec(ctx, `UPDATE chats SET read_position = last_position, receipt_position = last_position
		WHERE cliente = $1 AND (read_position < last_incoming OR receipt_position < last_incoming)
		AND NOT (SELECT `+contacts.OfLinkedNumber+`
			FROM events e WHERE e.cliente = chats.cliente AND e.sequence >= chats.last_sequence ORDER BY e.sequence LIMIT 1)`, int64(c))
	return err
}
