package conn

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// Queries about groups and people. Each change is sent once.

// QueryTimeout bounds WhatsApp's answer to a query. It usually takes a second or two.
const QueryTimeout = 10 * time.Second

// CodeRateOverLimit is WhatsApp's code for too many questions.
const CodeRateOverLimit = 429

// Query sends a query. Without To, it goes to WhatsApp's server. Its errors are whatsmeow's and those of the ownership: see QueryError.
func (c *Conn) Query(ctx context.Context, query IQ) (answer *waBinary.Node, err error) {
	if query.NoRetry = true; query.To.IsEmpty() {
		query.To = types.ServerJID
	}
	err = c.RunQuery(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
		//lint:ignore SA1019 whatsmeow's own calls may repeat a change after the connection broke, and misread some answers
		answer, err = client.DangerousInternals().SendIQ(ctx, query)
		return err
	})
	return answer, err
}

// RunQuery calls a function of whatsmeow that sends a query, within QueryTimeout and the session's lifetime. Its errors are those of ask.
func (c *Conn) RunQuery(ctx context.Context, query func(context.Context, *whatsmeow.Client) error) error {
	if err := c.Hold.Check(time.Now()); err != nil {
		return err
	}
	client, err := c.CurrentClient()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, QueryTimeout)
	defer cancel()
	defer context.AfterFunc(c.ctx, cancel)()
	return c.SafeCall(func() error { return query(ctx, client) })
}

// Mutate sends a query that changes something.
//
// After a *Refusal, ErrNotReady or ErrNoAnswer nothing was changed. After ownership.ErrUnknownOutcome it may have been, and after the
// errors of an ownership that has ended, too: then the next owner is to be asked.
func (c *Conn) Mutate(ctx context.Context, query IQ) (*waBinary.Node, error) {
	limit, ok := AttemptDeadline(ctx)
	if !ok {
		return nil, fmt.Errorf("%w: no time is left to ask", account.ErrNoAnswer)
	}
	ctx, cancel := context.WithDeadline(ctx, limit)
	defer cancel()
	answer, err := c.Query(ctx, query)
	return answer, c.mutationError(err)
}

// QueryMex sends a GraphQL query. It is the session's chatlimit.Querier.
func (c *Conn) QueryMex(ctx context.Context, queryID string, variables any) (data json.RawMessage, err error) {
	if err := c.Hold.Check(time.Now()); err != nil {
		return nil, err
	}
	client, err := c.CurrentClient()
	if err != nil {
		return nil, err
	}
	err = c.SafeCall(func() error {
		//lint:ignore SA1019 whatsmeow has no function for these queries
		data, err = client.DangerousInternals().SendMexIQ(ctx, queryID, variables)
		return err
	})
	return data, err
}

// QueryError translates the error of a query that changes nothing. A broken connection becomes ErrNotReady: the caller may repeat it.
func (c *Conn) QueryError(err error) error {
	var refused *whatsmeow.IQError
	if errors.As(err, &refused) && refused.Code >= 400 && refused.Code < 500 {
		return c.RefusedQuery("query", refused.Code, refused.ErrorNode)
	}
	return c.CheckError(err)
}

// mutationError translates the error of a query that changes something.
func (c *Conn) mutationError(err error) error {
	var refused *whatsmeow.IQError
	switch {
	case err == nil || IsOwnershipError(err):
		return err
	case errors.As(err, &refused) && refused.Code >= 400 && refused.Code < 500:
		return c.RefusedQuery("change", refused.Code, refused.ErrorNode)
	case errors.Is(err, whatsmeow.ErrNotConnected), errors.Is(err, whatsmeow.ErrNotLoggedIn): // no frame has left
		return fmt.Errorf("%w: %w", account.ErrNotReady, err)
	case c.ctx.Err() != nil:
		return fmt.Errorf("%w: %w", context.Cause(c.ctx), err)
	}
	return fmt.Errorf("%w: %v", ownership.ErrUnknownOutcome, err)
}

// RefusedQuery returns the refusal of a query. node has the code.
func (c *Conn) RefusedQuery(what string, code int, node *waBinary.Node) *account.Refusal {
	refusal := c.newRefusal(code)
	if refusal.What = what; code == CodeRateOverLimit {
		refusal.Backoff = backoffIn(node)
	}
	return refusal
}

// QueryErrorCode returns the code with which WhatsApp has refused a query, or 0.
func QueryErrorCode(err error) int {
	var refused *whatsmeow.IQError
	if errors.As(err, &refused) {
		return refused.Code
	}
	return 0
}

// limitPause is how long WhatsApp is left alone if it limits the rate of queries and names no time.
const limitPause = time.Minute

// backoffIn returns for how long WhatsApp refuses a query. The time stands in the error, or in a node of its own within.
func backoffIn(refused *waBinary.Node) time.Duration {
	seconds, _ := strconv.Atoi(BackoffAttr(refused))
	if limit, ok := refused.GetOptionalChildByTag("rate_limit"); ok && seconds == 0 {
		seconds, _ = strconv.Atoi(BackoffAttr(&limit))
	}
	if seconds <= 0 {
		return limitPause
	}
	return time.Duration(seconds) * time.Second
}

// BackoffAttr returns the backoff attribute of a node, in seconds, or "" if it has none.
func BackoffAttr(refused *waBinary.Node) string {
	return refused.AttrGetter().OptionalString("backoff")
}
