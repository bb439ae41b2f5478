package harness

import (
	"context"
	"io"
	"net/http"
	"time"

	"session-manager/node/ownership"
)

// httpClient keeps enough idle connections to act as many concurrent clients.
var httpClient = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}

// maxBody is far larger than any response that a scenario inspects.
const maxBody = 1 << 20

// ReadTimeout is how long clients are willing to wait for a read.
const ReadTimeout = 5 * time.Second

// do sends a request and returns the response's status and body.
func do(req *http.Request) (status int, body []byte, err error) {
	resp, err := httpClient.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	body, err = io.ReadAll(io.LimitReader(resp.Body, maxBody))
	return resp.StatusCode, body, err
}

// Get sends a GET request on behalf of an account.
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
