package send

import (
	"context"
	"time"

	"session-manager/node/account"
)

// WaitTurn applies the account's pace to a message that another package sends, and returns with the send lock held. The caller must call
// Unlock. It returns an *account.PacedError if the message would have to wait longer than maxWait.
func (s *Sender) WaitTurn(ctx context.Context, maxWait time.Duration) error {
	return s.waitInQueue(ctx, &account.Message{MaxPaceWait: maxWait})
}
