package harness

import (
	"context"
	"io"
	"net/http"
	"time"

	"session-manager/node/ownership"
)

// caller has as many connections as it needs, as many callers together have.
var caller = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}

// mostBody is far more than any answer that is looked at.
const mostBody = 1 << 20

// ReadTimeout is how long clients are willing to wait for a read.
const ReadTimeout = 5 * time.Second

// do makes a request and returns the whole answer.
func do(req *http.Request) (status int, body []byte, err error) {
	resp, err := caller.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	body, err = io.ReadAll(io.LimitReader(resp.Body, mostBody))
	return resp.StatusCode, body, err
}

// Get asks for one cliente at a URL.
func Get(ctx context.Context, url string, c ownership.Cliente) (status int, body []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*ReadTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, nil, err
	}
	req.Header.Set("X-Cliente-Id", c.String())
	return do(req)
}
