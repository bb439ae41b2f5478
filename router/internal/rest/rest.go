// Package rest holds the conventions that tenant and operator routes share: query parameters, JSON values, and the responses to errors
// of the store.
package rest

import (
	"errors"
	"log/slog"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
)

// ErrStarting means that the node has not opened its store yet.
var ErrStarting = codes.NotReady.New("this node is starting")

// InvalidError describes an invalid request. The caller sees its text.
type InvalidError string

func (e InvalidError) Error() string { return string(e) }

// RejectError returns the response to an error of the store or to an invalid request. It logs errors that it doesn't
// know.
func RejectError(log *slog.Logger, req *call.Request, err error) call.Response {
	_, invalid := errors.AsType[InvalidError](err)
	code, message := codes.Of(err)

	switch {
	case invalid:
		return req.Reject(codes.InvalidRequest, err.Error())
	case code != nil && !errors.Is(err, account.ErrStoreUnavailable):
		return req.Reject(code, message)
	case errors.Is(err, account.ErrDeleted):
		return req.Reject(codes.SessionBusy, "This account's data is still being deleted; retry")
	}
	log.Warn("database request failed", "err", err, "request_id", req.RequestID)
	return req.Reject(codes.StoreUnavailable)
}

// OrNull returns a pointer to text, or nil if text is empty.
func OrNull(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

// Time formats t as RFC 3339 in UTC, with milliseconds.
func Time(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// TimeOrNull is like Time, but returns nil for the zero time.
func TimeOrNull(t time.Time) *string {
	if t.IsZero() {
		return nil
	}
	return new(Time(t))
}
