package receive

import (
	"context"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
)

// noteTakeover records that a person has written a message on the account's phone. As with a keyword, that happens before the message
// is stored.
func (rc *Receiver) noteTakeover(ctx context.Context, a *arrival) bool {
	if a.event != account.EventSent || a.payload.Broadcast || a.payload.AutoReply {
		return true
	}

	chat := a.payload.Addresses()
	switch reacts, err := rc.botPauses.ReactsToPerson(ctx, chat); {
	case err != nil:
		return rc.conn.Persist(func() error { return err })
	case !reacts:
		return true
	}

	return rc.conn.Persist(func() error {
		stored, err := rc.store.EventsWithID(ctx, a.info.ID, addr.OfChat(a.people, a.info.Sender, types.EmptyJID)...)
		if err != nil || len(stored) > 0 { // a redelivery must not undo a later change of the pause
			return err
		}

		rc.sender.ClearTyping(chat...)
		if err := rc.botPauses.TakeOver(ctx, chat, a.info.Timestamp); err != nil {
			return err
		}
		return rc.botPauses.EndWait(ctx, chat, a.info.Timestamp)
	})
}
