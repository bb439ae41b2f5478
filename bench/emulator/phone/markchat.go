package phone

import (
	"cmp"
	"slices"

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

// lastMessageRange returns the range that ends with the last incoming message of a chat, or nil if there is none.
func (p *Phone) lastMessageRange(chat string) *waSyncAction.SyncActionMessageRange {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range slices.Backward(p.inbox) {
		if m.chatJID() == chat {
			key, at := &waCommon.MessageKey{RemoteJID: &chat, FromMe: proto.Bool(false), ID: proto.String(m.ID)}, proto.Int64(m.At.Unix())
			return &waSyncAction.SyncActionMessageRange{
				LastMessageTimestamp: at, Messages: []*waSyncAction.SyncActionMessage{{Key: key, Timestamp: at}},
			}
		}
	}
	return nil
}

// chatJID returns the JID of the message's group, or its sender's LID.
func (m *Message) chatJID() string { return cmp.Or(m.Chat, server.LIDOf(m.From)+"@lid") }
