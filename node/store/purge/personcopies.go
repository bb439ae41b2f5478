package purge

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"go.mau.fi/util/dbutil"

	"session-manager/node/store/database"
	"session-manager/node/store/device"
	"session-manager/node/store/fence"
	"session-manager/node/store/seal"
)

// sentCopy is a message that is kept for retry receipts.
type sentCopy struct {
	chat, id string
	content  []byte
}

// eraseCopiesWith deletes a device's copies of sent messages that contain one of these numbers, in a text, a mention or a quotation. The
// copies may be encrypted, so the database can't search them. They aren't redacted, because a phone would then get an altered message.
func (a *Account) eraseCopiesWith(ctx context.Context, deviceJID string, numbers []string) error {
	for after := (sentCopy{}); ; {
		page, err := fence.Read(ctx, a.guard, func(ctx context.Context) ([]sentCopy, error) { return a.copiesAfter(ctx, deviceJID, after) })
		if err != nil || len(page) == 0 {
			return err
		}
		after = page[len(page)-1]

		page = slices.DeleteFunc(page, func(c sentCopy) bool {
			return !slices.ContainsFunc(numbers, func(number string) bool { return bytes.Contains(c.content, []byte(number)) })
		})
		if err := a.deleteCopies(ctx, deviceJID, page); err != nil {
			return err
		}
	}
}

// copiesAfter returns the next page of a device's copies, decrypted. A corrupt one has no content.
func (a *Account) copiesAfter(ctx context.Context, deviceJID string, after sentCopy) ([]sentCopy, error) {
	rows, err := a.guard.DB.Query(ctx, `SELECT chat_jid, message_id, plaintext FROM whatsmeow_retry_buffer
		WHERE our_jid = $1 AND (chat_jid, message_id) > ($2, $3) ORDER BY our_jid, chat_jid, message_id LIMIT $4`,
		deviceJID, after.chat, after.id, database.DeleteBatchSize)
	page, err := dbutil.NewRowIterWithError(rows, func(row dbutil.Scannable) (c sentCopy, err error) {
		err = row.Scan(&c.chat, &c.id, &c.content)
		return c, err
	}, err).AsList()
	if err != nil {
		return nil, err
	}

	for i, c := range page {
		page[i].content, err = a.guard.Sealer.Open(ctx, device.TextColumn, c.content)
		if err != nil && !errors.Is(err, seal.ErrCorrupt) {
			return nil, err
		}
	}
	return page, nil
}

func (a *Account) deleteCopies(ctx context.Context, deviceJID string, copies []sentCopy) error {
	if len(copies) == 0 {
		return nil
	}
	return a.guard.Transact(ctx, func(ctx context.Context) error {
		for _, c := range copies {
			_, err := a.guard.DB.Exec(ctx, "DELETE FROM whatsmeow_retry_buffer WHERE our_jid = $1 AND chat_jid = $2 AND message_id = $3",
				deviceJID, c.chat, c.id)
			if err != nil {
				return err
			}
		}
		return nil
	})
}
