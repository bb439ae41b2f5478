package device

import (
	"context"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/ownership"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/schema"
)

// FinishLink ends what applied only to an account's previous numbers: their bot pauses, questions, gap and unread chats. Call it in the
// transaction that has assigned the device to the account. It returns errors untranslated.
func FinishLink(ctx context.Context, db *database.Client, c ownership.Cliente, device types.JID) error {
	var previous string
	if err := db.QueryRow(ctx, "SELECT last_device FROM clientes WHERE cliente = $1", int64(c)).Scan(&previous); err != nil {
		return err
	}
	if contacts.PhoneOf(previous) != contacts.PhoneOf(device.String()) {
		if err := deleteAtLink(ctx, db, c, schema.DeletedWithNumber); err != nil {
			return err
		}
	}

	if _, err := db.Exec(ctx, "UPDATE clientes SET last_device = jid WHERE cliente = $1", int64(c)); err != nil {
		return err
	}
	return chatindex.MarkPreviousChatsRead(ctx, db, c)
}

// deleteAtLink deletes an account's rows in the tables whose Number is fate.
func deleteAtLink(ctx context.Context, db *database.Client, c ownership.Cliente, fate schema.Fate) error {
	for _, statement := range schema.Statements(func(t schema.Table) string { return t.RelinkSQL(fate) }) {
		if _, err := db.Exec(ctx, statement, int64(c)); err != nil {
			return err
		}
	}
	return nil
}
