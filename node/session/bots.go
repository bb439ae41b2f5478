package session

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
)

var botHandlers = []handler{
	on(usesSettings, func(ctx context.Context, s *Session, c *account.SetBotPause) error {
		chat, err := address.Parse(c.Chat)
		if err == nil && !chat.IsGroup() {
			chat, c.Unresolved, err = s.recipients.Identify(ctx, c.Chat)
		}
		if err != nil {
			return err
		}
		return s.botPauses.Set(ctx, chat, c.Until)
	}),
	on(usesSettings, func(ctx context.Context, s *Session, c *account.ReadBotPause) error {
		chat, err := address.Parse(c.Chat)
		if err == nil {
			c.Until, err = s.botPauses.End(ctx, chat, time.Now())
		}
		return err
	}),
}
