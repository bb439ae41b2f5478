package outbox

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/fair"
	"session-manager/node/sendrules"
)

const (
	// attemptTimeout limits one attempt. fileTimeout applies instead if it may download or convert a file, as in a direct send.
	attemptTimeout = time.Minute
	fileTimeout    = 5 * time.Minute
	// slotTimeout limits an item's wait for a slot. The turn then ends, so that its results are stored and overdue items expire.
	slotTimeout = 30 * time.Second
	// editTime is the wait after which an agent may have corrected the recipient of an item.
	editTime = 3 * time.Second
	// minBackoff is the wait after the first temporary error. It doubles with each further one, up to maxBackoff.
	minBackoff = time.Second
	maxBackoff = 5 * time.Minute
)

// Errors for which an item fails without being sent.
var (
	errNumberChanged = errors.New("the account is linked to another number")
	errKeyRevoked    = errors.New("the API key was revoked")
	errWithdrawn     = errors.New("the help desk has withdrawn the message")
)

// attempt tries to send an item. The result is zero if the item is unchanged. proceed is false if the turn must send nothing else.
func (t *turn) attempt(ctx context.Context, item *account.DueItem) (r account.OutboxResult, proceed bool) {
	pool, timeout := t.scheduler.turns, attemptTimeout
	if item.Message.File != nil || item.Message.Album != nil {
		pool, timeout = t.scheduler.fileTurns, fileTimeout
	}
	holder := t.holder(t.scheduler.cfg.TenantOf(item.APIKey))
	if !t.awaitSlot(ctx, pool, holder) || t.scheduler.yieldToDirectSends(ctx) != nil {
		return r, false
	}
	if now := t.now(); item.Priority != account.PriorityImmediate && t.firstSlot(now).After(now) {
		return r, false
	}
	ctx, cancel := context.WithTimeout(fair.WithHolder(ctx, holder), timeout)
	defer cancel()
	r, proceed = t.resultOf(item, t.deliver(ctx, item))
	if proceed {
		t.scheduler.metrics.count(r, t.now().Sub(item.SendAt))
	}
	return r, proceed
}

// awaitSlot moves the turn to a pool, and reports whether it got a slot within slotTimeout.
func (t *turn) awaitSlot(ctx context.Context, pool *fair.Pool, h fair.Holder) bool {
	ctx, cancel := context.WithTimeout(ctx, slotTimeout)
	defer cancel()
	return t.slot.moveTo(ctx, pool, h) == nil
}

// deliver sends an item, unless it no longer may be sent.
func (t *turn) deliver(ctx context.Context, item *account.DueItem) error {
	switch phone, online := t.parts.Session.Online(); {
	case !online:
		return account.ErrNotReady
	case item.Phone != "" && item.Phone != phone:
		return errNumberChanged
	}
	if item.APIKey != "" && item.State == account.OutboxQueued {
		if revoked, err := t.scheduler.cfg.IsRevoked(ctx, item.APIKey, t.hold.Cliente()); err != nil {
			return err
		} else if revoked {
			return errKeyRevoked
		}
	}
	if item.Priority > account.PriorityNormal && item.State == account.OutboxQueued && t.now().Sub(item.CreatedAt) > editTime {
		if withdrawn, err := t.scheduler.cfg.IsWithdrawn(ctx, t.hold, item.ID); err != nil || withdrawn {
			return cmp.Or(err, errWithdrawn)
		}
	}

	send := account.SendMessage{Message: item.Message}
	send.Key, send.OutboxID = account.OutboxKeyPrefix+item.ID, item.ID
	send.Origin = cmp.Or(send.Origin, account.OriginOutbox)
	send.Tag = item.Tag
	send.SentBy = item.SentBy
	send.QueuedAsReply = item.IsReply
	release, err := t.loadUploads(ctx, &send.Message)
	if err != nil {
		return err
	}
	defer release()
	return t.parts.Session.Do(ctx, &send)
}

// loadUploads reads a message's uploaded files into memory. Unless it fails, the caller must call release when the message is sent.
func (t *turn) loadUploads(ctx context.Context, m *account.Message) (release func(), err error) {
	var size int64
	for f := range m.Uploads() {
		size += f.Size
	}
	if size == 0 {
		return func() {}, nil
	}
	size = min(size, maxFileMemory)
	holder := fair.HolderOf(ctx)
	if t.scheduler.fileMemory.Acquire(ctx, holder, size) != nil {
		return nil, account.ErrMediaBusy
	}
	release = func() { t.scheduler.fileMemory.Release(holder, size) }
	for f := range m.Uploads() {
		content, err := t.parts.Queue.File(ctx, f.SHA256)
		if err != nil {
			release()
			return nil, err
		}
		f.Content = bytes.NewReader(content)
	}
	return release, nil
}

