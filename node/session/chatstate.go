package session

import (
	"context"
	"errors"
	"time"

	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/chatstate"
)

// chatState returns the service for the commands in this file. It is built for each command, so an idle account doesn't pay for it.
func (s *Session) chatState() *chatstate.Service {
	return &chatstate.Service{
		Conn: s.conn, Sync: s.appSync, Contacts: s.contacts, Keyed: s.keyed, Sender: s.sender, Messages: s.stores.Sends, Reads: s.stores.Chats,
		Pauses: s.botPauses,
	}
}

// markRead sends read receipts. For a whole chat it also removes "marked as unread", as opening the chat on the phone does.
func (s *Session) markRead(ctx context.Context, c *account.MarkRead) error {
	if err := s.sender.MarkRead(ctx, c); err != nil || len(c.IDs) > 0 {
		return err
	}

	// The receipts were sent, so app state that is unavailable must not fail the request.
	if err := s.chatState().ClearUnreadMark(ctx, c.Chat); err != nil {
		s.conn.Log.Warn("removing a chat's unread mark failed", "err", err)
	}
	return nil
}

// handleChatMark stores that a chat was marked as read in the phone's list of chats. WhatsApp doesn't repeat that change, so it is lost if
// the store fails. Marking a chat as unread is only a reminder on the phone, and changes no count.
func (s *Session) handleChatMark(connCtx context.Context, people payload.People, e *events.MarkChatAsRead) {
	if e.Action.GetRead() {
		_, _ = s.chatState().MarkRangeRead(connCtx, addr.OfChat(people, e.JID, types.EmptyJID), e.Action.GetMessageRange(), e.Timestamp)
	}
}

// dismissChat records that another device has cleared or deleted a chat, or blocked its person. It returns false if the store failed.
func (s *Session) dismissChat(
	connCtx context.Context, people payload.People, chat types.JID, covered *waSyncAction.SyncActionMessageRange, at time.Time,
) bool {
	err := s.chatState().Dismiss(connCtx, addr.OfChat(people, chat, types.EmptyJID), covered, at)
	return err == nil || errors.Is(err, account.ErrValueRejected)
}

var chatStateHandlers = []handler{
	on(plain, func(ctx context.Context, s *Session, c *account.ReadChatSettings) (err error) {
		c.Settings, err = s.chatState().ReadSettings(ctx, c.Chat)
		return err
	}),
	on(admitted, func(ctx context.Context, s *Session, c *account.ChangeChatSettings) error {
		return s.chatState().ChangeSettings(ctx, c)
	}),
	on(admitted, func(ctx context.Context, s *Session, c *account.ClearChat) error {
		return s.chatState().Clear(ctx, c)
	}),
	on(admitted, func(ctx context.Context, s *Session, c *account.StarMessage) error {
		return s.chatState().Star(ctx, c)
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.ListLabels) (err error) {
		c.Labels, err = s.chatState().Labels(ctx)
		return err
	}),
	on(admitted, func(ctx context.Context, s *Session, c *account.CreateLabel) error {
		return s.chatState().CreateLabel(ctx, c)
	}),
	on(admitted, func(ctx context.Context, s *Session, c *account.ChangeLabel) error {
		return s.chatState().ChangeLabel(ctx, c)
	}),
	on(admitted, func(ctx context.Context, s *Session, c *account.DeleteLabel) error {
		return s.chatState().DeleteLabel(ctx, c.ID)
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.ListLabeledChats) (err error) {
		c.Chats, err = s.chatState().LabeledChats(ctx, c.ID)
		return err
	}),
	on(admitted, func(ctx context.Context, s *Session, c *account.LabelChat) error {
		return s.chatState().LabelChat(ctx, c)
	}),
	on(admitted, func(ctx context.Context, s *Session, c *account.SaveContact) error {
		return s.chatState().SaveContact(ctx, c)
	}),
}
