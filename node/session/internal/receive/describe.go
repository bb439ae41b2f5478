package receive

import (
	"context"
	"errors"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// describe fills the payload of a live or imported message, and returns the event's name, or "" if the message has no event.
// ok is false if the store failed.
func (rc *Receiver) describe(
	ctx context.Context, client *whatsmeow.Client, people payload.People, e *events.Message, c payload.Classified, p *payload.Message,
) (event string, ok bool) {
	if c.Message != e.Message { // whatsmeow decrypts only the outermost message
		inner := *e
		inner.Message = c.Message
		e = &inner
	}
	event = p.DescribeClassified(c, rc.DecryptInner(ctx, client, e, p))
	if event == account.EventVote && len(p.Votes) > 0 && p.RefersTo != nil {
		return event, rc.nameVotes(ctx, people, p)
	}
	return event, true
}

// nameVotes adds the names of the chosen options to a vote, if the event log still has the poll. It returns false if the store failed.
func (rc *Receiver) nameVotes(ctx context.Context, people payload.People, p *payload.Message) bool {
	var authors []string
	if p.RefersTo.Sender != nil {
		if author, err := types.ParseJID(*p.RefersTo.Sender); err == nil {
			authors = []string{addr.Convert(people, author, true).String(), addr.Convert(people, author, false).String()}
		}
	}
	stored, err := rc.store.Messages(ctx, p.RefersTo.ID, authors...)
	if err != nil && !errors.Is(err, account.ErrIndexing) { // waiting for the index would hold up all later messages
		return rc.conn.Persist(func() error { return err })
	}

	for _, poll := range message.ParseAll(stored) { // if several polls have that ID, the hashes decide
		if poll.Poll == nil {
			continue
		}
		if p.NameVotes(poll.Poll.Options); p.Options != nil {
			break
		}

		state, err := rc.readState(ctx, poll, p)
		if err != nil {
			return rc.conn.Persist(func() error { return err })
		}
		p.NameVotes(state.Content.Poll.Options)
	}
	return true
}

// storeViewOnce stores the event of a view-once message, of which WhatsApp sends linked devices only a notice. No copy
// can be expected, so the notice counts as the message. If the phone does supply a copy, that replaces it.
func (rc *Receiver) storeViewOnce(connCtx context.Context, client *whatsmeow.Client, info *types.MessageInfo) bool {
	p := payload.NewMessage(info, addr.People(connCtx, client), rc.conn.CatchingUp.Load())
	event := p.DescribeViewOnce()
	if !rc.matchChoice(connCtx, info.Timestamp, event, &p) || !rc.noteTakeover(connCtx, info.Timestamp, event, &p) {
		return false
	}

	stored := rc.putWithPause(connCtx, info.Timestamp, &p, func() account.Incoming {
		in := newIncoming(info, event, &p, nil)
		in.Provisional = true
		return in
	})
	if !stored {
		return false
	}

	rc.subjects.MessageStored(info.Chat)
	if event == account.EventMessage {
		rc.markRead(connCtx, client, info)
	}
	return true
}
