package send

import (
	"context"
	"math"
	"time"

	"session-manager/node/sendrules"
	"session-manager/node/session/internal/conn"
)

// checkPace rejects a message that would get no turn, before it is built for nothing.
func (p *pipeline) checkPace(ctx context.Context) error {
	if p.isLight && !p.fromOutbox || !p.isPaced() {
		return nil
	}
	return p.sender.pacer.check(p.turnRequest(ctx))
}

// waitForTurn waits until the account's pace allows the message, and acquires the send lock and one of the node's slots.
func (p *pipeline) waitForTurn(ctx context.Context) (err error) {
	if p.hasTurn {
		return nil
	}

	p.sender.awaitName(ctx)
	if p.isPaced() {
		err = p.sender.lockInTurn(ctx, p.turnRequest(ctx))
	} else {
		err = p.sender.lockWithSlot(ctx)
	}
	p.hasTurn = err == nil
	return err
}

// isPaced reports whether the message needs a turn. A direct retry doesn't, because its caller needs the outcome.
func (p *pipeline) isPaced() bool {
	return p.Kind.Obeys(sendrules.Pace) && (p.earlier == NotSent || p.fromOutbox)
}

func (p *pipeline) turnRequest(ctx context.Context) turnRequest {
	return turnRequest{
		now: time.Now(), interval: p.sender.MinInterval(), fromOutbox: p.fromOutbox, maxWait: p.MaxPaceWait, timeLeft: timeToWait(ctx),
	}
}

// timeToWait returns how long a message can wait, and still have time for an attempt.
func timeToWait(ctx context.Context) time.Duration {
	deadline, ok := ctx.Deadline()
	if !ok {
		return math.MaxInt64
	}
	return max(0, time.Until(deadline)-conn.MinAttempt-conn.ResponseTime)
}

// lockInTurn takes a turn, and acquires the send lock when the turn has come.
func (s *Sender) lockInTurn(ctx context.Context, r turnRequest) error {
	t, err := s.pacer.take(r)
	if err != nil {
		return err
	}
	var sentAt time.Time
	defer func() { s.pacer.end(t, sentAt) }()

	if r.interval > 0 {
		if err := s.await(ctx, t); err != nil {
			return err
		}
	}
	if err := s.lockWithSlot(ctx); err != nil {
		return err
	}
	sentAt = time.Now()
	return nil
}

// await waits until a turn is due.
func (s *Sender) await(ctx context.Context, t *turn) error {
	ctx, cancel := s.conn.WaitContext(ctx)
	defer cancel()

	for {
		changed := s.pacer.changed.Wait()
		var due <-chan time.Time
		if at, isFirst := s.pacer.due(t); isFirst {
			wait := time.Until(at)
			if wait <= 0 {
				return nil
			}
			due = time.After(wait)
		}

		select {
		case <-due:
		case <-changed:
		case <-ctx.Done():
			return s.conn.WaitError()
		}
	}
}

// Lock acquires the send lock, waiting for the account's other sends to finish. It returns ErrBusy when too little time would be left for
// an attempt. The package has its own lock because whatsmeow sends one message at a time, under a lock that ignores contexts.
func (s *Sender) Lock(ctx context.Context) error { return s.conn.Acquire(ctx, s.lock) }

// Unlock releases the send lock.
func (s *Sender) Unlock() { <-s.lock }

// LastSlot returns the time of the latest turn that was given out, or the zero time if none was.
func (s *Sender) LastSlot() time.Time {
	s.pacer.mu.Lock()
	defer s.pacer.mu.Unlock()
	return s.pacer.lastTurn
}

// MinInterval returns the minimum time between two new messages: the larger of the account's and the node's setting. Up
// to 50% random jitter is added to it.
func (s *Sender) MinInterval() time.Duration {
	return max(s.minPause, s.conn.Settings().MinSendInterval())
}
