package receive

import (
	"context"
	"errors"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
)

// ReadStore records how far the account has read its chats, and finds the chats of its own messages.
type ReadStore interface {
	// MarkRead marks the incoming messages of a chat as read, up to the newest one that the mark covers.
	MarkRead(ctx context.Context, mark account.ReadMark) error
	// SentChats returns the JIDs of the chats in which the account has sent a message with an ID, or none if that is unknown.
	SentChats(ctx context.Context, id string) ([]string, error)
}

// handleOwnReceipt stores that another device of the account has shown messages. The type is read-self if the account has turned read
// receipts off.
func (rc *Receiver) handleOwnReceipt(connCtx context.Context, client *whatsmeow.Client, e *events.Receipt) bool {
	if e.Type != types.ReceiptTypeRead && e.Type != types.ReceiptTypeReadSelf {
		return true
	}
	chat := addr.OfChat(addr.People(connCtx, client), e.Chat, e.RecipientAlt)
	return rc.putReadMark(connCtx, account.ReadMark{Chat: chat, IDs: e.MessageIDs, CallsUntil: account.AllCalls})
}

// HandleChatMark stores that a chat was marked as read in the phone's list of chats. WhatsApp doesn't repeat that change, so it is lost if
// the store fails. Marking a chat as unread is only a reminder on the phone, and changes no count.
func (rc *Receiver) HandleChatMark(connCtx context.Context, client *whatsmeow.Client, e *events.MarkChatAsRead) {
	if !e.Action.GetRead() {
		return
	}
	mark := account.ReadMark{Chat: addr.OfChat(addr.People(connCtx, client), e.JID, types.EmptyJID), Silent: true}
	mark.CallsUntil = e.Timestamp
	for _, m := range e.Action.GetMessageRange().GetMessages() {
		mark.IDs = append(mark.IDs, m.GetKey().GetID())
	}
	if len(mark.IDs) == 0 { // IDs are exact, while the time depends on the phone's clock
		mark.Until = time.UnixMilli(min(e.Timestamp.UnixMilli(), time.Now().UnixMilli()))
	}
	rc.putReadMark(connCtx, mark)
}

// putReadMark stores a mark. It returns false if the store failed.
func (rc *Receiver) putReadMark(connCtx context.Context, mark account.ReadMark) bool {
	err := rc.reads.MarkRead(connCtx, mark)
	return err == nil || errors.Is(err, account.ErrValueRejected)
}
