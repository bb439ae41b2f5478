package contacts

import (
	"context"

	"session-manager/node/store/fence"
)

// hasHiddenChatSQL reads whether account $1 with device $2 has a chat with a LID whose number it doesn't know.
const hasHiddenChatSQL = `SELECT EXISTS (SELECT 1 FROM chats h WHERE h.cliente = $1::bigint AND h.chat LIKE '%@lid'
	AND (SELECT 1 FROM whatsmeow_lid_map m WHERE m.lid = replace(h.chat, '@lid', '') AND ` + isKnown + `) IS NULL)`

// MayBeHidden reports whether one of the account's chats with a hidden number may be with the person who has these addresses.
func (f *NumberForms) MayBeHidden(ctx context.Context, jids []string) (bool, error) {
	directory := NewDirectory(f.guard.DB)
	c := f.guard.Hold.Cliente()
	return fence.Read(ctx, f.guard, func(ctx context.Context) (hidden bool, err error) {
		p, err := directory.Identify(ctx, c, jids)
		if err != nil || p.LID != "" {
			return false, err
		}

		device, err := directory.DeviceJID(ctx, c)
		if err != nil {
			return false, err
		}
		err = f.guard.DB.QueryRow(ctx, hasHiddenChatSQL, int64(c), device).Scan(&hidden)
		return hidden, err
	})
}
