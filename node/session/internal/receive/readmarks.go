package receive

import (
	"context"
	"errors"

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
// receipts off. It returns false if the store failed.
func (rc *Receiver) handleOwnReceipt(connCtx context.Context, client *whatsmeow.Client, e *events.Receipt) bool {
	if e.Type != types.ReceiptTypeRead && e.Type != types.ReceiptTypeReadSelf {
		return true
	}
	if !rc.storeMissedFirst(connCtx, client, &events.Message{Info: types.MessageInfo{MessageSource: e.MessageSource}}) {
		return false
	}

	chat := addr.OfChat(addr.People(connCtx, client), e.Chat, e.RecipientAlt)
	err := rc.reads.MarkRead(connCtx, account.ReadMark{Chat: chat, IDs: e.MessageIDs, CallsUntil: account.AllCalls})
	return err == nil || errors.Is(err, account.ErrValueRejected)
}
