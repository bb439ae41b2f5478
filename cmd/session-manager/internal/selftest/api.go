package selftest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"
)

// API is the part of a node's public API that the checks use.
type API interface {
	// Do sends a request, and decodes the response into result: JSON, or the raw body for a *[]byte. result may be nil. An error
	// response is returned as an *APIError.
	Do(ctx context.Context, r Request, result any) error
	// Follow passes the data of each frame of an account's event stream to handle, until ctx ends. The first frame has no data.
	Follow(ctx context.Context, account uint64, types []string, handle func(data string) error) error
}

// Request is a request for an account.
type Request struct {
	Account      uint64
	Method, Path string
	Key          string // the idempotency key, if any
	Body         any    // encoded as JSON, unless it is nil
}

// APIError is an error response.
type APIError struct {
	Err          error
	Status       int
	Code         string
	WhatsAppCode int // 0 if there is none
}

func (e *APIError) Error() string { return e.Err.Error() }

// isLimit reports whether an error means that an account is throttled or restricted. More messages could make that worse.
func isLimit(err error) bool {
	failure, ok := errors.AsType[*APIError](err)
	if !ok {
		return false
	}

	const reachoutLocked, quotaUsedUp = 463, 475
	switch failure.WhatsAppCode {
	case http.StatusTooManyRequests, reachoutLocked, quotaUsedUp:
		return true
	}
	return failure.Status == http.StatusTooManyRequests
}

// object is a JSON object in a request.
type object = map[string]any

// maxMessages limits the messages of a run, including reactions and other changes.
const maxMessages = 40

func (r *run) get(ctx context.Context, s *side, path string, result any) error {
	return r.do(ctx, s, http.MethodGet, path, nil, result)
}

func (r *run) do(ctx context.Context, s *side, method, path string, body, result any) error {
	return r.api.Do(ctx, Request{Account: s.id, Method: method, Path: path, Body: body}, result)
}

// write sends a request that causes the given number of messages, after waiting for the pace.
func (r *run) write(ctx context.Context, messages int, request Request, result any) error {
	if r.sent+messages > maxMessages {
		return fmt.Errorf("a run sends at most %d messages", maxMessages)
	}
	select {
	case <-time.After(time.Until(r.lastSend.Add(r.Pace))):
	case <-ctx.Done():
		return ctx.Err()
	}

	r.sent += messages
	err := r.api.Do(ctx, request, result)
	r.lastSend = time.Now()
	return err
}

// act sends a request that causes one message, and returns that message's ID.
func (r *run) act(ctx context.Context, from *side, method, path string, body object) (id string, err error) {
	request := Request{Account: from.id, Method: method, Path: path, Key: fmt.Sprintf("selftest-%s-%d", r.id, r.sent)}
	if body != nil {
		request.Body = body
	}

	var response sendResponse
	err = r.write(ctx, 1, request, &response)
	return response.ID, err
}

// sendResponse is the response to a request that sends messages.
type sendResponse struct {
	ID    string   `json:"message_id"`
	Items []string `json:"message_ids"`
}

// other returns the account that isn't s.
func (r *run) other(s *side) *side {
	if s == r.first {
		return r.second
	}
	return r.first
}

// deliver sends a message from one account to the other, and returns it as the other account has received it.
func (r *run) deliver(ctx context.Context, from *side, body object) (payload, error) {
	to := r.other(from)
	body["to"] = to.Phone

	id, err := r.act(ctx, from, http.MethodPost, "/send", body)
	if err != nil {
		return payload{}, err
	}
	return r.awaitMessage(ctx, to, id)
}

// label returns a text that shows the phones' owner where a message comes from.
func (r *run) label(what string) string { return fmt.Sprintf("Self-test %s: %s", r.id, what) }
