package conn

import (
	"context"
	"errors"
	"fmt"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// RunMutation is like Mutate, but calls a whatsmeow function that sends the query. whatsmeow may repeat the query after a reconnection, so
// the change must be idempotent. A GraphQL error with a 4xx code counts as a rejection.
func (c *Conn) RunMutation(ctx context.Context, change func(context.Context, *whatsmeow.Client) error) error {
	limit, ok := AttemptDeadline(ctx)
	if !ok {
		return fmt.Errorf("%w: the request timed out before the query was sent", account.ErrNoResponse)
	}
	ctx, cancel := context.WithDeadline(ctx, limit)
	defer cancel()
	err := c.RunQuery(ctx, change)
	if failure, ok := errors.AsType[types.GraphQLError](err); ok {
		err = &whatsmeow.IQError{Code: failure.Extensions.ErrorCode, Text: failure.Message, ErrorNode: new(waBinary.Node)}
	}
	return c.mutationError(err)
}
