package conn

import (
	"context"
	"errors"
	"fmt"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// Mutate sends a query that changes something at WhatsApp. It never retries.
//
// After an *account.RejectedError, ErrNotReady or ErrNoResponse, nothing was changed. After ownership.ErrUnknownOutcome or
// another ownership error, the change may have been applied; in the latter case the caller should retry at the next
// owner.
func (c *Conn) Mutate(ctx context.Context, query IQ) (*waBinary.Node, error) {
	limit, ok := AttemptDeadline(ctx)
	if !ok {
		return nil, fmt.Errorf("%w: the request timed out before the query was sent", account.ErrNoResponse)
	}
	ctx, cancel := context.WithDeadline(ctx, limit)
	defer cancel()
	resp, err := c.Query(ctx, query)
	return resp, c.mutationError(err)
}

// RunMutation is like Mutate, but calls a whatsmeow function that sends the query. whatsmeow may repeat the query after a reconnection, so
// the change must be idempotent. A GraphQL error counts as the query's error.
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

// RunOnce is like RunMutation, for a change that must not be repeated. It cancels the call when its connection ends, so that whatsmeow
// can't send the unanswered stanza again.
func (c *Conn) RunOnce(ctx context.Context, change func(context.Context, *whatsmeow.Client) error) error {
	connCtx := c.Current().ConnCtx
	if connCtx.Err() != nil && c.ctx.Err() == nil {
		return c.mutationError(whatsmeow.ErrNotConnected)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(connCtx, cancel)()
	return c.RunMutation(ctx, change)
}

// mutationError translates the error of a query that changes something.
func (c *Conn) mutationError(err error) error {
	var rejected *whatsmeow.IQError
	switch {
	case err == nil || IsOwnershipError(err):
		return err
	case errors.As(err, &rejected) && IsRejectionCode(rejected.Code):
		return c.QueryRejection("change", rejected.Code, rejected.ErrorNode)
	case errors.Is(err, whatsmeow.ErrNotConnected), errors.Is(err, whatsmeow.ErrNotLoggedIn): // no frame was transmitted
		return fmt.Errorf("%w: %w", account.ErrNotReady, err)
	case c.ctx.Err() != nil:
		return fmt.Errorf("%w: %w", context.Cause(c.ctx), err)
	}
	return fmt.Errorf("%w: %v", ownership.ErrUnknownOutcome, err)
}
