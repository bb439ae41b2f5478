package history

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/address"
	"session-manager/node/session/internal/addr"
)

// ChatStore stores which imported messages are unread. The others count as read.
type ChatStore interface {
	// MarkImportedUnread marks the last n incoming messages of a chat, up to the one from the time last, as unread. It does nothing if
	// the account has read a later message. If the chat has fewer than n, the calls for its older messages mark the rest.
	MarkImportedUnread(ctx context.Context, chat address.Chat, last time.Time, n int) error
}

// ChatState is what the phone's list of chats shows of a chat.
type ChatState struct {
	Subject string // "" unless the chat is a group
	Unread  int
}

// maxChatStates limits the chats of one chunk whose state is kept. Phones list the latest chats first, and only those have messages that
// become events.
const maxChatStates = 5 * maxOldMessages

// storeChats stores the subjects and unread counts of the chats whose messages were imported. old must be sorted, oldest first.
func (im *Importer) storeChats(ctx context.Context, client *whatsmeow.Client, states map[types.JID]ChatState, old []oldMessage) error {
	subjects, lastIncoming := make(map[string]string), make(map[types.JID]time.Time)
	for _, m := range old {
		info := m.Info
		state := states[info.Chat]
		if state.Subject != "" {
			subjects[info.Chat.String()] = state.Subject
		}
		if !info.IsFromMe { // even without a count, because an earlier chunk may have had it
			lastIncoming[info.Chat] = info.Timestamp
		}
	}
	for chat, last := range lastIncoming {
		addresses := addr.OfChat(addr.People(ctx, client), chat, types.EmptyJID)
		unread := max(states[chat].Unread-im.recovery.incoming[chat], 0) // missed messages count by themselves
		if err := im.chats.MarkImportedUnread(ctx, addresses, last, unread); err != nil {
			return err
		}
	}
	return im.subjects.Save(ctx, subjects, time.Time{}) // the chunk's age is unknown, so any subject that the session knows is newer
}
