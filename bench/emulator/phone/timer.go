package phone

import (
	"cmp"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
)

// timer is a direct chat's disappearing timer and the time when it was set.
type timer struct {
	seconds int
	at      time.Time
}

// TimerRequest sets a chat's disappearing timer.
type TimerRequest struct {
	To      string `json:"to,omitempty"`
	Chat    string `json:"chat,omitempty"` // alias of To
	Seconds int    `json:"seconds"`        // 0 turns the timer off; see server.ValidTimer
}

// SetTimer sets a chat's disappearing timer from a phone. In a direct chat, it sends a protocol message.
func (ps *Phones) SetTimer(number string, t TimerRequest) error {
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	msg, err := p.newOutgoing(cmp.Or(t.To, t.Chat))
	if err != nil {
		return err
	}
	if !server.ValidTimer(t.Seconds) {
		return fmt.Errorf("%w: a timer of %d seconds: want 86400, 604800, 7776000, or 0", server.ErrBadInput, t.Seconds)
	}
	if msg.inGroup() {
		_, err := p.server.ChangeGroup(msg.to.String(), server.GroupChange{By: p.self.Number, DisappearingSeconds: &t.Seconds})
		return err
	}
	now := time.Now()
	p.mu.Lock()
	p.timers[msg.to.User] = timer{t.Seconds, now}
	p.mu.Unlock()
	msg.id = newMessageID()
	msg.message = &waE2E.Message{ProtocolMessage: &waE2E.ProtocolMessage{
		Type: waE2E.ProtocolMessage_EPHEMERAL_SETTING.Enum(), EphemeralExpiration: proto.Uint32(uint32(t.Seconds)),
		EphemeralSettingTimestamp: proto.Int64(now.Unix()),
		DisappearingMode:          &waE2E.DisappearingMode{Initiator: waE2E.DisappearingMode_CHANGED_IN_CHAT.Enum()},
	}}
	return p.send(msg)
}

// ChatTimer returns the disappearing timer that a phone shows for a chat, in seconds.
func (ps *Phones) ChatTimer(number, chat string) (int, error) {
	p, err := ps.find(number)
	if err != nil {
		return 0, err
	}
	msg, err := p.newOutgoing(chat)
	if err != nil {
		return 0, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.timerLocked(msg.to).seconds, nil
}

// withTimer adds the chat's timer to a message's context. info may be nil, and is returned unchanged if the timer is
// off.
func (p *Phone) withTimer(chat types.JID, info *waE2E.ContextInfo) *waE2E.ContextInfo {
	p.mu.Lock()
	t := p.timerLocked(chat)
	p.mu.Unlock()
	if t.seconds == 0 {
		return info
	}
	if info == nil {
		info = &waE2E.ContextInfo{}
	}
	info.Expiration = proto.Uint32(uint32(t.seconds))
	if !t.at.IsZero() {
		info.EphemeralSettingTimestamp = proto.Int64(t.at.Unix())
	}
	return info
}

func (p *Phone) timerLocked(chat types.JID) timer {
	if chat.Server == types.GroupServer {
		return timer{seconds: p.server.GroupTimer(chat)}
	}
	return p.timers[chat.User]
}

// chatOf returns the chat of a message: a group JID or the other party's LID.
func (p *Phone) chatOf(n *node, sender types.JID) types.JID {
	chat := sender
	if from := stanza.JID(n, "from"); from.Server == types.GroupServer {
		return from
	} else if sender.User == p.self.LID.User { // a copy from one of this account's devices
		chat = stanza.JID(n, "recipient")
	}
	if person, ok := p.server.Owner(chat); ok {
		return person.LID
	}
	return chat
}

// applyTimerMessage reports whether a message sets the chat's timer, and stores the timer if so. The caller holds p.mu.
func (p *Phone) applyTimerMessage(n *node, sender types.JID, message *waE2E.Message) bool {
	setting := unwrap(message).GetProtocolMessage()
	if setting.GetType() != waE2E.ProtocolMessage_EPHEMERAL_SETTING {
		return false
	}
	p.timers[p.chatOf(n, sender).User] = timer{int(setting.GetEphemeralExpiration()), time.Now()}
	return true
}

// checkTimer records an incoming message that lacks its chat's timer. A real phone displays it with a warning that it
// won't disappear because the sender's app is outdated. The caller holds p.mu.
func (p *Phone) checkTimer(n *node, sender types.JID, id string, shown *Content) {
	if sender.User == p.self.LID.User || shown.ExpiresInSeconds > 0 {
		return
	}
	if t := p.timerLocked(p.chatOf(n, sender)); t.seconds > 0 {
		shown.addProblem("a message without expiration in a disappearing chat")
		p.recordEvent(referee.KindNoTimer, sender, id, fmt.Sprintf("want %d seconds", t.seconds))
	}
}
