package send

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/conn"
)

// delivery is the state of one message across its attempts.
type delivery struct {
	sender  *Sender
	to      types.JID
	content *waE2E.Message
	// admitNewAccount reports whether the message may follow its number to another LID. If it is nil, the message may not.
	admitNewAccount func(context.Context) bool

	send      account.Send // the record to store, or the one already stored under the key
	stored    bool         // the record is in the store
	hasRecord bool         // the message may have a file record
	maybeSent bool         // a frame may have been transmitted

	// maybeArrived reports whether WhatsApp may have accepted one of this request's attempts. Unlike maybeSent, it ignores earlier requests.
	maybeArrived bool

	closed    account.Question       // the chat's open question before the message
	failure   *attemptResult         // the last attempt, if it was transmitted and failed
	rejection *account.RejectedError // WhatsApp's response to the last attempt, if that was a rejection
}

// recordFile records the message's file, if it has one. A view-once file gets no record, so that it can't be downloaded or sent again.
func (d *delivery) recordFile(ctx context.Context) error {
	if isViewOnce(d.content) {
		return nil
	}
	d.hasRecord = true
	return d.sender.media.RecordSent(ctx, d.to, d.send.MessageID, d.content)
}

// run is the retry loop. It makes attempts until the outcome is known, an error is permanent or time runs out.
func (d *delivery) run(ctx context.Context) (account.Sent, error) {
	for n := 1; ; n++ {
		deadline, ok := conn.AttemptDeadline(ctx)
		if !ok && d.maybeSent {
			return account.Sent{}, fmt.Errorf("%w: the request timed out before it could be retried", ownership.ErrUnknownOutcome)
		} else if !ok {
			return account.Sent{}, account.ErrBusy
		}
		res := d.sender.attempt(d.to, d.content, d.send, !d.stored, deadline)
		d.stored = d.stored || res.stored || res.duplicate
		d.closed = cmp.Or(d.closed, res.question)
		if res.stored && conn.MessageErrorCode(res.err) == 0 && !errors.Is(res.err, account.ErrNoRecipientDevice) {
			d.maybeArrived = true
		}
		switch {
		case res.err == nil:
			d.sender.store.MarkAcked(d.send.Key, res.sent.Timestamp)
			if d.maybeSent { // an earlier request may have been rejected
				d.setRejected(false)
			}
			d.sender.recordAck(res, d.send.MessageID, nil)
			d.refreshLID(ctx, res)
			return res.sent, nil
		case res.duplicate:
			if sent, retry, err := d.loadExisting(); !retry {
				return sent, err
			}
		case n == 1 && conn.MessageErrorCode(res.err) == codeStaleGroup && d.sender.rosters.Refresh(ctx, res.client, d.to) == nil:
			// Nobody has received the message, so retry with the new members.
		case buttonsRejected(d.content, res.err):
			d.content = withoutButtons(d.content)
		case d.refreshLID(ctx, res):
		case !conn.IsDisconnect(res.err) || d.sender.conn.Context().Err() != nil:
			d.reopenQuestion(ctx, res)
			return account.Sent{}, d.explainGroupError(ctx, d.finalError(res))
		default: // the connection broke; resending under the same ID is safe whether or not this attempt arrived
			d.maybeSent = d.maybeSent || res.stored
			if n > 1 { // give the session time to notice the broken connection
				select {
				case <-ctx.Done():
				case <-time.After(conn.RetryPause):
				}
			}
			if !d.sender.conn.WaitReady(ctx, d.maybeSent) {
				return account.Sent{}, d.sender.conn.InterruptedError(res.err, d.maybeSent)
			}
		}
	}
}

// loadExisting reads the send that is already stored under the key. retry is true if its outcome is unknown or it has
// expired, so that the message must be sent again.
func (d *delivery) loadExisting() (sent account.Sent, retry bool, err error) {
	existing, ok, err := d.sender.store.StoredSend(d.sender.conn.Context(), d.send.Key)
	switch {
	case errors.Is(err, account.ErrStoreUnavailable): // an earlier attempt may have been sent
		return account.Sent{}, false, fmt.Errorf("%w: look up the idempotency key: %v", ownership.ErrUnknownOutcome, err)
	case err != nil:
		return account.Sent{}, false, fmt.Errorf("look up the idempotency key: %w", err)
	case !ok && d.send.Annotations.OutboxID != "": // the store couldn't claim the item
		d.stored = false
		if d.hasRecord {
			d.sender.media.DeleteSent(d.send.MessageID)
		}
		return account.Sent{}, false, account.ErrOutboxItemGone
	case !ok: // it has expired and was deleted
		d.stored = false
		return account.Sent{}, true, nil
	case existing.BodyHash != d.send.BodyHash:
		return account.Sent{}, false, account.ErrKeyReused
	case existing.Acked:
		return account.Sent{MessageID: existing.MessageID, Timestamp: existing.Timestamp, Replayed: true}, false, nil
	}
	existing.Annotations = d.send.Annotations // without its choices, the retry would close the question that it asks
	d.send, d.maybeSent = existing, true      // retry under the stored message ID
	return account.Sent{}, true, nil
}

