package resolve

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
)

// Each message carries its own expiration, which should match the chat's timer. If it is missing, phones warn
// recipients that the sender's app is outdated. A group's timer is part of its settings. A direct chat's timer arrives
// with the message that sets it, and with every later message.

// TimerStore stores the disappearing-message timers of chats.
type TimerStore interface {
	// Timer returns the disappearing-message timer of a chat, which may have several addresses, or the zero ChatTimer
	// if none is known. It reads only from memory.
	Timer(chat ...string) account.ChatTimer
	// PutTimer stores the timer of a chat, unless a later one is stored. It fails with ErrValueRejected or
	// ErrStoreUnavailable.
	PutTimer(ctx context.Context, chat string, t account.ChatTimer) error
}

// Timers tracks the disappearing-message timers of an account's chats. It is safe for concurrent use.
type Timers struct {
	conn  *conn.Conn
	store TimerStore
}

// NewTimers returns the Timers of an account.
func NewTimers(c *conn.Conn, store TimerStore) *Timers {
	return &Timers{conn: c, store: store}
}

// Get returns the timer of a chat, which may have several addresses, or the zero ChatTimer if none is known.
func (ts *Timers) Get(chat ...string) account.ChatTimer { return ts.store.Timer(chat...) }

// SetExpiration sets a message's expiration to the chat's timer, unless it already has one. Messages that change another
// message have no field for it.
func SetExpiration(m *waE2E.Message, t account.ChatTimer) {
	if t.Seconds == 0 {
		return
	}
	if m.Conversation != nil { // a plain text has no such field either, so convert it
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
	ctxInfo := inner.Mutable(field).Message().Interface().(*waE2E.ContextInfo)
	if ctxInfo.Expiration == nil {
		ctxInfo.Expiration, ctxInfo.EphemeralSettingTimestamp = proto.Uint32(t.Seconds), proto.Int64(t.SetAt.Unix())
	}
}

// timerOf returns the chat's timer as stated by a message. ok is false if the message states none.
func timerOf(m *waE2E.Message, sent time.Time) (t account.ChatTimer, ok bool) {
	seconds, since := uint32(0), int64(0)
	c := payload.Classify(m)
	if setting := c.Message.GetProtocolMessage(); setting.GetType() == waE2E.ProtocolMessage_EPHEMERAL_SETTING {
		seconds, since = setting.GetEphemeralExpiration(), setting.GetEphemeralSettingTimestamp()
	} else if ctxInfo := c.Context(); ctxInfo != nil {
		seconds, since = ctxInfo.GetExpiration(), ctxInfo.GetEphemeralSettingTimestamp()
		if seconds == 0 && since == 0 {
			return t, false
		}
	} else {
		return t, false
	}
	t = account.ChatTimer{Seconds: seconds, SetAt: sent}
	if at := time.Unix(since, 0); since > 0 && at.Before(sent) { // ignore a time that is later than the message
		t.SetAt = at
	}
	return t, true
}

// SaveFromMessage stores the timer of a direct chat as stated by a message. It returns false if WhatsApp must deliver
// the message again. In a group any member could forge the timer, so Rosters gets it from WhatsApp instead.
func (ts *Timers) SaveFromMessage(connCtx context.Context, people payload.People, info *types.MessageInfo, m *waE2E.Message) bool {
	t, ok := timerOf(m, info.Timestamp)
	if !ok || info.IsGroup || info.Chat.Server == types.BroadcastServer {
		return true
	}
	alt := info.SenderAlt
	if info.IsFromMe {
		alt = info.RecipientAlt
	}
	return ts.Save(connCtx, t, addr.OfChat(people, info.Chat, alt)...)
}

// SaveFromHistory stores the timer of a direct chat from a history chunk. A timer without a time counts as older than
// any other.
func (ts *Timers) SaveFromHistory(ctx context.Context, chat types.JID, seconds uint32, since int64) error {
	t := account.ChatTimer{Seconds: seconds, SetAt: time.Unix(min(max(since, 1), time.Now().Unix()), 0)}
	if !ts.Save(ctx, t, chat.String()) {
		return account.ErrStoreUnavailable
	}
	return nil
}

// Save stores a chat's timer if it has changed. It returns false if the store failed.
func (ts *Timers) Save(ctx context.Context, t account.ChatTimer, chat ...string) bool {
	if known := ts.store.Timer(chat...); known.Seconds == t.Seconds || t.SetAt.Before(known.SetAt) {
		return true
	}
	return ts.conn.Persist(func() error { return ts.store.PutTimer(ctx, chat[0], t) })
}
