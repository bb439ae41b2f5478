package eventlog

import (
	"context"
	_ "embed"
	"time"

	"session-manager/node/store/fence"
)

// A statement that got no response may have stored an event, or may still do so. Readers are waiting for that event, so
// the log is read again in the background instead of with the next event.

//go:embed statements/last_sequence.sql
var lastSequenceSQL string

const (
	rereadInterval = time.Second
	// lateRereads is how many times the log is read after a lost response. A statement in transit to the database is
	// dropped after 1.5 s (deadPeerTimeout in package database), so the last read comes after that.
	lateRereads = 3
	// notRead is passed to Restore if the log has not been read.
	notRead = -1
)

// Restore records the state of the log that was read with the device, under the fence's current token. last is the
// highest sequence, and hasLegacy reports whether the account has legacy messages.
func (l *Log) Restore(last int64, hasLegacy bool) {
	select {
	case l.sem <- struct{}{}:
		defer l.unlock()
	default:
		return // the lock's holder knows a later state
	}
	if l.known || l.rereads > 0 {
		return
	}
	if last != notRead {
		l.legacyMoved = l.legacyMoved || !hasLegacy
		l.advanceTo(last)
	}
	if last == notRead || hasLegacy {
		l.reread(1)
	}
}

// Listen starts reading the log, so that the listener learns the highest sequence. Loading the device does this too,
// even if it fails.
func (l *Log) Listen() { l.Restore(notRead, false) }

// markUncertain records that the outcome of a statement is unknown. The caller holds the lock.
func (l *Log) markUncertain() {
	l.known = false
	l.reread(lateRereads)
}

// reread reads the log in the background, the given number of times, rereadInterval apart. The caller holds the lock.
func (l *Log) reread(times int) {
	ctx, running := l.guard.Hold.Context(), l.rereads > 0
	l.rereads = max(l.rereads, times)
	if running || ctx.Err() != nil {
		return
	}
	l.guard.BeginWrite()
	go func() { // ends with the ownership; Quiesce waits for it
		defer l.guard.EndWrite()
		for l.rereadOnce(ctx) {
			select {
			case <-time.After(rereadInterval):
			case <-ctx.Done():
				return
			}
		}
	}()
}

// rereadOnce reads the log and reports whether it must be read again.
func (l *Log) rereadOnce(ctx context.Context) bool {
	select {
	case l.sem <- struct{}{}:
		defer l.unlock()
	case <-ctx.Done():
		return false
	}
	l.known = false
	if l.refresh(ctx) == nil {
		l.rereads--
	}
	return l.rereads > 0
}

// lastSequence returns the highest sequence that the log has ever had. It first waits for all abandoned statements of
// this ownership, and only the owner appends to the log, so the result is final. The caller holds the lock.
func (l *Log) lastSequence(ctx context.Context) (int64, error) {
	var last int64
	read := func(ctx context.Context) error {
		return l.guard.DB.QueryRow(ctx, lastSequenceSQL, int64(l.guard.Hold.Cliente())).Scan(&last)
	}
	if l.guard.DB.HasWritableCTEs() {
		if err := l.guard.AwaitWrites(ctx); err != nil {
			return 0, err
		}
		return fence.Read(ctx, l.guard, func(ctx context.Context) (int64, error) {
			err := read(ctx)
			return last, err
		})
	}
	err := l.guard.RunInGroup(ctx, func(ctx context.Context) error { // jobs run one after the other
		if err := l.guard.CheckFence(ctx); err != nil {
			return err
		}
		return read(ctx)
	})
	if err != nil {
		return 0, l.guard.Fail(ctx, err)
	}
	return last, nil
}
