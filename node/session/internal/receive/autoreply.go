package receive

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// WhatsApp Business sends greetings and away messages from the phone, without a marker. Their speed shows that no person wrote them, but
// only at the start of a conversation, because people's lines cross afterward:
//
//	18:00:00  customer  Are you open?
//	18:00:05  phone     We are closed. Our hours are 9 to 6, Monday to Friday.   automatic: too long to type in that time
//	18:20:00  customer  I need some cakes.
//	18:20:01  phone     Hi! How can I help?                                      a person, who was already typing
const (
	autoReplyDelay     = 3 * time.Second
	slowAutoReplyDelay = 15 * time.Second // for a long text, when the phone may have been asleep
	longText           = 40               // characters
	quietPeriod        = time.Hour        // ends a conversation
)

// mayBeAutomatic reports whether a line is a text from the phone, in a chat in which the owner isn't writing.
func mayBeAutomatic(earlier transcript, reply line) bool {
	return reply.author == byOwner && reply.length > 0 && reply.at.Sub(earlier.last(byOwner).at) >= quietPeriod
}

// isTooQuickForAPerson reports whether a reply directly follows the line that has opened the conversation.
func isTooQuickForAPerson(earlier transcript, reply line) bool {
	opening := earlier.opening(byCustomer, byAPI, byOwner, byAutoReply, byBroadcast, byCallReply)
	delay := reply.at.Sub(opening.at)
	isLong := reply.length >= longText

	switch {
	case opening.author == byBroadcast: // the owner is at the phone
		return false
	case !isLong && !earlier.last(byAutoReply).at.Before(opening.at): // only an away message follows a greeting
		return false
	case isLong && opening.author == byCustomer:
		return delay <= slowAutoReplyDelay
	}
	return delay <= autoReplyDelay
}

// isAutoReply reports whether a line that follows the earlier ones is a greeting or an away message.
func (g *Greetings) isAutoReply(c ownership.Cliente, earlier transcript, reply line) bool {
	return mayBeAutomatic(earlier, reply) && (isTooQuickForAPerson(earlier, reply) || g.knows(c, reply.text))
}

// observe learns a text that follows the first line of a customer, or of the API, within autoReplyDelay. That includes the away message
// for an answer to a reminder, whose speed proves too little in a single chat.
func (g *Greetings) observe(c ownership.Cliente, chat string, earlier transcript, reply line) {
	delay := min(reply.at.Sub(earlier.opening(byCustomer).at), reply.at.Sub(earlier.opening(byCustomer, byAPI).at))
	if mayBeAutomatic(earlier, reply) && reply.length >= minGreeting && delay <= autoReplyDelay {
		g.add(c, reply.text, hashOf(chat))
	}
}

// markAutoReply sets the field by which all readers tell an automatic reply from a person's answer.
func (rc *Receiver) markAutoReply(ctx context.Context, a *arrival) bool {
	isFromPhone := a.info.Sender.Device == 0 // linked devices send no greetings
	if a.event != account.EventSent || a.payload.Group || a.payload.Broadcast || !isFromPhone {
		return true
	}
	if err := rc.readEarlier(ctx, a, quietPeriod+slowAutoReplyDelay); err != nil {
		return rc.conn.Persist(func() error { return err })
	}

	c := rc.conn.Hold.Cliente()
	reply := rc.newLine(a.info.Timestamp, &a.payload)
	a.payload.AutoReply = rc.greetings.isAutoReply(c, a.earlier, reply)
	rc.greetings.observe(c, a.payload.Chat, a.earlier, reply)
	return true
}
