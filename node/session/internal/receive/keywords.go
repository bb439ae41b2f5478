package receive

import (
	"context"
	"crypto/sha256"
	"errors"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/message"
	"session-manager/node/payload"
	"session-manager/node/session/internal/optout"
)

// A keyword changes the opt-out list before its message is stored. So a bot that answers the message is already rejected, and a stored
// message proves that its keyword has been applied.

// findKeyword returns the opt-out or opt-in keyword that a message consists of, or nil. An edit can only opt out.
func (rc *Receiver) findKeyword(written time.Time, event string, p *payload.Message) *optout.Keyword {
	rules := rc.conn.Settings().Rules
	isNew := event == account.EventMessage
	if rules.OptOutKeywords == "" && rules.OptInKeywords == "" || !isNew && event != account.EventEdited || p.Group || p.FromMe {
		return nil
	}

	jids := p.In("").WithForms()
	for _, text := range p.Answers() {
		if optOut := rules.OptOutKeywords.Match(text); jids != nil && (optOut || isNew && rules.OptInKeywords.Match(text)) {
			return &optout.Keyword{OptOut: optOut, Text: text, MessageID: p.ID, At: written, Person: p.Person, JIDs: jids}
		}
	}
	return nil
}

// obeyKeyword sets and applies a.keyword. A missed message never opts anyone in, because the phone may not have sent all that followed it.
func (rc *Receiver) obeyKeyword(ctx context.Context, a *arrival) bool {
	k := rc.findKeyword(a.info.Timestamp, a.event, &a.payload)
	if k == nil || a.isOverruled || a.payload.Missed && !k.OptOut {
		return true
	}

	a.keyword = k
	return rc.conn.Persist(func() error { return rc.applyKeyword(ctx, k) })
}

// applyKeyword applies a keyword unless its message is a redelivery, which must not undo a later change.
func (rc *Receiver) applyKeyword(ctx context.Context, k *optout.Keyword) error {
	stored, err := rc.store.EventsWithID(ctx, k.MessageID, k.JIDs...)
	if err != nil || slices.ContainsFunc(stored, isLiveMessage) {
		return err
	}

	if !k.OptOut {
		if k.LastOptOut, _, err = rc.lastKeywords(ctx, k.JIDs); err != nil {
			return err
		}
	}
	return rc.optOuts.Apply(ctx, k)
}

// maxKeywordAge is how far back lastKeywords looks.
const maxKeywordAge = 365 * 24 * time.Hour

// lastKeywords returns when a person last wrote each kind of keyword, among the latest messages of their chat. A zero time means never.
func (rc *Receiver) lastKeywords(ctx context.Context, jids address.Chat) (optOut, optIn time.Time, err error) {
	stored, err := rc.store.RecentMessages(ctx, maxKeywordAge, jids...)
	for _, m := range message.ParseAll(stored) {
		switch k := rc.findKeyword(m.Entry.At, m.Entry.Name, &m.Message); {
		case k == nil, !jids.Has(m.Chat):
		case k.OptOut && k.At.After(optOut):
			optOut = k.At
		case !k.OptOut && k.At.After(optIn):
			optIn = k.At
		}
	}
	return optOut, optIn, err
}

// isLiveMessage reports whether an event is an incoming message or an edit that wasn't imported from the history.
func isLiveMessage(e account.Event) bool {
	m := message.Parse(e)
	return (e.Name == account.EventMessage || e.Name == account.EventEdited) && !m.History && !m.Missed
}

// confirmOptOut starts sending the reply to an opt-out keyword, if the account has one. It also runs for a redelivery, because the previous
// owner may have died before it replied.
func (rc *Receiver) confirmOptOut(connCtx context.Context, k *optout.Keyword, to string) error {
	text := rc.conn.Settings().Rules.OptOutReply
	if !k.OptOut || text == "" {
		return nil
	}
	key, err := rc.optOuts.ReplyKey(connCtx, k)
	if key == "" {
		return err
	}
	rc.conn.Node.Work.Go(func() {
		ctx, cancel := context.WithTimeout(rc.conn.Context(), replyTimeout)
		defer cancel()
		m := account.Message{To: to, Text: text, Key: key, BodyHash: sha256.Sum256([]byte(text)), MaxPaceWait: replyTimeout}
		m.Origin = account.OriginAutomatic
		err := account.ErrNotReady
		for errors.Is(err, account.ErrNotReady) && rc.conn.WaitReady(ctx, true) { // a queued keyword may arrive before READY
			_, err = rc.sender.Send(ctx, m)
		}

		// ErrKeyReused means that an earlier text was sent.
		if err != nil && !errors.Is(err, account.ErrKeyReused) && !errors.Is(err, account.ErrAccountSuspended) {
			rc.conn.Log.Warn("replying to an opt-out failed", "err", err)
		}
	})
	return nil
}
