package eventlog

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/oklog/ulid/v2"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/erased"
	"session-manager/node/store/fence"
)

// Log appends events to the log of one account, and assigns their sequence numbers, which continue from the stored
// maximum. Only the owner adds events, so no counter is stored, and only the first statement reads the maximum.
//
// Invariants:
//   - One event is stored at a time, so none is stored while a lower number is in progress.
//   - After a statement with an unknown outcome, nothing is stored until that statement has ended and the maximum has
//     been read again (reread.go). So no number is used twice.
//   - The listener receives an event before the next one is stored.
//
// Never wait for the log's lock within a transaction: the transaction holds the fence, and the lock's holder may be
// waiting for that fence.
type Log struct {
	guard    *fence.Guard
	store    *Store
	marks    *erased.Marks
	id       int64         // unique among the Logs of store
	listener Listener      // may be nil
	sem      chan struct{} // the lock (capacity 1); held while an event is stored or legacy messages are moved

	// The lock guards the fields below.
	last        int64 // highest sequence; valid if known
	known       bool
	legacyMoved bool // the account has no more legacy messages (legacy.go)
	rereads     int  // how many more times the log must be read (reread.go)
}

// NewLog returns the log of guard's account. listener receives its events and may be nil.
func NewLog(guard *fence.Guard, store *Store, marks *erased.Marks, listener Listener) *Log {
	return &Log{guard: guard, store: store, marks: marks, id: store.logs.Add(1), listener: listener, sem: make(chan struct{}, 1)}
}

// Listener is notified of an account's new events. Its methods must not block. Calls are serialized, except for events
// that Announce publishes.
type Listener interface {
	// Publish receives each stored event, in order of sequence, and each event passed to Announce.
	Publish(e account.Event)
	// Advance reports that the log has reached sequence last. Not all events up to there were published.
	Advance(last int64)
}

// lock acquires the log's lock and brings the log up to date. If it succeeds, the caller must call unlock.
func (l *Log) lock(ctx context.Context) error {
	select {
	case l.sem <- struct{}{}:
	case <-ctx.Done():
		return l.guard.Fail(ctx, context.Cause(ctx))
	}
	err := l.refresh(ctx)
	if err != nil {
		l.unlock()
	}
	return err
}

func (l *Log) unlock() { <-l.sem }

// Append stores an event under the next sequence number. insert writes the event and reports whether it did, which it
// may not if the event is a duplicate. insert must return database errors untranslated.
func (l *Log) Append(
	ctx context.Context, e account.Event, insert func(ctx context.Context, e account.Event) (stored bool, err error),
) (stored bool, err error) {
	if err := l.lock(ctx); err != nil {
		return false, err
	}
	defer l.unlock()

	for {
		token := l.guard.Hold.Token()
		e = l.stamp(e, l.last+1, token)
		stored, err := insert(ctx, e)
		switch {
		case err == nil && !stored, errors.Is(err, ownership.ErrFenced), errors.Is(err, ErrKeyTaken): // nothing was written
			return false, err
		case err == nil && token != l.guard.Hold.Token(): // the row may carry either token
			l.advanceTo(e.Sequence)
			return true, nil
		case err == nil:
			l.last = e.Sequence
			if l.listener != nil {
				l.listener.Publish(e)
			}
			return true, nil
		case !isSequenceTaken(err):
			if database.Classify(err) != database.BadValue {
				l.markUncertain()
			}
			return false, l.guard.Fail(ctx, err)
		}
		l.known = false
		if err := l.refresh(ctx); err != nil {
			return false, err
		}
	}
}

// stamp returns an event with the fields that the log assigns. Its times have the store's precision.
func (l *Log) stamp(e account.Event, sequence int64, token ownership.Token) account.Event {
	now := time.Now()
	e.ID = newEventID(now)
	e.Sequence = sequence
	e.At = database.FromMicros(database.Micros(e.At))
	e.StoredAt = database.FromMicros(database.Micros(now))
	e.Node = l.guard.DB.Process.Node
	e.Epoch = token.String()
	return e
}

// isSequenceTaken reports whether the sequence number was already used, by a statement whose outcome was unknown.
func isSequenceTaken(err error) bool {
	return database.IsCode(err, "23505") && strings.Contains(err.Error(), "events_pkey") ||
		err != nil && strings.Contains(err.Error(), "UNIQUE constraint failed: events.cliente, events.sequence")
}

// refresh reads the highest sequence unless it is known, and moves legacy messages. The caller holds the lock.
func (l *Log) refresh(ctx context.Context) error {
	if !l.known {
		last, err := l.lastSequence(ctx)
		if err != nil {
			return err
		}
		l.advanceTo(last)
	}
	if l.legacyMoved {
		return nil
	}
	err := l.moveLegacy(ctx)
	if errors.Is(err, account.ErrValueRejected) { // the rejected value is in a legacy message, not in the caller's event
		return fmt.Errorf("%w: move the legacy messages of account %s: %v", account.ErrStoreFailed, l.guard.Hold.Cliente(), err)
	}
	return err
}

// advanceTo records that the log has reached sequence last and notifies the listener. The caller holds the lock.
func (l *Log) advanceTo(last int64) {
	l.last, l.known = last, true
	if l.listener != nil {
		l.listener.Advance(last)
	}
}

// newEventID returns a unique ID that sorts by time.
func newEventID(at time.Time) string {
	return "evt_" + strings.ToLower(ulid.MustNew(ulid.Timestamp(at), ulid.DefaultEntropy()).String())
}
