package session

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
)

// Errors of an attempt to send a message, and what they mean for the message.

// refusal translates whatsmeow's error into a Refusal, ErrGroupUnknown, ErrNotInGroup or ErrNoAnswer. It returns nil if
// WhatsApp's server did not refuse.
func (s *Session) refusal(err error) error {
	var query *whatsmeow.IQError
	switch {
	case refusedWith(err) != 0:
		return s.refused(refusedWith(err))
	case errors.Is(err, whatsmeow.ErrGroupNotFound):
		return fmt.Errorf("%w: %w", account.ErrGroupUnknown, err)
	case errors.Is(err, whatsmeow.ErrNotInGroup):
		return fmt.Errorf("%w: %w", account.ErrNotInGroup, err)
	case errors.Is(err, whatsmeow.ErrIQTimedOut):
		return fmt.Errorf("%w: %w", account.ErrNoAnswer, err)
	case errors.As(err, &query) && query.Code >= 500:
		return fmt.Errorf("%w: %w", account.ErrNoAnswer, err)
	case errors.As(err, &query) && query.Code >= 400:
		return s.refused(query.Code)
	}
	return nil
}

// refusedWith returns the code with which WhatsApp's server refused a message, 0 if it didn't.
func refusedWith(err error) int {
	if !errors.Is(err, whatsmeow.ErrServerReturnedError) {
		return 0
	}
	text := err.Error() // whatsmeow has the code only in the text: "server returned error 463"
	code, _ := strconv.Atoi(text[strings.LastIndexByte(text, ' ')+1:])
	return code
}

func (s *Session) refused(code int) *account.Refusal {
	s.engine.metrics.refusals.WithLabelValues(strconv.Itoa(code)).Inc()
	return &account.Refusal{Code: code}
}

// dropped reports whether a send failed because the connection was missing or broke.
func dropped(err error) bool {
	var disconnected *whatsmeow.DisconnectedError
	return errors.Is(err, whatsmeow.ErrNotConnected) || errors.Is(err, whatsmeow.ErrNotLoggedIn) ||
		errors.Is(err, socket.ErrSocketClosed) || errors.As(err, &disconnected)
}

// sendError translates whatsmeow's error for callers of Send.
func (s *Session) sendError(err error) error {
	switch {
	case s.ownershipLost(err) || s.ctx.Err() != nil:
		return fmt.Errorf("%w: %w", context.Cause(s.ctx), err)
	case errors.Is(err, whatsmeow.ErrMessageTimedOut), errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%w: %w", ownership.ErrUnknownOutcome, err)
	}
	if refusal := s.refusal(err); refusal != nil {
		return refusal
	}
	return err
}

// ownershipLost reports whether err is due to the end of the ownership, so that the next owner may retry.
func (s *Session) ownershipLost(err error) bool {
	if ofOwnership(err) {
		return true
	}
	return s.ctx.Err() != nil && (errors.Is(err, context.Canceled) || strings.Contains(err.Error(), context.Canceled.Error()))
}

// ofOwnership reports whether err is one of an ownership that has ended.
func ofOwnership(err error) bool {
	for _, end := range []error{
		ownership.ErrFenced, ownership.ErrLeaseLost, ownership.ErrNotOwner, ownership.ErrReleased, ownership.ErrHandedOver, ownership.ErrDraining,
	} {
		if errors.Is(err, end) {
			return true
		}
	}
	return false
}

// lookUp reads the send that is already stored under the key. again is true if its outcome is unknown, so that it must
// go out again.
func (d *delivery) lookUp() (sent account.Sent, again bool, err error) {
	standing, ok, err := d.stores.Sends.StoredSend(d.ctx, d.send.Key)
	switch {
	case errors.Is(err, account.ErrStoreUnavailable): // an earlier attempt may have been sent
		return account.Sent{}, false, fmt.Errorf("%w: look up the key: %v", ownership.ErrUnknownOutcome, err)
	case err != nil:
		return account.Sent{}, false, fmt.Errorf("look up the key: %w", err)
	case !ok: // it has expired and was deleted
		d.stored = false
		return account.Sent{}, true, nil
	case standing.BodyHash != d.send.BodyHash:
		return account.Sent{}, false, account.ErrKeyReused
	case standing.Done:
		return account.Sent{MessageID: standing.MessageID, Timestamp: standing.Timestamp, Replayed: true}, false, nil
	}
	standing.Remarks = d.send.Remarks // without its choices, the retry would close the question that it asks
	d.send, d.tried = standing, true  // send again under its ID
	return account.Sent{}, true, nil
}

// failed returns the error of the last attempt.
func (d *delivery) failed(t transmission) error {
	switch {
	case d.ctx.Err() != nil:
	case d.tried && errors.Is(t.err, account.ErrStoreUnavailable): // an earlier attempt may have been sent
		return fmt.Errorf("%w: %v", ownership.ErrUnknownOutcome, t.err)
	case !d.tried && !t.stored && errors.Is(t.err, context.DeadlineExceeded): // no ratchet was stored, so no frame left
		return fmt.Errorf("%w: %v", account.ErrNoAnswer, t.err)
	}
	err := d.sendError(t.err)
	if t.stored { // else an earlier attempt may still have been sent
		t.err = err
		d.failure = &t
	}
	return err
}

// reportFailure adds the end of a limit on new chats to the error of a send, and reports a failed attempt in a message.ack event.
func (d *delivery) reportFailure(ctx context.Context, err error) error {
	err = d.withChatLimit(ctx, err)
	if t := d.failure; t != nil {
		if refusal, ok := errors.AsType[*account.Refusal](err); ok {
			t.err = refusal
		}
		d.settled(*t, d.send.MessageID, t.err)
	}
	return err
}

// cutShort returns the error of a send whose connection broke and didn't come back in time.
func (d *delivery) cutShort(broke error) error {
	reason := account.ErrNotReady
	if d.tried {
		reason = ownership.ErrUnknownOutcome
	}
	if cause := d.cause(); cause != nil {
		reason = cause
	}
	return fmt.Errorf("%w: %w", reason, broke)
}
