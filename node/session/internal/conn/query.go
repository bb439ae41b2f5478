package conn

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"time"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// QueryTimeout limits the wait for WhatsApp's response to a query, which usually takes a second or two.
const QueryTimeout = 10 * time.Second

// CodeRateOverLimit is WhatsApp's error code for too many requests.
const CodeRateOverLimit = 429

// CodeNotImplemented is WhatsApp's error code for a query that it has retired.
const CodeNotImplemented = 501

// IsRejectionCode reports whether an error code means that WhatsApp refused a query. Other codes are failures of its servers, which may
// be temporary, and may occur after a change was applied.
func IsRejectionCode(code int) bool {
	return code >= 400 && code < 500 || code == CodeNotImplemented
}

// Query sends a query once, without retrying. If query.To is empty, it goes to WhatsApp's server. Query returns
// whatsmeow's errors and ownership errors untranslated; see QueryError.
func (c *Conn) Query(ctx context.Context, query IQ) (resp *waBinary.Node, err error) {
	if query.NoRetry = true; query.To.IsEmpty() {
		query.To = types.ServerJID
	}
	err = c.RunQuery(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
		//lint:ignore SA1019 whatsmeow's own calls may repeat a change after the connection broke, and misread some responses
		resp, err = client.DangerousInternals().SendIQ(ctx, query)
		return err
	})
	return resp, err
}

// RunQuery calls a whatsmeow function that sends a query, and cancels it after QueryTimeout or when the session ends.
// Its errors are those of Query.
func (c *Conn) RunQuery(ctx context.Context, query func(context.Context, *whatsmeow.Client) error) error {
	if err := c.Hold.Check(time.Now()); err != nil {
		return err
	}
	client, err := c.CurrentClient()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, c.Node.QueryTimeout.Or(QueryTimeout))
	defer cancel()
	defer context.AfterFunc(c.ctx, cancel)()
	return c.SafeCall(func() error { return query(ctx, client) })
}

// QueryMex sends a GraphQL query. It implements chatlimit.Querier.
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
	var rejected *whatsmeow.IQError
	if errors.As(err, &rejected) && IsRejectionCode(rejected.Code) {
		return c.QueryRejection("query", rejected.Code, rejected.ErrorNode)
	}
	return c.CheckError(err)
}

// QueryRejection returns the error for a query that WhatsApp rejected with code. For a rate limit, it reads the backoff
// from node.
func (c *Conn) QueryRejection(what string, code int, node *waBinary.Node) *account.RejectedError {
	rejection := c.newRejection(code)
	if rejection.What = what; code == CodeRateOverLimit {
		rejection.Backoff = parseBackoff(node)
	}
	return rejection
}

// QueryErrorCode returns the code with which WhatsApp rejected a query, or 0 if err is not such a rejection.
func QueryErrorCode(err error) int {
	var rejected *whatsmeow.IQError
	if errors.As(err, &rejected) {
		return rejected.Code
	}
	return 0
}

// defaultBackoff applies when WhatsApp rate-limits a query without specifying a backoff.
const defaultBackoff = time.Minute

// parseBackoff returns the backoff of a rate limit error, which is an attribute of the error node or of its rate_limit
// child.
func parseBackoff(node *waBinary.Node) time.Duration {
	seconds, _ := strconv.Atoi(BackoffAttr(node))
	if limit, ok := node.GetOptionalChildByTag("rate_limit"); ok && seconds == 0 {
		seconds, _ = strconv.Atoi(BackoffAttr(&limit))
	}
	if seconds <= 0 {
		return defaultBackoff
	}
	return time.Duration(seconds) * time.Second
}

// BackoffAttr returns the backoff attribute of a node, in seconds, or "" if it has none.
func BackoffAttr(node *waBinary.Node) string {
	return node.AttrGetter().OptionalString("backoff")
}
