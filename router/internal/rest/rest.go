// Package rest holds the conventions that tenant and operator routes share: pagination, JSON values, and the responses to errors of the
// store.
package rest

import (
	"cmp"
	"errors"
	"log/slog"
	"slices"
	"strconv"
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

// Page parses the limit of a list request and, if numeric is true, its cursor.
func Page(req *call.Request, numeric bool) (limit int, cursor int64, err error) {
	limit = 50
	if slices.ContainsFunc(req.Args, func(a call.Arg) bool { return a.Name == "limit" }) {
		limit, err = strconv.Atoi(req.Arg("limit"))
	}
	if err != nil || limit < 1 || limit > 500 {
		return 0, 0, InvalidError("limit must be 1 to 500")
	}
	if !numeric {
		return limit, 0, nil
	}
	cursor, err = strconv.ParseInt(cmp.Or(req.Arg("cursor"), "0"), 10, 64)
	if err != nil || cursor < 0 {
		return 0, 0, InvalidError("cursor must be the next_cursor of a previous response")
	}
	return limit, cursor, nil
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
