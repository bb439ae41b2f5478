package receive

import (
	"context"
	"slices"
	"time"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/message"
	"session-manager/node/payload"
)

// transcript lists a chat's latest messages in the order in which they were written, which may not be the order of the event log.
type transcript []line

// line is what the meaning of a chat's other messages depends on in one message.
type line struct {
	id       string
	at       time.Time // in whole seconds, like WhatsApp's times
	storedAt time.Time // zero unless the event log has the message
	author   author
	length   int    // in characters; 0 unless the message is a text in a private chat that quotes nothing
	text     uint64 // a hash; set if length is
	asks     bool   // it offers choices
	optsIn   bool
}

// author says who wrote a line.
type author int

const (
	byCustomer author = iota
	byAPI
	byOwner // a person at the account's phone
	byAutoReply
	byBroadcast
	byCallReply // the node's text for a rejected call, which closes no menu
)

func (rc *Receiver) newLine(written time.Time, p *payload.Message) line {
	l := line{id: p.ID, at: written.Truncate(time.Second), asks: p.Choices != nil}
	if p.Type == "text" && p.Text != nil && p.ReplyTo == nil && !p.Group {
		l.length = utf8.RuneCountInString(*p.Text)
		l.text = hashOf(*p.Text)
	}

	switch {
	case !p.FromMe:
		k := rc.findKeyword(written, account.EventMessage, p)
		l.optsIn = k != nil && !k.OptOut
	case p.Origin == account.OriginAutomatic && p.Text != nil && *p.Text == rc.conn.Settings().RejectCallsText:
		l.author = byCallReply
	case p.Source == payload.SourceAPI:
		l.author = byAPI
	case p.Broadcast:
		l.author = byBroadcast
	case p.AutoReply:
		l.author = byAutoReply
	default:
		l.author = byOwner
	}
	return l
}

// readTranscript returns the latest messages since a time that the account's number own has in a chat. The result is never nil.
func (rc *Receiver) readTranscript(ctx context.Context, own string, chat address.Chat, since time.Time) (transcript, error) {
	recent, err := rc.store.RecentMessages(ctx, time.Since(since), chat...)

	t := transcript{}
	for _, m := range slices.Backward(message.ParseAll(recent)) {
		if m.Own == own {
			l := rc.newLine(m.Entry.At, &m.Message)
			l.storedAt = m.Entry.StoredAt
			t = append(t, l)
		}
	}
	t.sort()
	return t, err
}

// readEarlier sets a.earlier, unless it is set. age is how far back the caller will look.
func (rc *Receiver) readEarlier(ctx context.Context, a *arrival, age time.Duration) error {
	if a.earlier != nil {
		return nil
	}

	t, err := rc.readTranscript(ctx, a.payload.Own, a.payload.Addresses(), a.info.Timestamp.Add(-age))
	if i := slices.IndexFunc(t, func(l line) bool { return l.id == a.info.ID || l.at.After(a.info.Timestamp) }); i >= 0 {
		t = t[:i]
	}
	a.earlier = t
	return err
}

func (t transcript) sort() {
	slices.SortStableFunc(t, func(a, b line) int { return a.at.Compare(b.at) })
}

// last returns the last line by one of these authors, or the zero line.
func (t transcript) last(authors ...author) line {
	for _, l := range slices.Backward(t) {
		if slices.Contains(authors, l.author) {
			return l
		}
	}
	return line{}
}

// opening returns the last line with which these authors have ended a quietPeriod of theirs, or the zero line.
func (t transcript) opening(authors ...author) (opening line) {
	var previous time.Time
	for _, l := range t {
		if !slices.Contains(authors, l.author) {
			continue
		}
		if l.at.Sub(previous) >= quietPeriod {
			opening = l
		}
		previous = l.at
	}
	return opening
}
