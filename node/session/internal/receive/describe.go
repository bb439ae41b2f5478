package receive

import (
	"context"
	"errors"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// describe sets the event and fills the payload of the live or imported message e. It returns false if the store failed.
func (rc *Receiver) describe(ctx context.Context, a *arrival, e *events.Message, c payload.Classified) bool {
	if c.Message != e.Message { // whatsmeow decrypts only the outermost message
		inner := *e
		inner.Message = c.Message
		e = &inner
	}

	p := &a.payload
	a.event = p.DescribeClassified(c, rc.DecryptInner(ctx, a.client, e, p))
	if a.event == account.EventVote && len(p.Votes) > 0 && p.RefersTo != nil {
		return rc.nameVotes(ctx, a.people, p)
	}
	return true
}

// describeImported describes a message from the phone's history, whose event gets the time at. It returns nil if the message has no event
// or is erased.
func (rc *Receiver) describeImported(ctx context.Context, client *whatsmeow.Client, m *events.Message, at time.Time) (*arrival, error) {
	a := rc.newArrival(ctx, client, m, true)
	a.info.Timestamp = at
	a.payload.Broadcast = m.Info.IsFromMe && m.SourceWebMsg.GetBroadcast()
	_, a.payload.HistoryAck = receiptsIn(m, at)

	if !rc.describe(ctx, a, m, payload.ClassifyEvent(m)) {
		return nil, account.ErrStoreUnavailable
	}
	if a.event == "" {
		return nil, nil
	}
	if isErased, err := rc.store.IsErased(ctx, at, a.payload.JSON()); err != nil || isErased {
		return nil, err
	}
	a.payload.ReadImportedTimer(m.SourceWebMsg)
	return a, nil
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
	notice := &events.Message{Info: *info}
	a := rc.newArrival(connCtx, client, notice, rc.conn.Offline.IsCatchingUp())
	a.event = a.payload.DescribeViewOnce()
	return rc.storeMissedFirst(connCtx, client, notice) && rc.accept(connCtx, a)
}
