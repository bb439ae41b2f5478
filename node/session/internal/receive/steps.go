package receive

import (
	"context"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/optout"
)

// arrival is a message, or a change to one, on its way into the event log. Live, queued and missed messages take the same steps.
type arrival struct {
	info    types.MessageInfo
	content *waE2E.Message // nil for a placeholder
	client  *whatsmeow.Client
	people  payload.People

	event   string // "" if the message has none
	payload payload.Message
	keyword *optout.Keyword

	earlier     transcript // the chat's messages before this one; nil until a step needs them
	isOverruled bool       // an opt-in keyword follows this missed message
}

func (rc *Receiver) newArrival(ctx context.Context, client *whatsmeow.Client, e *events.Message, isLate bool) *arrival {
	people := addr.People(ctx, client)
	people.BaseURL = rc.conn.Node.PublicURL
	return &arrival{info: e.Info, content: e.Message, client: client, people: people, payload: payload.NewMessage(&e.Info, people, isLate)}
}

// accept takes a described message through all steps. Like each step, it returns false if the message must be handled again.
func (rc *Receiver) accept(ctx context.Context, a *arrival) bool {
	return rc.interpret(ctx, a) &&
		rc.noteTakeover(ctx, a) &&
		rc.media.RecordReceived(ctx, &a.info, &a.payload) &&
		rc.put(ctx, a) &&
		rc.respond(ctx, a)
}

// interpret runs the steps that can opt the sender out. They apply even to a missed message that isn't stored.
func (rc *Receiver) interpret(ctx context.Context, a *arrival) bool {
	return rc.markAutoReply(ctx, a) &&
		rc.matchChoice(ctx, a) &&
		rc.obeyKeyword(ctx, a)
}

// put stores the event. It adds the chat's pause to what another person has written.
func (rc *Receiver) put(ctx context.Context, a *arrival) bool {
	p := &a.payload
	if a.awaitsAnswer() { // first, because the bot may answer as soon as the event is stored
		rc.botPauses.MessageArrived(p.Addresses())
	}

	put := func(pause account.BotPause) error {
		if end := pause.Until(a.info.Timestamp); !end.IsZero() {
			p.BotPausedUntil = payload.Time(end)
		}
		in := a.incoming()
		if p.Missed {
			return rc.store.PutImported(ctx, []account.Incoming{in})
		}

		// After a crash, a redelivery must make up for what follows the event: a reply, a read receipt, or a broadcast's other copies.
		in.Final = a.content != nil && a.keyword == nil && !rc.conn.Settings().MarkRead && !p.FromMe
		return rc.store.PutIncoming(ctx, in)
	}

	return rc.conn.Persist(func() error {
		if p.FromMe || p.History {
			return put(account.BotPause{})
		}
		return rc.botPauses.With(ctx, p.Addresses(), put)
	})
}

// respond starts what the account sends to WhatsApp because of a stored message.
func (rc *Receiver) respond(ctx context.Context, a *arrival) bool {
	rc.subjects.MessageStored(a.info.Chat)
	if a.keyword != nil && !a.payload.Missed && rc.confirmOptOut(ctx, a.keyword, a.payload.From) != nil {
		return false
	}

	if a.awaitsAnswer() {
		rc.markRead(ctx, a.client, &a.info)
	}
	return true
}

func (a *arrival) awaitsAnswer() bool { return a.event == account.EventMessage && !a.payload.History }

// isMessage reports whether the chat shows the event as a message, as opposed to a change.
func (a *arrival) isMessage() bool {
	return a.event == account.EventMessage || a.event == account.EventSent
}

// incoming returns the event in the form that the store expects.
func (a *arrival) incoming() account.Incoming {
	info := &a.info
	in := account.Incoming{
		MessageID: info.ID, Chat: info.Chat.String(), Sender: info.Sender.String(), SenderAlt: info.SenderAlt.String(),
		Timestamp: info.Timestamp, Event: a.event, Kind: a.payload.Type, JSON: a.payload.JSON(), Provisional: a.content == nil,
	}
	if a.content != nil {
		in.Payload, _ = storedForm(a.content) // never fails, because the message was just unmarshaled
	}

	if a.payload.Broadcast { // the copies share their sender and ID, so the store would take them for duplicates
		in.Sender = in.Chat
		in.SenderAlt = info.RecipientAlt.String()
	}
	return in
}
