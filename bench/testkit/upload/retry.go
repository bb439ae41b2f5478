package upload

import (
	"context"
	"errors"
	"net/http"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// retryDelay is the minimum pause before a retry. A Retry-After header can extend it.
const retryDelay = 100 * time.Millisecond

// Failure is a failed attempt.
type Failure struct {
	At  time.Time
	Err error
}

// SendWithRetry retries a request with the same key until it succeeds or fails with an error that is not Retryable.
// nodes returns the load balancer's current backends. failed lists the attempts that were retryable.
func (c *Client) SendWithRetry(ctx context.Context, r Request, nodes func() []string) (id string, failed []Failure, err error) {
	for {
		if id, err = c.Send(ctx, r, nodes()...); !Retryable(err) {
			return id, failed, err
		}
		wait := retryDelay
		var apiErr *cluster.APIError
		if errors.As(err, &apiErr) {
			wait = max(wait, apiErr.RetryAfter)
		}
		failed = append(failed, Failure{time.Now(), err})
		if testkit.Sleep(ctx, wait) != nil {
			return "", failed, err
		}
	}
}

// Retryable reports whether a caller should retry after err, which is so for a connection error and for status 502, 503
// or 504.
func Retryable(err error) bool {
	var apiErr *cluster.APIError
	if !errors.As(err, &apiErr) {
		return err != nil
	}
	switch apiErr.Status {
	case http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return true
	}
	return false
}
