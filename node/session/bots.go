package session

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/address/addresstext"
)

var botHandlers = []handler{
	on(usesSettings, func(ctx context.Context, s *Session, c *account.SetBotPause) error {
		chat, err := addresstext.Parse(c.Chat)
		if err == nil && !chat.IsGroup() {
			chat, c.Unresolved, err = s.recipients.Identify(ctx, c.Chat)
		}
		if err != nil {
			return err
		}

		if c.Until.IsZero() {
			return s.botPauses.HandBack(ctx, chat)
		}
		c.Pause, err = s.botPauses.Pause(ctx, chat, c.Until, c.NeedsPerson)
		return err
	}),
	on(usesSettings, func(ctx context.Context, s *Session, c *account.ReadBotPause) error {
		if addresstext.IsService(c.Chat) {
			return nil
		}

		chat, err := addresstext.Parse(c.Chat)
		if err == nil {
			c.Pause, err = s.botPauses.Get(ctx, chat)
		}
		return err
	}),
}
