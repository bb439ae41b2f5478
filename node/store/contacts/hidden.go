package contacts

import (
	"context"
	"slices"

	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store/fence"
)

// hasHiddenChatSQL reads whether account $1 with device $2 has a chat with a LID whose number it doesn't know.
const hasHiddenChatSQL = `SELECT EXISTS (SELECT 1 FROM chats h WHERE h.cliente = $1::bigint AND h.chat LIKE '%@lid'
	AND (SELECT 1 FROM whatsmeow_lid_map m WHERE m.lid = replace(h.chat, '@lid', '') AND ` + isKnown + `) IS NULL)`

// MayBeHidden reports whether one of the account's chats with a hidden number may be with one of these people.
func (d *Directory) MayBeHidden(ctx context.Context, c ownership.Cliente, people []address.Chat) (bool, error) {
	for batch := range slices.Chunk(people, MaxLookupBatch) {
		known, err := d.IdentifyAll(ctx, c, batch)
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(known, func(p Match) bool { return p.Phone != "" && p.LID == "" }) {
			return d.hasHiddenChat(ctx, c)
		}
	}
	return false, nil
}

func (d *Directory) hasHiddenChat(ctx context.Context, c ownership.Cliente) (hidden bool, err error) {
	device, err := d.DeviceJID(ctx, c)
	if err == nil {
		err = d.db.QueryRow(ctx, hasHiddenChatSQL, int64(c), device).Scan(&hidden)
	}
	return hidden, d.db.WrapError(err)
}

// MayBeHidden is like Directory.MayBeHidden, for the account's owner.
func (f *NumberForms) MayBeHidden(ctx context.Context, people []address.Chat) (bool, error) {
	return fence.Read(ctx, f.guard, func(ctx context.Context) (bool, error) {
		return NewDirectory(f.guard.DB).MayBeHidden(ctx, f.guard.Hold.Cliente(), people)
	})
}
