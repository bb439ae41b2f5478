package phone

import (
	"cmp"
	"time"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
)

// ChatMark marks a chat as read or unread in a phone's list of chats.
type ChatMark struct {
	To     string `json:"to"` // phone number or group JID
	Unread bool   `json:"unread,omitempty"`
}

// MarkChat marks a chat without opening it. The phone tells its linked devices through the app state, and names the chat's last message.
func (ps *Phones) MarkChat(number string, mark ChatMark) error {
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	msg, err := p.newOutgoing(mark.To)
	if err != nil {
		return err
	}
	chat := msg.to.String()
	action := &waSyncAction.MarkChatAsReadAction{Read: proto.Bool(!mark.Unread), MessageRange: p.lastMessageRange(chat)}
	return ps.publish(p, appstate.WAPatchRegularLow, entry{
		index: []string{appstate.IndexMarkChatAsRead, chat}, version: 3, value: &waSyncAction.SyncActionValue{MarkChatAsReadAction: action},
	})
}

// lastMessageRange returns the range that ends with the last message that a chat got from others or from a linked device, or nil.
func (p *Phone) lastMessageRange(chat string) (covered *waSyncAction.SyncActionMessageRange) {
	p.mu.Lock()
	defer p.mu.Unlock()

	var last time.Time
	extend := func(id string, fromMe bool, at time.Time) {
		if at.Before(last) {
			return
		}
		last = at
		key := &waCommon.MessageKey{RemoteJID: &chat, FromMe: &fromMe, ID: &id}
		covered = &waSyncAction.SyncActionMessageRange{
			LastMessageTimestamp: new(at.Unix()), Messages: []*waSyncAction.SyncActionMessage{{Key: key, Timestamp: new(at.Unix())}},
		}
	}

	for _, m := range p.inbox {
		if m.chatJID() == chat {
			extend(m.ID, false, m.At)
		}
	}
	for _, m := range p.copies {
		if m.To == chat || server.LIDOf(m.To)+"@lid" == chat {
			extend(m.ID, true, m.At)
		}
	}
	return covered
}

// chatJID returns the JID of the message's group, or its sender's LID.
func (m *Message) chatJID() string { return cmp.Or(m.Chat, server.LIDOf(m.From)+"@lid") }
