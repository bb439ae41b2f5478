package chatwoot

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"session-manager/node/account"
)

const (
	// defaultTimeout limits a request, unless the webhook has its own timeout. uploadTimeout is the least for a request with a file.
	defaultTimeout = 15 * time.Second
	uploadTimeout  = 2 * time.Minute
	// maxResponse limits a response in bytes. A page of a hundred very long messages fits.
	maxResponse = 32 << 20
)

// StatusError is a response of Chatwoot with a status other than 2xx.
type StatusError struct {
	Status     int
	RetryAfter string // the header
	Body       []byte
}

func (e *StatusError) Error() string {
	switch {
	case e.Status == http.StatusUnauthorized, e.Status == http.StatusForbidden:
		return fmt.Sprintf("Chatwoot returned %d; check that the token belongs to an administrator of this account_id", e.Status)
	case e.Status/100 == 3:
		return fmt.Sprintf("Chatwoot returned %d; redirects are not followed, so check the url and its scheme", e.Status)
	}
	return fmt.Sprintf("Chatwoot returned %d", e.Status)
}

// statusOf returns the status of the response that caused an error, or 0.
func statusOf(err error) int {
	if e, ok := errors.AsType[*StatusError](err); ok {
		return e.Status
	}
	return 0
}

var errNotChatwoot = errors.New("the response doesn't come from Chatwoot's API; check the url")

type object = map[string]any

// client makes the requests of one bridge.
type client struct {
	*Bridge
	webhook *account.Webhook
}

// inAccount returns a path below the Chatwoot account.
func (c client) inAccount(format string, args ...any) string {
	return fmt.Sprintf("/api/v1/accounts/%d", c.webhook.Chatwoot.AccountID) + fmt.Sprintf(format, args...)
}

// call makes a request with a JSON body unless in is nil, and decodes the response into out unless that is nil.
func (c client) call(ctx context.Context, method, path string, in, out any) error {
	var body io.Reader
	if in != nil {
		text, err := json.Marshal(in)
		if err != nil {
			return err
		}
		body = bytes.NewReader(text)
	}

	ctx, cancel := context.WithTimeout(ctx, c.timeout())
	defer cancel()
	request, err := c.newRequest(ctx, method, path, body)
	if err != nil {
		return err
	}
	return c.do(request, out)
}

func (c client) timeout() time.Duration {
	return cmp.Or(time.Duration(c.webhook.Timeout)*time.Second, defaultTimeout)
}

func (c client) newRequest(ctx context.Context, method, path string, body io.Reader) (*http.Request, error) {
	request, err := http.NewRequestWithContext(ctx, method, strings.TrimRight(c.webhook.URL, "/")+path, body)
	if err != nil {
		return nil, err
	}

	request.Header.Set("User-Agent", account.UserAgent)
	for name, value := range c.webhook.Headers {
		request.Header.Set(name, value)
	}
	request.Header.Set("Api-Access-Token", c.webhook.Chatwoot.Token) // proxies often drop the usual spelling, which has underscores
	request.Header.Set("Accept", "application/json")
	request.Header.Set("Content-Type", "application/json")
	return request, nil
}

// do sends a request. It doesn't follow redirects, which would take the token along.
func (c client) do(request *http.Request, out any) error {
	response, err := c.Transport.RoundTrip(request)
	if err != nil {
		return cmp.Or(request.Context().Err(), err)
	}
	defer response.Body.Close()

	text, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	switch {
	case response.StatusCode/100 != 2:
		return &StatusError{response.StatusCode, response.Header.Get("Retry-After"), text}
	case err != nil:
		return cmp.Or(request.Context().Err(), err)
	case out != nil && json.Unmarshal(text, out) != nil:
		return errNotChatwoot
	}
	return nil
}
