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

// Refusal translates whatsmeow's error into a Refusal, ErrGroupUnknown, ErrNotInGroup or ErrNoAnswer. It returns nil if
// WhatsApp's server did not refuse.
func (c *Conn) Refusal(err error) error {
	var query *whatsmeow.IQError
	switch {
	case MessageErrorCode(err) != 0:
		return c.newRefusal(MessageErrorCode(err))
	case errors.Is(err, whatsmeow.ErrGroupNotFound):
		return fmt.Errorf("%w: %w", account.ErrGroupUnknown, err)
	case errors.Is(err, whatsmeow.ErrNotInGroup):
		return fmt.Errorf("%w: %w", account.ErrNotInGroup, err)
	case errors.Is(err, whatsmeow.ErrIQTimedOut):
		return fmt.Errorf("%w: %w", account.ErrNoAnswer, err)
	case errors.As(err, &query) && query.Code >= 500:
		return fmt.Errorf("%w: %w", account.ErrNoAnswer, err)
	case errors.As(err, &query) && query.Code >= 400:
		return c.newRefusal(query.Code)
	}
	return nil
}

// MessageErrorCode returns the code with which WhatsApp's server refused a message, 0 if it didn't.
func MessageErrorCode(err error) int {
	if !errors.Is(err, whatsmeow.ErrServerReturnedError) {
		return 0
	}
	text := err.Error() // whatsmeow has the code only in the text: "server returned error 463"
	code, _ := strconv.Atoi(text[strings.LastIndexByte(text, ' ')+1:])
	return code
}

func (c *Conn) newRefusal(code int) *account.Refusal {
	c.Node.Metrics.Refusals.WithLabelValues(strconv.Itoa(code)).Inc()
	return &account.Refusal{Code: code}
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
	}
	if refusal := c.Refusal(err); refusal != nil {
		return refusal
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

// IsOwnershipError reports whether err is one of an ownership that has ended.
func IsOwnershipError(err error) bool {
	for _, end := range []error{
		ownership.ErrFenced, ownership.ErrLeaseLost, ownership.ErrNotOwner, ownership.ErrReleased, ownership.ErrHandedOver, ownership.ErrDraining,
	} {
		if errors.Is(err, end) {
			return true
		}
	}
	return false
}

// CheckError translates an error of a check. A broken connection becomes ErrNotReady: the caller may repeat the check.
func (c *Conn) CheckError(err error) error {
	if IsDisconnect(err) && c.ctx.Err() == nil {
		return errors.Join(account.ErrNotReady, err)
	}
	return c.LookupError(err)
}

// LookupError translates an error of a look-up for callers of Send and Check.
func (c *Conn) LookupError(err error) error {
	var throttled *lookup.ThrottledError
	var spent *lookup.SpentError
	var refused *lookup.Refusal
	switch {
	case err == nil:
		return nil
	case c.ctx.Err() != nil:
		return fmt.Errorf("%w: %w", context.Cause(c.ctx), err)
	case IsOwnershipError(err):
		return err
	case errors.As(err, &throttled):
		return &account.ThrottledError{Left: throttled.Left}
	case errors.As(err, &spent):
		return &account.SpentError{Left: spent.Left}
	case errors.As(err, &refused) && refused.Code >= 400 && refused.Code < 500:
		return c.newRefusal(refused.Code)
	case errors.As(err, &refused), errors.Is(err, lookup.ErrNoAnswer), errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%w: %w", account.ErrNoAnswer, err)
	}
	if refusal := c.Refusal(err); refusal != nil {
		return refusal
	}
	return err
}

// InterruptedError returns the error of an operation whose connection broke with err and didn't come back in time. sent reports whether
// a frame may have left.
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
