package cluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// APIError is a response with a status other than 2xx.
type APIError struct {
	Call    string // method and path
	Status  int    // HTTP status
	Code    string // the "code" field, or else the "error" field if that is a string
	Message string
	State   string // session state, if the response includes it

	RequestID  string
	RetryAfter time.Duration // 0 if the response has no Retry-After header
}

func (e *APIError) Error() string {
	text := fmt.Sprintf("%s: %d", e.Call, e.Status)
	for _, part := range []string{e.Code, e.State, e.Message} {
		if part != "" {
			text += " " + part
		}
	}
	return text
}

// NotExecuted reports whether err guarantees that the request had no effect, so that it is safe to retry. That holds
// for status 503 and for a failure to connect.
func NotExecuted(err error) bool {
	var apiErr *APIError
	if errors.As(err, &apiErr) {
		return apiErr.Status == http.StatusServiceUnavailable
	}
	return isDialError(err)
}

// ShouldRetry reports whether router/docs/retries.md tells callers to repeat a request that ended with err, which may be nil.
func ShouldRetry(err error) bool {
	var apiErr *APIError
	if errors.As(err, &apiErr) {
		return apiErr.Status == http.StatusTooManyRequests || apiErr.Status >= http.StatusInternalServerError
	}
	return err != nil
}

func isDialError(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && op.Op == "dial"
}

// newAPIError decodes any of the API's error formats.
func newAPIError(r request, status int, header http.Header, raw []byte) *APIError {
	seconds, _ := strconv.Atoi(header.Get("Retry-After"))
	e := &APIError{Call: r.method + " " + r.path, Status: status, RetryAfter: time.Duration(seconds) * time.Second}
	e.RequestID = header.Get("X-Request-Id")
	var body struct {
		Error         any    `json:"error"`
		Code, Message string `json:",omitempty"`
		State         string `json:"state"`
		Current       string `json:"current_state"`
	}
	if err := json.Unmarshal(raw, &body); err != nil {
		e.Message = strings.TrimSpace(string(raw[:min(len(raw), 200)]))
		return e
	}
	e.Code, e.Message, e.State = body.Code, body.Message, body.State+body.Current
	if text, ok := body.Error.(string); ok && e.Code == "" {
		e.Code = text
	}
	return e
}
