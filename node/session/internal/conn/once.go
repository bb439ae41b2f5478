package conn

import (
	"context"
	"fmt"

	"go.mau.fi/whatsmeow"

	"session-manager/node/account"
)

// RunOnce calls a whatsmeow function that changes something and must not be repeated. whatsmeow sends an unanswered stanza again after a
// reconnect, so the call is canceled when its connection ends. The errors are those of Mutate.
func (c *Conn) RunOnce(ctx context.Context, change func(context.Context, *whatsmeow.Client) error) error {
	limit, ok := AttemptDeadline(ctx)
	if !ok {
		return fmt.Errorf("%w: the request timed out before it was sent", account.ErrNoResponse)
	}
	connCtx := c.Current().ConnCtx
	if connCtx.Err() != nil && c.ctx.Err() == nil {
		return c.mutationError(whatsmeow.ErrNotConnected)
	}
	ctx, cancel := context.WithDeadline(ctx, limit)
	defer cancel()
	defer context.AfterFunc(connCtx, cancel)()
	return c.mutationError(c.RunQuery(ctx, change))
}
