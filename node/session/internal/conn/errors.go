package conn

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/socket"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/lookup"
)

// TranslateError translates an error from whatsmeow into an *account.RejectedError, ErrGroupUnknown, ErrNotInGroup or ErrNoResponse.
// It returns nil unless WhatsApp's server rejected the request or failed to respond.
func (c *Conn) TranslateError(err error) error {
	var query *whatsmeow.IQError
	switch {
	case MessageErrorCode(err) != 0:
		return c.newRejection(MessageErrorCode(err))
	case errors.Is(err, whatsmeow.ErrGroupNotFound):
		return fmt.Errorf("%w: %w", account.ErrGroupUnknown, err)
	case errors.Is(err, whatsmeow.ErrNotInGroup):
		return fmt.Errorf("%w: %w", account.ErrNotInGroup, err)
	case errors.Is(err, whatsmeow.ErrIQTimedOut):
		return fmt.Errorf("%w: %w", account.ErrNoResponse, err)
	case errors.As(err, &query) && IsRejectionCode(query.Code):
		return c.newRejection(query.Code)
	case errors.As(err, &query) && query.Code >= 500:
		return fmt.Errorf("%w: %w", account.ErrNoResponse, err)
	}
	return nil
}

// MessageErrorCode returns the code with which WhatsApp's server rejected a message, or 0 if err is not such a
// rejection.
func MessageErrorCode(err error) int {
	if !errors.Is(err, whatsmeow.ErrServerReturnedError) {
		return 0
	}
	text := err.Error() // whatsmeow has the code only in the text: "server returned error 463"
	code, _ := strconv.Atoi(text[strings.LastIndexByte(text, ' ')+1:])
	return code
}

func (c *Conn) newRejection(code int) *account.RejectedError {
	c.Node.Metrics.Rejections.WithLabelValues(strconv.Itoa(code)).Inc()
	return &account.RejectedError{Code: code}
}

// IsDisconnect reports whether a send failed because the connection was missing or broke.
func IsDisconnect(err error) bool {
	var disconnected *whatsmeow.DisconnectedError
	return errors.Is(err, whatsmeow.ErrNotConnected) || errors.Is(err, whatsmeow.ErrNotLoggedIn) ||
		errors.Is(err, socket.ErrSocketClosed) || errors.As(err, &disconnected)
}

// SendError translates whatsmeow's error for callers of Send.
func (c *Conn) SendError(err error) error {
	switch {
	case c.ownershipLost(err) || c.ctx.Err() != nil:
		return fmt.Errorf("%w: %w", context.Cause(c.ctx), err)
	case errors.Is(err, whatsmeow.ErrMessageTimedOut), errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%w: %w", ownership.ErrUnknownOutcome, err)
	case QueryErrorCode(err) == CodeRateOverLimit:
		return c.QueryError(err) // with WhatsApp's backoff
	}
	if rejection := c.TranslateError(err); rejection != nil {
		return rejection
	}
	return err
}

// ownershipLost reports whether err is due to the end of the ownership, so that the next owner may retry.
func (c *Conn) ownershipLost(err error) bool {
	if IsOwnershipError(err) {
		return true
	}
	return c.ctx.Err() != nil && (errors.Is(err, context.Canceled) || strings.Contains(err.Error(), context.Canceled.Error()))
}

// IsOwnershipError reports whether err means that this node no longer owns the account.
func IsOwnershipError(err error) bool {
	for _, target := range []error{
		ownership.ErrFenced, ownership.ErrLeaseLost, ownership.ErrNotOwner, ownership.ErrReleased, ownership.ErrHandedOver, ownership.ErrDraining,
	} {
		if errors.Is(err, target) {
			return true
		}
	}
	return false
}

// UnknownOutcome converts an error that occurred after WhatsApp may have applied a request, because most errors promise that nothing was
// done. It keeps nil, and ownership errors, which send the request to the next owner.
func UnknownOutcome(err error) error {
	if err == nil || IsOwnershipError(err) || errors.Is(err, ownership.ErrUnknownOutcome) {
		return err
	}
	return fmt.Errorf("%w: %v", ownership.ErrUnknownOutcome, err)
}

// CheckError translates the error of an operation that is safe to repeat. A broken connection becomes ErrNotReady, so
// that the caller retries.
func (c *Conn) CheckError(err error) error {
	if IsDisconnect(err) && c.ctx.Err() == nil {
		return errors.Join(account.ErrNotReady, err)
	}
	return c.LookupError(err)
}

// LookupError translates the error of a number lookup for callers of Send and Check.
func (c *Conn) LookupError(err error) error {
	var throttled *lookup.ThrottledError
	var exhausted *lookup.DailyLimitError
	var rejected *lookup.RejectedError
	switch {
	case err == nil:
		return nil
	case c.ctx.Err() != nil:
		return fmt.Errorf("%w: %w", context.Cause(c.ctx), err)
	case IsOwnershipError(err), errors.Is(err, account.ErrStoreUnavailable):
		return err
	case errors.As(err, &throttled):
		return &account.ThrottledError{Remaining: throttled.Left}
	case errors.As(err, &exhausted):
		return &account.DailyLimitError{Remaining: exhausted.Left}
	case errors.As(err, &rejected) && IsRejectionCode(rejected.Code):
		return c.newRejection(rejected.Code)
	case errors.As(err, &rejected), errors.Is(err, lookup.ErrNoResponse), errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%w: %w", account.ErrNoResponse, err)
	}
	if rejection := c.TranslateError(err); rejection != nil {
		return rejection
	}
	return err
}

// InterruptedError returns the error for an operation whose connection broke with err and wasn't restored in time. sent
// reports whether a frame may have been transmitted.
func (c *Conn) InterruptedError(err error, sent bool) error {
	reason := account.ErrNotReady
	if sent {
		reason = ownership.ErrUnknownOutcome
	}
	if cause := c.Cause(); cause != nil {
		reason = cause
	}
	return fmt.Errorf("%w: %w", reason, err)
}
