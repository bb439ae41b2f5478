package send

import (
	"context"
	"math/rand/v2"
	"time"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

// takeTurn waits until the message may be sent. whatsmeow sends one message at a time, under a lock that ignores
// contexts. The caller ends its turn with ReleaseTurn.
func (s *Sender) takeTurn(ctx context.Context, m *account.Message) error {
	s.awaitName(ctx)
	var booked time.Time
	for {
		if err := s.AcquireTurn(ctx); err != nil {
			return err
		}
		left, err := s.pace(ctx, m, &booked)
		if err == nil && left <= 0 {
			return nil
		}
		s.ReleaseTurn()
		if err != nil {
			return err
		}
		timer := time.NewTimer(left)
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

// AcquireTurn waits for other sends of this session to finish. It returns ErrBusy when too little time would be left for an
// attempt.
func (s *Sender) AcquireTurn(ctx context.Context) error {
	select {
	case s.turn <- struct{}{}:
		return nil
	default:
	}
	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-conn.MinAttempt-conn.ResponseTime))
		defer cancel()
	}
	select {
	case s.turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return account.ErrBusy
	case <-s.conn.Context().Done():
		return s.conn.Cause()
	}
}

// ReleaseTurn lets the next send proceed.
func (s *Sender) ReleaseTurn() { <-s.turn }

// pace returns how long the message must still wait for the account's pace. The first call reserves a slot in booked,
// so that messages go out in the order in which they came. It returns a *PacedError if the slot is later than the
// caller's patience or deadline. A repeated message doesn't wait, because it may have been sent. The caller holds the
// turn.
func (s *Sender) pace(ctx context.Context, m *account.Message, booked *time.Time) (time.Duration, error) {
	least, now := s.leastPause(), time.Now()
	next := s.nextSlot(least)
	if left := next.Sub(now); booked.IsZero() && left > 0 && least > 0 {
		if again, err := s.IsRetry(ctx, m); again || err != nil {
			return 0, err
		}
		if deadline, ok := ctx.Deadline(); left > m.Patience || ok && next.Add(conn.MinAttempt+conn.ResponseTime).After(deadline) {
			return 0, &account.PacedError{Left: left}
		}
		*booked = next
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if booked.IsZero() {
		*booked = now
	}
	if booked.After(s.lastBooked) {
		s.lastBooked, s.jitter = *booked, rand.Float64()
	}
	if left := max(booked.Sub(now), s.lastSend.Add(least).Sub(now)); left > 0 && least > 0 { // another message may have taken long meanwhile
		return left, nil
	}
	s.lastSend = now
	return 0, nil
}

// LastBooked returns the latest slot that a message has reserved, or the zero time if none has.
func (s *Sender) LastBooked() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lastBooked
}

// nextSlot returns when the next message may go that comes now.
func (s *Sender) nextSlot(least time.Duration) time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := s.lastBooked.Add(least + time.Duration(s.jitter*float64(least)/2))
	if late := s.lastSend.Add(least); late.After(next) { // the last message took long
		return late
	}
	return next
}

// checkPace refuses a message that pace would refuse, before work that would be in vain.
func (s *Sender) checkPace(m *account.Message) error {
	least := s.leastPause()
	if left := time.Until(s.nextSlot(least)); least > 0 && left > m.Patience {
		return &account.PacedError{Left: left}
	}
	return nil
}

// leastPause returns the minimum pause between two new messages: the longer one of the account's and the node's
// setting. The actual pause is up to half as long again, at random.
func (s *Sender) leastPause() time.Duration {
	return max(s.minPause, time.Duration(s.conn.Settings().SendPace)*time.Millisecond)
}
