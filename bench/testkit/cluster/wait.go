package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"session-manager/bench/testkit"
	"session-manager/node/ownership"
)

// sendRetryDelay is the pause before SendUntil retries.
const sendRetryDelay = 25 * time.Millisecond

// ErrNeededQR means that a paired session asked for a QR code again.
var ErrNeededQR = errors.New("session asks for a QR code again")

// WaitReady polls until the session is READY and returns that status.
func (c *Client) WaitReady(ctx context.Context, cliente ownership.Cliente) (Status, error) {
	return c.waitReady(ctx, cliente, func(Status) (bool, error) { return true, nil })
}

// WaitFailover polls until a paired session is READY at a node other than former. It returns ErrNeededQR as soon as the
// session asks for a QR code.
func (c *Client) WaitFailover(ctx context.Context, cliente ownership.Cliente, former string) (Status, error) {
	return c.waitReady(ctx, cliente, func(s Status) (bool, error) {
		if s.NeedsQR {
			return false, fmt.Errorf("%w: %s at %s", ErrNeededQR, s.State, s.Owner)
		}
		return s.Owner != former, nil
	})
}

// waitReady polls until the session is READY and accept returns true. It calls accept for every status that it sees.
func (c *Client) waitReady(ctx context.Context, cliente ownership.Cliente, accept func(Status) (bool, error)) (s Status, err error) {
	err = testkit.Await(ctx, fmt.Sprintf("account %s READY", cliente), func(ctx context.Context) (bool, string, error) {
		var err error
		if s, err = c.Status(ctx, cliente); err != nil {
			return false, err.Error(), nil
		}
		ok, err := accept(s)
		return ok && s.State == "READY", s.State + " at " + s.Owner, err
	})
	return s, err
}

// WaitMember polls until this client's nodes see the node on the ring or, if member is false, no longer see it there.
func (c *Client) WaitMember(ctx context.Context, node string, member bool) error {
	return testkit.Await(ctx, fmt.Sprintf("%s on the ring: %v", node, member), func(ctx context.Context) (bool, string, error) {
		info, err := c.ClusterInfo(ctx)
		if err != nil {
			return false, err.Error(), nil
		}
		on := false
		for _, m := range info.Ring.Members {
			on = on || m == node
		}
		return on == member, fmt.Sprint(info.Ring.Members), nil
	})
}

// SendUntil retries a message with the same Idempotency-Key until it is acknowledged or ctx is done. It gives up early
// only on status 400 or 422.
func (c *Client) SendUntil(ctx context.Context, cliente ownership.Cliente, m Message) (sent Sent, tries int, err error) {
	if m.Key == "" {
		return Sent{}, 0, errors.New("SendUntil needs an Idempotency-Key, or the message could arrive twice")
	}
	last := "nothing"
	for {
		tries++
		if sent, err = c.Send(ctx, cliente, m); err == nil {
			return sent, tries, nil
		}
		var apiErr *APIError
		if errors.As(err, &apiErr) && (apiErr.Status == 400 || apiErr.Status == 422) {
			return Sent{}, tries, err
		}
		if ctx.Err() == nil {
			last = err.Error()
		}
		if testkit.Sleep(ctx, sendRetryDelay) != nil {
			return Sent{}, tries, fmt.Errorf("sending from account %s: %w; %d tries, last error: %s", cliente, context.Cause(ctx), tries, last)
		}
	}
}
