package receive

import (
	"context"
	"encoding/json"
	"time"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// greetingDelay is how soon after the previous message a message from the phone counts as automatic. WhatsApp Business sends greetings
// and away messages from the phone, without a marker.
const greetingDelay = 3 * time.Second

// noteTakeover pauses the bot if a person has written a message on the account's phone. As with a keyword, that happens before the message
// is stored. It returns false if WhatsApp must deliver the message again.
func (rc *Receiver) noteTakeover(ctx context.Context, written time.Time, event string, p *payload.Message) bool {
	if event != account.EventSent || p.Group || p.Broadcast || !rc.botPauses.IsAutomatic() {
		return true
	}

	chat := p.Addresses()
	return rc.conn.Persist(func() error {
		recent, err := rc.store.RecentMessages(ctx, max(time.Since(written), 0)+time.Minute, chat...)
		if err != nil || isRedelivery(recent, p.ID) || followsClosely(recent, written) {
			return err
		}

		rc.sender.ClearTyping(chat...)
		return rc.botPauses.PersonWrote(ctx, chat, written)
	})
}

// isRedelivery reports whether the account's message is stored already. It must not undo a later change of the pause.
func isRedelivery(recent []account.Event, id string) bool {
	for _, e := range recent {
		var p payload.Message
		if e.Name == account.EventSent && json.Unmarshal(e.Payload, &p) == nil && p.ID == id {
			return true
		}
	}
	return false
}

// followsClosely reports whether a message was written within greetingDelay after one of the recent ones. WhatsApp's times are whole
// seconds.
func followsClosely(recent []account.Event, written time.Time) bool {
	for _, e := range recent {
		if gap := written.Sub(e.At.Truncate(time.Second)); gap >= 0 && gap <= greetingDelay {
			return true
		}
	}
	return false
}

// putWithPause stores the event that build returns. Before that, it adds the chat's pause to the payload of what another person has
// written. It returns false if WhatsApp must deliver the message again.
func (rc *Receiver) putWithPause(ctx context.Context, written time.Time, p *payload.Message, build func() account.Incoming) bool {
	put := func(end time.Time) error {
		if !end.IsZero() {
			p.BotPausedUntil = payload.Time(end)
		}
		return rc.store.PutIncoming(ctx, build())
	}

	return rc.conn.Persist(func() error {
		if p.FromMe || p.History {
			return put(time.Time{})
		}
		return rc.botPauses.With(ctx, p.Addresses(), written, put)
	})
}
