package send

import (
	"context"
	"math/rand/v2"
	"time"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

// waitInQueue waits until the account's pace allows the message, and returns with the send lock held. The caller must
// call Unlock. The package has its own lock because whatsmeow sends one message at a time, under a lock that ignores
// contexts.
func (s *Sender) waitInQueue(ctx context.Context, m *account.Message) error {
	s.awaitName(ctx)
	var slot time.Time
	for {
		if err := s.Lock(ctx); err != nil {
			return err
		}
		wait, err := s.pace(ctx, m, &slot)
		if err == nil && wait <= 0 {
			return nil
		}
		s.Unlock()
		if err != nil {
			return err
		}
		timer := time.NewTimer(wait)
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			return account.ErrBusy
		case <-s.conn.Context().Done():
			timer.Stop()
			return s.conn.Cause()
		}
	}
}

// Lock acquires the send lock, waiting for the account's other sends to finish. It returns ErrBusy when too little time
// would be left for an attempt.
func (s *Sender) Lock(ctx context.Context) error {
	select {
	case s.lock <- struct{}{}:
		return nil
	default:
	}
	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-conn.MinAttempt-conn.ResponseTime))
		defer cancel()
	}
	select {
	case s.lock <- struct{}{}:
		return nil
	case <-ctx.Done():
		return account.ErrBusy
	case <-s.conn.Context().Done():
		return s.conn.Cause()
	}
}

// Unlock releases the send lock.
func (s *Sender) Unlock() { <-s.lock }

// pace returns how long the message must still wait for the account's pace. The first call reserves a slot and stores
// it in slot, so that messages are sent in order of arrival. pace returns a *PacedError if the slot is later than the
// caller's maximum wait or deadline. A direct retry doesn't wait, because its caller needs the outcome. The caller holds the
// send lock.
func (s *Sender) pace(ctx context.Context, m *account.Message, slot *time.Time) (time.Duration, error) {
	interval, now := s.MinInterval(), time.Now()
	next := s.nextSlot(interval)
	if wait := next.Sub(now); slot.IsZero() && wait > 0 && interval > 0 {
		if m.OutboxID != "" { // it reserves no future slot, so that direct sends go first
			return 0, &account.PacedError{Remaining: wait}
		}
		if retry, err := s.IsRetry(ctx, m); retry || err != nil {
			return 0, err
		}
		if deadline, ok := ctx.Deadline(); !s.mayWait(m, wait) || ok && next.Add(conn.MinAttempt+conn.ResponseTime).After(deadline) {
			return 0, &account.PacedError{Remaining: wait}
		}
		*slot = next
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if slot.IsZero() {
		*slot = now
	}
	if slot.After(s.lastSlot) {
		s.lastSlot, s.jitter, s.slotIsOutbox = *slot, rand.Float64(), m.OutboxID != ""
	}
	if wait := max(slot.Sub(now), s.lastSend.Add(interval).Sub(now)); wait > 0 && interval > 0 { // a slow send may have overrun its slot
		return wait, nil
	}
	s.lastSend = now
	return 0, nil
}

// mayWait reports whether a message may wait that long for the next slot. A direct send always waits out the pause after a message from
// the outbox; otherwise a busy outbox would make every direct send fail.
func (s *Sender) mayWait(m *account.Message, wait time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return m.OutboxID == "" && (wait <= m.MaxPaceWait || s.slotIsOutbox)
}

// LastSlot returns the latest slot that a message has reserved, or the zero time if none has.
func (s *Sender) LastSlot() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lastSlot
}

// nextSlot returns the earliest slot for a new message.
func (s *Sender) nextSlot(interval time.Duration) time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := s.lastSlot.Add(interval + time.Duration(s.jitter*float64(interval)/2))
	if late := s.lastSend.Add(interval); late.After(next) { // the last message was sent after its slot
		return late
	}
	return next
}

// checkPace rejects a message that pace would reject, to avoid preparing it for nothing.
func (s *Sender) checkPace(m *account.Message) error {
	interval := s.MinInterval()
	if wait := time.Until(s.nextSlot(interval)); interval > 0 && wait > 0 && !s.mayWait(m, wait) {
		return &account.PacedError{Remaining: wait}
	}
	return nil
}

// MinInterval returns the minimum time between two new messages: the larger of the account's and the node's setting. Up
// to 50% random jitter is added to it.
func (s *Sender) MinInterval() time.Duration {
	return max(s.minPause, time.Duration(s.conn.Settings().SendPace)*time.Millisecond)
}
