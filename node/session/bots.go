package session

import (
	"context"
	"strings"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
)

var botHandlers = []handler{
	on(usesSettings, func(ctx context.Context, s *Session, c *account.SetBotPause) error {
		chat, err := addr.ParseChat(c.Chat)
		if err == nil && !strings.HasSuffix(chat[0], "@"+types.GroupServer) {
			chat, c.Unresolved, err = s.recipients.Identify(ctx, c.Chat)
		}
		if err != nil {
			return err
		}
		return s.botPauses.Set(ctx, chat, c.Until)
	}),
	on(usesSettings, func(ctx context.Context, s *Session, c *account.ReadBotPause) error {
		chat, err := addr.ParseChat(c.Chat)
		if err == nil {
			c.Until, err = s.botPauses.End(ctx, chat, time.Now())
		}
		return err
	}),
}
