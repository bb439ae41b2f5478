package session

import (
	"context"

	"session-manager/node/account"
)

// historyHandlers run the commands that ask the account's phone for messages.
var historyHandlers = []handler{
	on(admitted, func(ctx context.Context, s *Session, c *account.RequestHistory) error {
		return s.requester.RequestHistory(ctx, c)
	}),
	on(admitted, func(ctx context.Context, s *Session, c *account.RecoverMessage) error {
		return s.requester.RecoverMessage(ctx, c)
	}),
}
