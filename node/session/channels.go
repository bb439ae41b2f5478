package session

import (
	"context"

	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/channels"
)

var channelHandlers = []handler{
	on(plain, func(ctx context.Context, s *Session, c *account.ListChannels) (err error) {
		c.Channels, err = s.channels().List(ctx)
		return err
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.ReadChannel) (err error) {
		if c.InviteCode != "" {
			c.Channel, err = s.channels().ReadByInvite(ctx, c.InviteCode)
		} else {
			c.Channel, err = s.channels().Read(ctx, c.ID)
		}
		return err
	}),
	on(plain, func(ctx context.Context, s *Session, c *account.ListPosts) error {
		return s.channels().ListPosts(ctx, c)
	}),
	on(admitted, func(ctx context.Context, s *Session, c *account.CreateChannel) error {
		return s.channels().Create(ctx, c)
	}),
	on(admitted, func(ctx context.Context, s *Session, c *account.FollowChannel) error {
		return s.channels().Follow(ctx, c.ID, c.Follow)
	}),
}

// channels returns the service for channels. It has no state, so the session doesn't keep it.
func (s *Session) channels() channels.Service {
	return channels.Service{Conn: s.conn, Keyed: s.keyed, Media: s.media, Sender: s.sender}
}

// announcePost broadcasts a post of a channel, and ignores any other message. Posts aren't stored: many accounts follow busy channels on
// their phones without any use for them, and WhatsApp keeps the posts anyway.
func (s *Session) announcePost(e *events.Message) {
	if e.Info.Chat.Server != types.NewsletterServer || e.Info.IsNewsletterStatus {
		return
	}
	if post := payload.ChannelMessage(e, s.conn.Offline.IsCatchingUp()); post != nil {
		s.stores.Events.Announce(account.EventChannelMessage, post)
	}
}
