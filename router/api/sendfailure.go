package api

import (
	"context"
	"errors"
	"regexp"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
)

// retryAdvice matches the part of an error message that tells the caller to retry.
var retryAdvice = regexp.MustCompile(`(;|,| -) (then )?(retry|repeat|wait for Retry-After)\b[^.]*`)

// DescribeSendError describes the error of an account.SendMessage as POST /send would report it, for the outbox, which does the retrying.
// ok is false if err means that this node no longer owns the account.
func DescribeSendError(err error) (f account.SendFailure, ok bool) {
	described := sendFailure(err)
	if described.code == nil {
		return f, false
	}

	f = account.SendFailure{
		Code:       described.code,
		Message:    retryAdvice.ReplaceAllString(call.PublicMessage(described.code, described.message), ""),
		Temporary:  described.retryable || described.code == codes.OutcomeUnknown,
		RetryAfter: time.Duration(described.retryAfter) * time.Second,
	}
	switch {
	case f.Code != codes.SendFailed:
	case errors.Is(err, account.ErrNotReady), errors.Is(err, account.ErrStopped): // POST /send reports these from the session's state
		return account.SendFailure{Code: codes.SessionNotReady, Message: "The account is not connected to WhatsApp", Temporary: true}, true
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded): // says nothing about the message
		f.Temporary = true
	}
	return f, true
}
