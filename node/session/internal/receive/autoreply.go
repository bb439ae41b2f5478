package receive

import (
	"context"
	"slices"
	"time"

	"session-manager/node/account"
)

// WhatsApp Business sends greetings and away messages from the phone, without a marker. Only their speed shows that no person wrote them:
//
//	18:00:00  customer  Are you open?
//	18:00:05  phone     We are closed. Our hours are 9 to 6, Monday to Friday.   automatic: too long to type in that time
//	18:20:00  phone     Hi!
//	18:20:02  phone     How many?                                                a person's second line
const (
	autoReplyDelay     = 3 * time.Second
	slowAutoReplyDelay = 15 * time.Second // for a long text after a quiet period, when the phone may have been asleep
	longText           = 40               // characters
	quietPeriod        = time.Hour
	typingPeriod       = 10 * time.Second // for this long after a person's line, a short text is theirs too
)

// isAutoReply reports whether a line that follows the earlier ones is a greeting or an away message.
func isAutoReply(earlier transcript, reply line) bool {
	isLong := reply.length >= longText
	if reply.author != byOwner || reply.length == 0 || !isLong && reply.at.Sub(earlier.last(byOwner).at) < typingPeriod {
		return false
	}

	// The cause is a customer's message, or one that opens the chat. A bot's reply or a greeting may come in between.
	for i, l := range slices.Backward(earlier) {
		delay := reply.at.Sub(l.at)
		silenceOf := func(authors ...author) time.Duration { return l.at.Sub(earlier[:i].last(authors...).at) }

		switch {
		case l.author == byOwner, l.author == byAutoReply && !isLong:
			return false
		case l.author == byCustomer && isLong && silenceOf(byOwner, byAPI) >= quietPeriod:
			return delay <= slowAutoReplyDelay
		case l.author == byCustomer, l.author == byAPI && silenceOf(byCustomer) >= account.ReplyWindow:
			return delay <= autoReplyDelay
		}
	}
	return false
}

// markAutoReply sets the field by which all readers tell an automatic reply from a person's answer.
func (rc *Receiver) markAutoReply(ctx context.Context, a *arrival) bool {
	if a.event != account.EventSent || a.payload.Group || a.payload.Broadcast {
		return true
	}
	if err := rc.readEarlier(ctx, a, account.ReplyWindow); err != nil {
		return rc.conn.Persist(func() error { return err })
	}

	a.payload.AutoReply = isAutoReply(a.earlier, rc.newLine(a.info.Timestamp, &a.payload))
	return true
}
