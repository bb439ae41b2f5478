package receive

import (
	"context"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/payload"
)

// greetingDelay is how soon after the previous message a message from the phone counts as automatic. WhatsApp Business sends greetings
// and away messages from the phone, without a marker.
const greetingDelay = 3 * time.Second

// noteTakeover records that a person has written a message on the account's phone. As with a keyword, that happens before the message
// is stored. It returns false if WhatsApp must deliver the message again.
func (rc *Receiver) noteTakeover(ctx context.Context, written time.Time, event string, p *payload.Message) bool {
	if event != account.EventSent || p.Broadcast {
		return true
	}

	chat := p.Addresses()
	switch reacts, err := rc.botPauses.ReactsToPerson(ctx, chat); {
	case err != nil:
		return rc.conn.Persist(func() error { return err })
	case !reacts:
		return true
	}

	return rc.conn.Persist(func() error {
		recent, err := rc.store.RecentMessages(ctx, max(time.Since(written), 0)+account.ReplyWindow, chat...)
		if err != nil || isRedelivery(recent, p.ID) || !p.Group && isGreeting(recent, written) {
			return err
		}

		rc.sender.ClearTyping(chat...)
		if err := rc.botPauses.TakeOver(ctx, chat, written); err != nil {
			return err
		}
		return rc.botPauses.EndWait(ctx, chat, written)
	})
}

// isRedelivery reports whether the account's message is stored already. It must not undo a later change of the pause.
func isRedelivery(recent []account.Event, id string) bool {
	return slices.ContainsFunc(recent, func(e account.Event) bool { return e.Name == account.EventSent && message.Parse(e).ID == id })
}

// isGreeting reports whether a message from the phone was written within greetingDelay after one that can cause a greeting. A message
// through the API can do that only if it opens the chat, and not if it replies. WhatsApp's times are whole seconds.
func isGreeting(recent []account.Event, written time.Time) bool {
	isOpen := slices.ContainsFunc(recent, func(e account.Event) bool { return e.Name == account.EventMessage && e.At.Before(written) })

	return slices.ContainsFunc(recent, func(e account.Event) bool {
		if gap := written.Sub(e.At.Truncate(time.Second)); gap < 0 || gap > greetingDelay {
			return false
		}
		isReply := isOpen && message.Parse(e).Source == payload.SourceAPI
		return !isReply
	})
}

// putWithPause stores the event that build returns. Before that, it adds the chat's pause to the payload of what another person has
// written. It returns false if WhatsApp must deliver the message again.
func (rc *Receiver) putWithPause(ctx context.Context, written time.Time, p *payload.Message, build func() account.Incoming) bool {
	put := func(pause account.BotPause) error {
		if end := pause.Until(written); !end.IsZero() {
			p.BotPausedUntil = payload.Time(end)
		}
		return rc.store.PutIncoming(ctx, build())
	}

	return rc.conn.Persist(func() error {
		if p.FromMe || p.History {
			return put(account.BotPause{})
		}
		return rc.botPauses.With(ctx, p.Addresses(), put)
	})
}