// finalError translates the error of the last attempt, and keeps the attempt for recordFailure.
func (d *delivery) finalError(res attemptResult) error {
	switch {
	case d.sender.conn.Context().Err() != nil:
	case d.maybeSent && errors.Is(res.err, account.ErrStoreUnavailable): // an earlier attempt may have been sent
		return fmt.Errorf("%w: %v", ownership.ErrUnknownOutcome, res.err)
	case !res.stored && errors.Is(res.err, account.ErrStoreUnavailable): // even after a timeout, no frame has left
		return res.err
	case !d.maybeSent && !res.stored && errors.Is(res.err, context.DeadlineExceeded): // no ratchet was stored, so no frame left
		return fmt.Errorf("%w: %v", account.ErrNoResponse, res.err)
	}
	err := d.sender.conn.SendError(res.err)
	d.rejection, _ = errors.AsType[*account.RejectedError](err)
	if res.stored { // otherwise an earlier attempt may still have been delivered
		res.err = err
		d.failure = &res
		if d.rejection != nil || errors.Is(err, account.ErrNoRecipientDevice) {
			d.setRejected(true)
		}
	}
	return err
}

// setRejected corrects the chat's unread count. The send lock is held, so no other reply comes in between. A failure is only logged,
// because the caller must learn what became of the message.
func (d *delivery) setRejected(rejected bool) {
	c := d.sender.conn
	if err := d.sender.reads.SetRejected(c.Context(), d.send.MessageID, rejected); err != nil {
		c.Log.Warn("correcting a chat's unread count failed", "err", err)
	}
}

// pauseNewChats keeps the outbox from starting chats if WhatsApp's rejection of the message calls for that.
func (d *delivery) pauseNewChats() {
	if d.rejection != nil {
		d.sender.limits.HandleRejection(d.rejection)
	}
}

// recordFailure reports the last attempt in a message.ack event, if it was transmitted and failed with err. It waits until the event is
// stored, because chats show a change as done until then.
func (d *delivery) recordFailure(ctx context.Context, err error) {
	if res := d.failure; res != nil {
		if rejection, ok := errors.AsType[*account.RejectedError](err); ok {
			res.err = rejection
		}
		if d.sender.recordAck(*res, d.send.MessageID, res.err) {
			ctx, cancel := context.WithTimeout(ctx, receiptTimeout)
			defer cancel()
			_ = d.sender.store.WaitForReceipts(ctx) // the receipt stays queued
		}
	}
}

// receiptTimeout limits how long a slow database delays the response to a rejected message.
const receiptTimeout = 2 * time.Second

// reopenQuestion restores the question that a rejected message has closed, since that is still the last message on the recipient's phone.
func (d *delivery) reopenQuestion(ctx context.Context, res attemptResult) {
	if d.closed.MessageID == "" || !res.stored || d.maybeArrived {
		return
	}
	if err := d.sender.store.PutQuestion(ctx, res.chat, d.closed); err != nil {
		d.sender.conn.Log.Warn("reopening a question failed", "err", err)
	}
}

// codeStaleGroup is the code with which WhatsApp rejects a message that addresses members in a way that the group no
// longer uses. The client must fetch the group again.
const codeStaleGroup = 421

// explainGroupError replaces the error of a rejected group message with a more specific one, if fetching the group
// reveals it. The cached member list may be stale: the account may have been removed, or only admins may be allowed to
// write.
func (d *delivery) explainGroupError(ctx context.Context, err error) error {
	var rejection *account.RejectedError
	if d.to.Server != types.GroupServer || !errors.As(err, &rejection) || !slices.Contains([]int{401, 403, 404, 405, 410}, rejection.Code) {
		return err
	}
	d.sender.rosters.Invalidate(d.to)
	client := d.sender.conn.Current().Client
	if client == nil {
		return err
	}
	cause := d.sender.rosters.Refresh(ctx, client, d.to)
	for _, reason := range []error{account.ErrNotInGroup, account.ErrGroupUnknown, account.ErrAdminsOnly} {
		if errors.Is(cause, reason) {
			return fmt.Errorf("%w: %w", reason, errors.New(err.Error())) // hides the RejectedError, whose code would win
		}
	}
	return err
}