// resultOf decides what the error of an attempt means for the item and for the account's pace. Its results are those of attempt.
func (t *turn) resultOf(item *account.DueItem, err error) (r account.OutboxResult, proceed bool) {
	// The pace doesn't apply after these errors, because WhatsApp hasn't seen the attempt.
	newChat, isNewChat := errors.AsType[*account.NewChatError](err)
	paced, isPaced := errors.AsType[*account.PacedError](err)
	switch {
	case isPaced:
		t.pause(paced.Remaining)
		return r, false
	case errors.Is(err, account.ErrAccountSuspended):
		return r, false
	case errors.Is(err, account.ErrOverloaded):
		t.pause(minBackoff)
		return r, false
	case isNewChat:
		return account.OutboxResult{
			ID: item.ID, RetryAt: t.now().Add(minBackoff), WaitingFor: newChat.Reason, Attempts: item.Attempts, Held: true, Error: item.Error,
		}, true
	case errors.Is(err, account.ErrOutboxItemGone):
		// The rest of the batch may be canceled or paused too. The backoff matters only if the item turns out to be still queued.
		return t.postponed(item, account.SendFailure{}), false
	case errors.Is(err, errNumberChanged):
		return failed(&item.OutboxItem, codes.OutboxNumberChanged, codes.OutboxNumberChanged.Text), true
	case errors.Is(err, errKeyRevoked):
		return failed(&item.OutboxItem, codes.OutboxKeyRevoked, codes.OutboxKeyRevoked.Text), true
	case errors.Is(err, errWithdrawn):
		return failed(&item.OutboxItem, codes.OutboxWithdrawn, codes.OutboxWithdrawn.Text), true
	case errors.Is(err, account.ErrOptedOut):
		return failed(&item.OutboxItem, codes.RecipientOptedOut, codes.RecipientOptedOut.Text), true
	case errors.Is(err, sendrules.ErrAwaitingCopy):
		return t.postponed(item, account.SendFailure{Code: codes.SendFailed, Message: "Not sent yet: " + err.Error()}), true
	case errors.Is(err, sendrules.ErrNoCopy):
		return failed(&item.OutboxItem, codes.SendFailed, "Not sent: "+err.Error()), true
	}

	t.pause(t.pace(rand.Float64()))
	if err == nil {
		t.wasRateLimited = false
		return account.OutboxResult{ID: item.ID, State: account.OutboxSent}, true
	}
	f, isOwner := t.scheduler.cfg.Describe(err)
	switch {
	case !isOwner, errors.Is(err, account.ErrNotReady), errors.Is(err, account.ErrStoreUnavailable), errors.Is(err, context.Canceled):
		t.pause(minBackoff) // any other item would fail too
		return r, false
	case !f.Temporary:
		return failed(&item.OutboxItem, f.Code, f.Message), true
	}
	r = t.postponed(item, f)
	switch f.Code {
	case codes.ReachoutLocked: // WhatsApp may lift the lock early, so the item is held instead of waiting for its end
		r.WaitingFor, r.Held, r.RetryAt = account.WaitRestriction, true, t.now().Add(backoff(item.Attempts))
	case codes.WhatsAppLimited:
		r.WaitingFor = account.WaitRestriction
		t.pause(minBackoff)
		if _, isRejected := errors.AsType[*account.RejectedError](err); isRejected {
			t.throttle(f.RetryAfter)
		}
	}
	return r, true
}

// throttle handles a message that WhatsApp has rejected with a rate limit. One rejection may concern only that chat. After a second one
// the account waits, because each further attempt would harm the number, and reserve an item that then can't be canceled.
func (t *turn) throttle(backoff time.Duration) {
	if t.wasRateLimited {
		t.throttledUntil = t.now().Add(backoff)
	}
	t.wasRateLimited = true
}

// pause keeps the account from sending its next item for some time.
func (t *turn) pause(d time.Duration) { t.pacedUntil = latest(t.pacedUntil, t.now().Add(d)) }

// postponed returns the result of a temporary failure.
func (t *turn) postponed(item *account.DueItem, f account.SendFailure) account.OutboxResult {
	r := account.OutboxResult{
		ID: item.ID, RetryAt: t.now().Add(max(backoff(item.Attempts), f.RetryAfter)), WaitingFor: account.WaitRetry, Attempts: item.Attempts + 1,
	}
	if f.Code != nil {
		r.Error = account.ErrorInfo{Code: f.Code.Name, Message: f.Message}
	}
	return r
}

// backoff returns the wait before the next attempt, given the number of failed attempts before the current one.
func backoff(attempts int) time.Duration { return min(minBackoff<<min(attempts, 16), maxBackoff) }

// failed returns the result of an item that won't be tried again. If an earlier attempt has reserved its send, the message may have
// arrived whatever the cause.
func failed(item *account.OutboxItem, code *codes.Code, cause string) account.OutboxResult {
	if item.State == account.OutboxSending {
		code, cause = codes.OutcomeUnknown, "An earlier attempt may have delivered the message. "+cause
	}
	return account.OutboxResult{ID: item.ID, State: account.OutboxFailed, Error: account.ErrorInfo{Code: code.Name, Message: cause}}
}
