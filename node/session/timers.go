package session

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// A message disappears after the time that it states itself, which should be the chat's timer. If it states none, phones warn its
// recipients that the sender's app is old. A group's timer is part of its settings. That of a chat between two people comes with the
// message that sets it, and with all later ones.

// addressesOf returns the JIDs under which a chat's timer may be stored. A person has two.
func addressesOf(who payload.People, chat, alt types.JID) []string {
	name, other := who.Chat(chat, alt)
	if other.LID != nil && *other.LID != name {
		return []string{name, *other.LID}
	}
	return []string{name}
}

// disappear sets a message's expiration to the chat's timer, unless it already has one. Messages that change another
// message have no field for it.
func disappear(m *waE2E.Message, t account.Timer) {
	if t.Seconds == 0 {
		return
	}
	if m.Conversation != nil { // nor has a plain text, so convert it
		m.ExtendedTextMessage, m.Conversation = &waE2E.ExtendedTextMessage{Text: m.Conversation}, nil
	}
	body, ok := payload.Classify(m).Body().(interface {
		proto.Message
		GetContextInfo() *waE2E.ContextInfo
	})
	if !ok {
		return
	}
	inner := body.ProtoReflect()
	field := inner.Descriptor().Fields().ByName("contextInfo")
	about := inner.Mutable(field).Message().Interface().(*waE2E.ContextInfo)
	if about.Expiration == nil {
		about.Expiration, about.EphemeralSettingTimestamp = proto.Uint32(t.Seconds), proto.Int64(t.SetAt.Unix())
	}
}

// timerOf returns the chat's timer as stated by a message. ok is false if the message states none.
func timerOf(m *waE2E.Message, sent time.Time) (t account.Timer, ok bool) {
	seconds, since := uint32(0), int64(0)
	c := payload.Classify(m)
	if setting := c.Message.GetProtocolMessage(); setting.GetType() == waE2E.ProtocolMessage_EPHEMERAL_SETTING {
		seconds, since = setting.GetEphemeralExpiration(), setting.GetEphemeralSettingTimestamp()
	} else if about := c.Context(); about != nil {
		seconds, since = about.GetExpiration(), about.GetEphemeralSettingTimestamp()
		if seconds == 0 && since == 0 {
			return t, false
		}
	} else {
		return t, false
	}
	t = account.Timer{Seconds: seconds, SetAt: sent}
	if at := time.Unix(since, 0); since > 0 && at.Before(sent) { // a time after the message itself can't be right
		t.SetAt = at
	}
	return t, true
}

// learnTimer stores the timer that a message states, in a chat between two people. It returns false if WhatsApp must
// deliver the message again. In a group any member could forge the timer, so that one comes from WhatsApp (readGroup,
// groupChanged).
func (s *Session) learnTimer(link context.Context, who payload.People, info *types.MessageInfo, m *waE2E.Message) bool {
	t, ok := timerOf(m, info.Timestamp)
	if !ok || info.IsGroup || info.Chat.Server == types.BroadcastServer {
		return true
	}
	alt := info.SenderAlt
	if info.IsFromMe {
		alt = info.RecipientAlt
	}
	return s.keepTimer(link, t, addressesOf(who, info.Chat, alt)...)
}

// recallTimer stores the timer of a chat between two people from the history. Without a time it is older than any other
// timer.
func (s *Session) recallTimer(ctx context.Context, who types.JID, seconds uint32, since int64) error {
	t := account.Timer{Seconds: seconds, SetAt: time.Unix(min(max(since, 1), time.Now().Unix()), 0)}
	if !s.keepTimer(ctx, t, who.String()) {
		return account.ErrStoreUnavailable
	}
	return nil
}

// keepTimer stores a chat's timer if it has changed. It returns false if the store failed.
func (s *Session) keepTimer(ctx context.Context, t account.Timer, chat ...string) bool {
	if known := s.stores.Timers.Timer(chat...); known.Seconds == t.Seconds || t.SetAt.Before(known.SetAt) {
		return true
	}
	return s.stored(func() error { return s.stores.Timers.PutTimer(ctx, chat[0], t) })
}
