package session

import (
	"context"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/session/internal/stories"
)

var storyHandlers = []handler{
	on(plain, func(ctx context.Context, s *Session, c *account.PostStory) error {
		return s.stories().Post(ctx, c)
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.DeleteStory) error {
		return s.stories().Delete(ctx, c)
	}),
}

// stories returns the service for statuses. The session doesn't keep it, because most accounts never need it.
func (s *Session) stories() *stories.Service {
	return stories.New(s.conn, stories.Config{
		Store: s.stores.Stories, Events: s.stores.Events, Ratchets: s.stores.Ratchets, Fence: s.stores.Fence,
		Sender: s.sender, Recipients: s.recipients, Limits: s.limits, NewChats: s.newChats, Media: s.media,
	})
}

// allowResend reports whether whatsmeow may respond to a retry receipt. Only statuses are restricted.
func (s *Session) allowResend(client *whatsmeow.Client, e *events.Receipt, id types.MessageID, m *waE2E.Message) bool {
	return e.Chat != types.StatusBroadcastJID || s.stories().AllowResend(client, e, id, m)
}
